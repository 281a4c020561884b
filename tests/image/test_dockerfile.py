"""Builds the Dockerfile with podman, and compares the image with that of `make packages`: `make dockerfile-test`.

No registry is asked for images. The two base images are a Debian from mmdebstrap with this machine's Rust or Node.js.
"""

from __future__ import annotations

import gzip
import hashlib
import json
import os
import ssl
import subprocess
import tarfile
import tomllib
import urllib.request
from pathlib import Path

import pytest
from usher_kit import REPOSITORY, podman, until

IMAGE = "localhost/usher:built"
CERTIFICATES = "/etc/ssl/certs/ca-certificates.crt"
# Without optimization and with one job, so that the test can run beside other work.
CARGO_CONFIG = """
build = { jobs = 1, incremental = false, target-dir = "/cache" }
profile.dev = { opt-level = 0, debug = false, package."*".opt-level = 0 }
"""


def output(*command, **options):
    return subprocess.check_output(command, text=True, **options).strip()


def base_image(cache: Path, name: str, packages: str, *changes: str) -> str:
    archive = cache / f"debian-for-{name}.tar"
    if not archive.exists():
        podman.install("mmdebstrap")
        output("mmdebstrap", "--variant=minbase", f"--include={packages}", "bookworm", cache / "new.tar")
        (cache / "new.tar").rename(archive)
    podman.run("import", "--quiet", *(f"--change={change}" for change in changes), archive, f"localhost/{name}")
    return f"localhost/{name}"


@pytest.fixture(scope="module")
def engine():
    with podman.configured():
        yield


@pytest.fixture(scope="module")
def built(engine: None, tmp_path_factory: pytest.TempPathFactory) -> str:
    cache = Path(os.environ["CACHE"]).resolve()
    (cache / "target").mkdir(parents=True, exist_ok=True)
    config = tmp_path_factory.mktemp("cargo") / "config.toml"
    config.write_text(CARGO_CONFIG)
    path = "ENV PATH=/opt/{}:/usr/sbin:/usr/bin"
    rust = base_image(cache, "rust", "ca-certificates,gcc,libc6-dev", path.format("rust/bin"), "ENV CARGO_HOME=/cargo")
    node = base_image(
        cache, "nodejs", "libatomic1,libstdc++6", path.format("node/bin"), f"ENV NODE_EXTRA_CA_CERTS={CERTIFICATES}"
    )
    volumes = [
        f"{Path(output('rustc', '--print', 'sysroot', cwd=REPOSITORY)).resolve()}:/opt/rust:ro",
        f"{Path(os.environ.get('CARGO_HOME', Path.home() / '.cargo'), 'registry')}:/cargo/registry:O",
        f"{config}:/cargo/config.toml:ro",
        f"{cache}/target:/cache",
        # The whole installation: it has npm, and conda-forge's build needs its libraries.
        f"{Path(output('node', '--print', 'process.execPath')).parents[1]}:/opt/node:ro",
        # Mount the host's CA certificates, for a machine that reaches the package registries through a proxy.
        f"{CERTIFICATES}:{CERTIFICATES}:ro",
    ]
    arguments = [f"RUST_IMAGE={rust}", f"NODE_IMAGE={node}", "PROFILE=dev"]
    # Use the Docker format, because the OCI format has no health check.
    build = f"nice -n 19 podman build --format=docker --network=host --pull=never --layers=false --tag={IMAGE}".split()
    options = [*(f"--volume={one}" for one in volumes), *(f"--build-arg={one}" for one in arguments)]
    subprocess.run([*build, *options, REPOSITORY], check=True, timeout=3 * 3600)
    return IMAGE


@pytest.fixture(scope="module")
def packaged(built: str, tmp_path_factory: pytest.TempPathFactory) -> str:
    """The image that `make packages` makes of the same binary."""
    folder = tmp_path_factory.mktemp("packaged")
    podman.run("cp", f"{podman.run('create', '--network=none', built)}:/usr/bin/usher", folder)
    output("env", "COMPRESSION=1", REPOSITORY / "packaging/image/build.sh", "usher", "image.tar", cwd=folder)
    return podman.load(folder / "image.tar")


def files(image: str, archive: Path) -> dict[str, tuple[object, ...]]:
    """The type, owner, mode and content of each path in the image's layers."""
    podman.run("save", "--format=docker-archive", "--output", archive, image)
    found = {}
    with tarfile.open(archive) as saved:
        for name in json.load(saved.extractfile("manifest.json"))[0]["Layers"]:
            with tarfile.open(fileobj=saved.extractfile(name)) as layer:
                for one in layer:
                    content = hashlib.sha256(layer.extractfile(one).read()).hexdigest() if one.isfile() else None
                    found[one.name] = (one.type, one.uid, one.gid, oct(one.mode & 0o7777), one.linkname, content)
    return found


def settings(image: str) -> dict[str, object]:
    described = json.loads(podman.run("image", "inspect", image))[0]
    described["Config"]["Labels"].pop("io.buildah.version", None)
    return described["Config"] | {"Architecture": described["Architecture"]}


def test_dockerfile_uses_the_repositorys_rust_version() -> None:
    channel = tomllib.loads((REPOSITORY / "rust-toolchain.toml").read_text())["toolchain"]["channel"]
    assert f"/rust:{channel}-" in (REPOSITORY / "Dockerfile").read_text()


def test_dockerfile_image_has_the_same_files_as_the_packaged_image(built: str, packaged: str, tmp_path: Path) -> None:
    expected = files(packaged, tmp_path / "packaged.tar")
    assert expected["var/lib/usher"][1:4] == (10001, 10001, "0o700")
    assert files(built, tmp_path / "built.tar") == expected


def test_dockerfile_image_has_the_same_user_labels_and_command_as_the_packaged_image(built: str, packaged: str) -> None:
    assert settings(built) == settings(packaged)


def test_a_container_is_healthy_and_serves_the_console_and_the_manual(built: str) -> None:
    with podman.network("usher-dockerfile") as network:
        options = "--read-only --cap-drop=all --volume=built:/var/lib/usher --env=USHER_NODE__DATA_DIR=/var/lib/usher"
        options += f" --network={network} --env=USHER_API__LISTEN=0.0.0.0:4600"
        podman.run("run", "--rm", *options.split(), built, "init")
        podman.run("run", "--detach", "--name=built", *options.split(), built)
        until(lambda: podman.run("healthcheck", "run", "built") == "", "health", within=60, despite=(RuntimeError,))
        address = podman.run("inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", "built")
        tls = ssl.create_default_context(
            cadata=podman.run("exec", "built", "usher", "key", "ca", "--data=/var/lib/usher")
        )
        tls.check_hostname = False
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
        for path, text in (("/", b"/assets/"), ("/docs/kubernetes.html", b"Helm")):
            headers = {"accept": "text/html", "accept-encoding": "gzip"}
            with direct.open(
                urllib.request.Request(f"https://{address}:4600{path}", headers=headers), timeout=30
            ) as page:
                body = page.read()
                assert text in (gzip.decompress(body) if page.headers["content-encoding"] == "gzip" else body)
