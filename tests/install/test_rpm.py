"""The RPM, with Debian's `rpm` on a system with an older systemd."""

from __future__ import annotations

from pathlib import Path

import pytest
from hosts import HOME, Host, older_image
from manual import ROOT, block
from shell import eventually, sh
from usher_kit import podman
from usher_kit.manual import blocks

# Debian's `rpm` does not know what `dpkg` has installed.
ON_DEBIAN = {"sudo rpm": "sudo rpm --force-debian --nodeps"}


def test_rpm_is_installed_upgraded_and_removed_and_the_data_stays(
    engine: None, dist: Path, usher: Path, pytestconfig: pytest.Config, tmp_path: Path
) -> None:
    assert {"systemd >= 239", "/bin/sh"} <= set(sh("rpm --query --requires --package *.rpm", dist).splitlines())
    sh(f"RPM_RELEASE=2 COMPRESSION=1 '{ROOT}/packaging/rpm/build.sh' '{usher}' newer.rpm", tmp_path)
    with podman.network("usher-rpm") as network:
        host = Host("usher-1", older_image(pytestconfig.option.downloads.resolve()), network, dist, "*.rpm")
        assert host.root("systemctl --version").startswith("systemd 247")
        assert "usher setup --domain" in host.type(block("sudo rpm --upgrade", ON_DEBIAN))
        assert host.service("ActiveState") == "inactive"
        assert host.root("systemd-analyze verify --man=no usher.service 2>&1") == ""
        host.type("sudo usher setup --peers usher-1.example\nsudo usher product create cad --name CAD")

        def data() -> str:
            eventually(lambda: "CAD" in host.root("usher product list"))
            return host.root("sha256sum /var/lib/usher/keys.json /etc/usher/usher.toml /etc/usher/bootstrap-secret")

        before, process = data(), host.service("MainPID")
        podman.run("cp", tmp_path / "newer.rpm", f"usher-1:{HOME}/{next(dist.glob('*.rpm')).name}")
        with host.older_data():
            host.root("/usr/share/usher/check-upgrade")
            # With a wrong address, the check cannot tell that the node is alone.
            host.root("cp /etc/usher/usher.toml /root; echo 'ops.listen = \"127.0.0.1:9\"' > /etc/usher/usher.toml")
            with pytest.raises(RuntimeError, match="did not report whether it has peers"):
                host.type(block("sudo rpm --upgrade", ON_DEBIAN))
            host.root("cp /root/usher.toml /etc/usher")
        assert "-1." in host.type("sudo rpm --query usher") and host.service("MainPID") == process
        host.type(block("sudo rpm --upgrade", ON_DEBIAN))
        assert "-2." in host.type("sudo rpm --query usher")
        assert data() == before and host.service("MainPID") not in ("0", process)

        process = host.service("MainPID")
        host.type(block("sudo rpm --erase", ON_DEBIAN))
        host.root(f"test ! -e /usr/bin/usher; test ! -e /proc/{process}")
        host.type(block("sudo rpm --upgrade", ON_DEBIAN))
        assert data() == before


def test_bundle_and_debian_package_install_on_the_older_system(
    engine: None, dist: Path, pytestconfig: pytest.Config
) -> None:
    with podman.network("usher-older") as network:
        image = older_image(pytestconfig.option.downloads.resolve())
        debian, other = (Host(name, image, network, dist, "*.deb bundle/*") for name in ("usher-1", "usher-2"))
        debian.type("sudo dpkg --install *.deb")
        wrapper = """#!/bin/sh\nexec /usr/bin/rpm --force-debian --nodeps "$@\""""
        other.root(f"rm /usr/bin/apt-get; install /dev/stdin /usr/local/bin/rpm <<< '{wrapper}'")
        other.type(blocks("docs/operate/air-gap.md")[0].text)
        assert other.type("sudo /usr/bin/rpm --query usher").startswith("usher-")
        for host in (debian, other):
            host.type(f"sudo usher setup --peers {host.name}.example\nsudo usher product create cad --name CAD")
