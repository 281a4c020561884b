"""Debian machines with systemd in containers, and the manual's steps for creating a cluster on them."""

from __future__ import annotations

import contextlib
import re
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from application import Application, license_key
from manual import NODES, block
from shell import BASH, eventually, sh
from usher_kit import podman

HOME = "/home/alex"
PACKAGES = "*.deb usher-[0-9]*-linux-*.tar.gz"


def debian_image(cache: Path) -> str:
    """A minimal Debian 12, without even the public certificate authorities."""
    archive = cache / "debian-with-ssh.tar"
    if not archive.exists():
        podman.install("mmdebstrap")
        cache.mkdir(parents=True, exist_ok=True)
        packages = "systemd,systemd-sysv,dbus,sudo,man-db,bash-completion,openssh-client"
        sh(f"mmdebstrap --variant=minbase --include={packages} bookworm new.tar\nmv new.tar {archive.name}", cache)
    podman.run("import", "--quiet", archive, "localhost/debian-systemd")
    return "localhost/debian-systemd"


def older_image(cache: Path) -> str:
    """Debian 11 with `rpm` and systemd 247. It has Debian 12's C library, so that this machine's builds run."""
    archive = cache / "debian-11-with-rpm-and-ssh.tar"
    if not archive.exists():
        podman.install("mmdebstrap")
        cache.mkdir(parents=True, exist_ok=True)
        newer = (
            "sed -i 's/bullseye/bookworm/; 1!d' /etc/apt/sources.list && apt-get update && apt-get install --yes libc6"
        )
        options = '--include=systemd,systemd-sysv,dbus,sudo,rpm,openssh-client --customize-hook=\'chroot "$1" sh -c "$NEWER"\''
        sh(f'export NEWER="{newer}"\nmmdebstrap --variant=minbase {options} bullseye older.tar', cache)
        (cache / "older.tar").rename(archive)
    podman.run("import", "--quiet", archive, "localhost/debian-older")
    return "localhost/debian-older"


class Host:
    """A machine with an operator who may use sudo and has downloaded the packages."""

    def __init__(self, name: str, image: str, network: str, dist: Path, files: str = PACKAGES) -> None:
        self.name = name
        self.typed: list[str] = []
        options = f"--name={name} --hostname={name} --network={network}"
        # Without these capabilities, systemd cannot confine a service as on a real machine.
        options += " --cap-add=SYS_ADMIN,SYS_PTRACE"
        options += "" if network == "host" else f" --network-alias={name}.example"
        # systemd passes credentials to a service through a shared mount.
        init = ["sh", "-c", "mount --make-rshared / && exec /sbin/init"]
        podman.run("run", "--detach", "--systemd=always", *options.split(), f"-v={dist}:/dist:ro", image, *init)
        eventually(lambda: self.root("systemctl is-active multi-user.target"))
        self.root(f"""
            useradd --create-home alex
            echo 'alex ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/alex
            cd /dist; cp {files} {HOME}
        """)

    def root(self, script: str) -> str:
        """Runs a script as root. Unlike `type`, it does not count as a command of the operator."""
        return podman.run("exec", "--workdir=/", self.name, *BASH, script)

    def type(self, commands: str, answer: str = "y") -> str:
        """Runs commands as the operator and records them. `answer` is the reply to any prompt."""
        self.typed += commands.splitlines()
        session = ["exec", "--user=alex", f"--workdir={HOME}", self.name]
        return podman.run(*session, *BASH, f"exec <<< {answer}\n{commands}")

    def service(self, name: str) -> str:
        """Returns a property of the systemd service `usher`."""
        return self.root(f"systemctl show usher --value --property {name}")

    @contextlib.contextmanager
    def older_data(self, folder: str = "/var/lib/usher") -> Iterator[None]:
        """Marks a data directory as one of format 4. A running server does not notice."""
        self.root(f"cp -p {folder}/FORMAT /root/FORMAT; sed -i '2s/.*/format 4/' {folder}/FORMAT")
        try:
            yield
        finally:
            self.root(f"cp -p /root/FORMAT {folder}/FORMAT")

    def wait_until_healthy(self) -> None:
        eventually(lambda: self.root("usher health --ready; usher status"))


@contextlib.contextmanager
def three_hosts(image: str, dist: Path, files: str = PACKAGES) -> Iterator[list[Host]]:
    with podman.network("usher-hosts") as network:
        hosts = [Host(name, image, network, dist, files) for name in NODES]
        try:
            yield hosts
        finally:
            for host in hosts:
                print(podman.run("exec", host.name, "journalctl", "--unit=usher", "--lines=40", check=False))


def set_up(first: Host, *others: Host, command: str = "") -> None:
    """Runs `usher setup` on one machine, and pastes its code on the others."""
    terminal = ThreadPoolExecutor()
    setup = terminal.submit(first.type, f"{command or block('sudo usher setup --peers')} 2>&1 | tee setup.log")
    terminal.shutdown(wait=False)

    def printed_code() -> re.Match[str] | None:
        assert not (setup.done() and setup.exception()), setup.exception()
        return re.search(r"usher-setup-1\.\S+", first.root(f"cat {HOME}/setup.log"))

    code = eventually(printed_code)[0]
    for host in others:
        host.type(block("sudo usher setup\n"), answer=code)
    print(setup.result(timeout=90))


def copy_public_files(first: Host, application: Application) -> None:
    for name in ("vendor-root.json", "cluster-ca.pem"):
        content = podman.run("exec", "--user=alex", first.name, "cat", f"{HOME}/vendor-root/{name}")
        (application.folder / name).write_text(content)


def create_cluster(hosts: list[Host], application: Application) -> str:
    """Creates a cluster and a license, gives the application its files, and returns the license key."""
    set_up(*hosts)
    copy_public_files(hosts[0], application)
    return license_key(hosts[0].type(block("sudo usher product create")))


if __name__ == "__main__":
    # Downloads the system, for tests that then run without a network.
    with podman.configured():
        debian_image(Path(sys.argv[1]))
