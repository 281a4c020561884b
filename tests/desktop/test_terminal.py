"""The samples for a terminal, built as their comments say."""

import os
import re
import shutil
import subprocess
import threading

import pytest
from conftest import BUILT, build, refusals
from usher_client.testing import FakeUsher
from usher_kit import REPOSITORY, Cable

PACKAGES, VERSION = BUILT / "bindings/packages", os.environ["SDK_VERSION"]
NEXT = {
    "enter_key": "Type a license key.",
    "choose_computer": "Type the id of the computer",
    "renew": "Buy or renew",
    "sign_in": "Type login.",
    "retry": "Press Enter to try again",
    "contact_support": "Type support",
}


def python(vendor, folder):
    return [REPOSITORY / ".venv/bin/python", vendor.paste("sdk/python/examples/studio.py", folder)]


def rust(vendor, folder):
    # cargo does not promise where it keeps dependencies and macros. Of several builds, rustc takes the one that fits.
    places = {file.parent for pattern in ("*.rlib", "*.so") for file in (BUILT / "debug").rglob(pattern)}
    libraries = [f"--extern=usher_client={BUILT}/debug/libusher_client.rlib"]
    libraries += [f"-Ldependency={place}" for place in sorted(places)]
    build(
        "rustc", "--edition=2024", "--out-dir", folder, *libraries, vendor.paste("sdk/rust/examples/studio.rs", folder)
    )
    return [folder / "studio"]


def c(vendor, folder):
    source, prefix = vendor.paste("sdk/c/examples/studio.c", folder), BUILT / "c/prefix"
    build(
        "cc",
        "-fsanitize=address",
        "-o",
        folder / "studio",
        f"-I{prefix}/include",
        source,
        prefix / "lib/libusher.a",
        "-lm",
    )
    return [folder / "studio"]


def dotnet(vendor, folder):
    tool, sdk = REPOSITORY / "sdk/dotnet/dotnet.sh", REPOSITORY / "sdk/dotnet"
    vendor.paste("sdk/dotnet/sample/studio/Program.cs", folder)
    for file in ("sample/studio/Studio.csproj", "Directory.Build.props", ".editorconfig"):
        shutil.copy(sdk / file, folder)
    installed = f"-property:RestorePackagesPath={folder.parent}/installed"
    build(tool, "build", folder, "-maxcpucount:1", "--source", PACKAGES, "--output", folder / "bin", installed)
    return [tool, folder / "bin/Studio.dll"]


def java(vendor, folder):
    (folder / "studio.usher.json").write_text(vendor.product_file)
    classes = f"{PACKAGES}/usher-client-{VERSION}.jar:{BUILT}/bindings/java:{folder}"
    return ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", classes, "Studio"]


def node(vendor, folder):
    (folder / "node_modules").mkdir()
    (folder / "node_modules/usher-client").symlink_to(BUILT / "bindings/node")
    return ["node", vendor.paste("sdk/node/sample/studio.mjs", folder)]


class Terminal:
    """A running sample. `shown` is what it has printed since the last line was typed."""

    def __init__(self, command, variables):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        self._process = subprocess.Popen(command, env=variables, text=True, **pipes)
        self._limit = threading.Timer(200, self._process.kill)
        self._limit.start()

    def __enter__(self):
        self._read()
        return self

    def __exit__(self, failure, *_):
        if failure:
            self._process.kill()
        said, _ = self._process.communicate("quit\n")
        self._limit.cancel()
        assert failure or self._process.returncode == 0, said

    def type(self, line):
        self._process.stdin.write(f"{line}\n")
        self._process.stdin.flush()
        return self._read()

    def _read(self):
        self.shown = ""
        while not self.shown.endswith(("\n> ", "file> ")):
            self.shown += (character := self._process.stdout.read(1))
            assert character, f"the program has ended: {self.shown}"
        return self.shown


CHOSEN = [python, rust, c, *(one for one in (dotnet, java, node) if one.__name__ in os.environ["LANGUAGES"].split())]


@pytest.mark.parametrize("language", CHOSEN)
def test_every_license_state_offers_the_buyer_a_next_step(language, vendor, tmp_path):
    command, key = language(vendor, tmp_path), vendor.sell()
    with Terminal(command, vendor.computer()) as old:
        assert "Trial: 14 days left." in old.shown
        assert "typing error" in old.type(key[:-2]) and NEXT["enter_key"] in old.shown
        assert "Trial" in old.type("")
        assert "Licensed to Ada Lovelace: Home, 1 of 1 in use." in old.type(key)
        vendor.cluster.command("license", "update", key, "--plan", "studio:pro")
        assert "Ada Lovelace: Pro" in old.type("check")

        with Terminal(command, computer := vendor.computer()) as new:
            assert NEXT["choose_computer"] in new.type(key)
            assert "Licensed to" in new.type(re.search(r"act_\w+", new.shown)[0])
        assert "deactivated" in old.type("check") and NEXT["enter_key"] in old.shown

    cable = Cable(vendor.cluster.urls[0])
    with Terminal(command, computer | {"STUDIO_USHER_URL": cable.url}) as new:
        assert "Licensed to" in new.shown
        cable.cut()
        assert NEXT["retry"] in new.type("check")
        vendor.cluster.command("license", "update", key, "--plan", "studio:home")
        cable.mend()
        assert "Ada Lovelace: Home" in new.type("")
        cable.cut()
        assert NEXT["retry"] in new.type("deactivate")
        cable.mend()
        assert ("Trial: 14 days left." in new.type(""), vendor.activated(key)) == (True, 0)

    with FakeUsher() as server:
        server.refuse("LICENSE_NOT_FOUND")
        with Terminal(command, vendor.computer(URL=server.url)) as far:
            for code, action in refusals(server):
                assert NEXT[action] in far.type(key), code
            assert "license" in far.type("support") and key not in far.shown
            server.stop_node(0)
            far.type("file")
            assert "This file cannot be read" in far.type(tmp_path / "no-such-file")
            assert "Licensed to Ada Lovelace" in far.type(vendor.answer(key, far.type("")))


def test_the_python_sample_shows_a_warning_once(vendor, tmp_path):
    (tmp_path / "state").touch()
    with Terminal(python(vendor, tmp_path), vendor.computer(STATE_DIR=str(tmp_path / "state"))) as studio:
        assert studio.shown.count("The activation cannot be saved") == 1
