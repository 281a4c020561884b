"""The Debian package on three machines. The tests share one cluster, in which an application holds a seat."""

from __future__ import annotations

import os
import re
import ssl
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import doctor
import pytest
from application import Application
from hosts import HOME, Host, create_cluster, set_up, three_hosts
from manual import PAGE, block
from shell import eventually, sh
from usher_kit import podman
from usher_kit.manual import blocks

IDLE_SECONDS = 20


@dataclass
class Installation:
    hosts: list[Host]
    commands: list[int]
    seconds: float


@pytest.fixture(scope="module")
def installation(debian: str, dist: Path, application: Application) -> Iterator[Installation]:
    with three_hosts(debian, dist) as hosts:
        begun = time.monotonic()
        for host in hosts:
            host.type(block("sudo apt install"))
            assert host.service("ActiveState") == "inactive"
        with application.seat(create_cluster(hosts, application)):
            yield Installation(hosts, [len(host.typed) for host in hosts], time.monotonic() - begun)


@pytest.fixture
def hosts(installation: Installation) -> list[Host]:
    for host in installation.hosts:
        host.wait_until_healthy()
    return installation.hosts


def data_of(host: Host) -> tuple[str, set[str]]:
    """Returns the node's keys and configuration, and the held seat's ids. Changed keys would show that it rejoined."""
    host.wait_until_healthy()
    ids = set(re.findall(r"\b(?:ses|lic)_\w+", host.root("usher session list -o json")))
    assert len(ids) == 2
    return host.root("sha256sum /var/lib/usher/keys.json /etc/usher/usher.toml /etc/usher/bootstrap-secret"), ids


def test_installation_to_first_seat_takes_at_most_five_commands_and_one_minute(
    installation: Installation, figures: dict[str, str]
) -> None:
    figures["commands on each machine"] = str(installation.commands)
    figures["first apt install to a held seat"] = f"{installation.seconds:.1f} s"
    first, *others = installation.commands
    assert first <= 5 and max(others) <= 2
    assert installation.seconds < 60


def test_an_idle_node_needs_little_memory_and_cpu(hosts: list[Host], figures: dict[str, str]) -> None:
    def sample(host: Host) -> tuple[float, float, float]:
        fields = host.root(f"cat /proc/{host.service('MainPID')}/stat").split()
        cpu_seconds = (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")
        return time.monotonic(), cpu_seconds, int(fields[23]) * os.sysconf("SC_PAGE_SIZE") / 2**20

    before = [sample(host) for host in hosts]
    time.sleep(IDLE_SECONDS)
    for host, (begun, cpu_before, _) in zip(hosts, before):
        now, cpu, mebibytes = sample(host)
        cores = (cpu - cpu_before) / (now - begun)
        figures[f"{host.name} when idle"] = f"{mebibytes:.0f} MiB resident, {cores:.1%} of a core"
        assert mebibytes < 256 and cores < 0.1


def test_the_service_is_confined(hosts: list[Host], figures: dict[str, str]) -> None:
    host = hosts[0]
    # `systemd-analyze verify` exits with 0 for a misspelt setting, so check its output.
    assert host.root("systemd-analyze verify usher.service 2>&1") == ""
    report = host.root("systemd-analyze security --threshold=15 usher.service")
    figures["exposure by systemd-analyze, 0 to 10"] = re.findall(r"usher.service: ([\d.]+)", report)[-1]
    process = f"/proc/{host.service('MainPID')}"
    status = host.root(f"cat {process}/status")
    for line in (f"Uid:\t{host.root('id -u usher')}\t", "NoNewPrivs:\t1", "CapBnd:\t" + 16 * "0"):
        assert line in status
    assert re.search(r"^\S+ / \S+ ro,", host.root(f"cat {process}/mounts"), re.MULTILINE)


def test_the_systemd_sandbox_allows_the_system_calls_that_check_clock_synchronisation(hosts: list[Host]) -> None:
    assert {"adjtimex", "clock_adjtime"} <= set(hosts[0].service("SystemCallFilter").split())


def test_files_have_the_documented_owners_and_modes(hosts: list[Host]) -> None:
    documented = re.findall(r"^\| `(/\S+)` \| (\w+, \d+) \|", PAGE.read_text(), re.MULTILINE)
    assert documented
    for host in hosts[:2]:
        assert [(path, host.root(f"stat -c '%U, %a' {path}")) for path, _ in documented] == documented


def test_manual_pages_and_completions_are_found(hosts: list[Host]) -> None:
    assert "--new-customer" in hosts[0].type("man usher-license-create")
    assert "license" in hosts[0].type("man usher")
    complete = """
        set +e; . /usr/share/bash-completion/bash_completion; __load_completion usher
        COMP_WORDS=(usher lic) COMP_CWORD=1; _usher usher lic usher; echo "${COMPREPLY[@]}"
    """
    assert hosts[0].type(complete) == "license"


def test_doctor_finds_only_that_backups_are_off(hosts: list[Host]) -> None:
    for host in hosts:
        doctor.wait_for(host.type, "sudo usher", {"backup": "warn"})


def test_systemctl_reload_does_not_restart_the_process(hosts: list[Host]) -> None:
    host = hosts[1]
    process = host.service("MainPID")
    host.root("systemctl reload usher")
    assert "active (running)" in host.type(block("sudo usher status"))
    assert host.service("MainPID") == process


def test_the_watchdog_restarts_only_a_server_that_hangs(hosts: list[Host], figures: dict[str, str]) -> None:
    host = hosts[2]
    host.root(f"kill -STOP {host.service('MainPID')}")
    begun = time.monotonic()
    eventually(lambda: host.service("NRestarts") == "1")
    host.wait_until_healthy()
    figures["frozen server to healthy cluster"] = f"{time.monotonic() - begun:.0f} s"
    assert "Watchdog timeout" in host.root("journalctl --unit usher")
    assert [one.service("NRestarts") for one in hosts] == ["0", "0", "1"]


def test_a_node_starts_after_a_reboot(hosts: list[Host]) -> None:
    before = data_of(hosts[2])
    podman.run("restart", "--time=60", hosts[2].name)
    assert data_of(hosts[2]) == before


def test_backups_work_with_the_environment_file_and_a_writable_path(hosts: list[Host]) -> None:
    key = re.findall(r"usher-recovery-public-[\w-]+", hosts[0].type("usher backup key --out recovery.key 2>&1"))[0]
    for host in hosts:
        host.root(f"""
            install -d -o usher /srv/backups
            mkdir /etc/systemd/system/usher.service.d
            printf '[Service]\\nReadWritePaths=/srv/backups\\n' > /etc/systemd/system/usher.service.d/override.conf
            systemctl daemon-reload
            umask 077
            printf 'USHER_BACKUP__%s\\n' DESTINATION=/srv/backups RECOVERY_KEY={key} > /etc/usher/environment
        """)
        host.type(block("sudo systemctl restart"))
        eventually(lambda host=host: host.root("usher health --ready"))
    eventually(lambda: any(host.root("find /srv/backups -type f") for host in hosts))
    # Only the service's environment has the backup settings, and each machine has a separate backup directory. So one
    # host without problems is enough.
    eventually(lambda: any(doctor.problems(host.type, "sudo usher") == {} for host in hosts))


def test_a_second_vendors_site_runs_beside_the_first(hosts: list[Host]) -> None:
    host, (settings, *commands) = hosts[0], (one.text for one in blocks("docs/operate/two-vendors.md"))
    host.root(f"cat > /etc/usher/beta.toml <<< '{settings}'; usher key root create --out /root/beta")
    host.root("install -m 644 /root/beta/vendor-root.json /beta-root.json\n" + "\n".join(commands))
    eventually(lambda: host.root("usher health --config /etc/usher/beta.toml"))
    host.wait_until_healthy()

    with host.older_data("/var/lib/usher-beta"):
        # This site is a single node, with its own ops port.
        host.root("/usr/share/usher/check-upgrade")

    def processes() -> list[str]:
        return [host.root(f"systemctl show --value --property MainPID {unit}") for unit in ("usher-beta", "usher-job")]

    host.root("systemd-run --unit usher-job sleep 600")
    server, job = processes()
    host.root(f"dpkg --install {HOME}/*.deb")
    assert [process in (server, job) for process in processes()] == [False, True]
    host.root("usher health --config /etc/usher/beta.toml")
    host.wait_until_healthy()
    host.root("systemctl disable --now usher-beta; systemctl stop usher-job")


def test_configuration_written_by_release_0_3_0_still_finds_its_secret(hosts: list[Host]) -> None:
    host = hosts[1]
    host.root("""
        cp -a /etc/usher /root/now
        mv /etc/usher/bootstrap-secret /etc/usher/credentials
        sed -i 's|/etc/usher/bootstrap-secret|/run/credentials/usher.service/usher_bootstrap-secret|' /etc/usher/usher.toml
        systemctl restart usher
    """)
    host.wait_until_healthy()
    assert "The cluster is ready" in host.type(block("sudo usher setup --peers"))
    host.root("rm -r /etc/usher; mv /root/now /etc/usher; systemctl restart usher")


def test_an_upgrade_restarts_the_server_and_keeps_the_data(hosts: list[Host]) -> None:
    for host in hosts:
        before, process = data_of(host), host.service("MainPID")
        host.root(f"""
            dpkg-deb --raw-extract {HOME}/*.deb /tmp/newer
            sed -i 's/^Version: .*/&+1/' /tmp/newer/DEBIAN/control
            dpkg-deb -Znone --build /tmp/newer {HOME}/*.deb
        """)
        assert "1 upgraded" in host.type(block("sudo apt install"))
        assert host.service("MainPID") not in ("0", process)
        assert data_of(host) == before


def test_a_running_node_with_peers_and_older_data_is_replaced_only_after_it_has_stopped(hosts: list[Host]) -> None:
    host = hosts[0]
    process = host.service("MainPID")
    with host.older_data():
        for install in ("dpkg --install *.deb", "sh /dist/bundle/install.sh /dist/bundle/*.tar /dist/bundle/allowed*"):
            with pytest.raises(RuntimeError, match=r"(?s)cluster of 3 nodes.*upgrade finish.*upgrade\.from_older"):
                host.type(f"sudo {install}")
        assert host.service("MainPID") == process
        assert "install ok installed" in host.root("dpkg --status usher; test ! -e /opt/usher-bundle")
        host.root("systemctl stop usher; /usr/share/usher/check-upgrade")
    host.root("systemctl start usher")


@pytest.mark.parametrize("verb", ["remove", "purge"])
def test_removing_the_package_from_all_machines_keeps_the_data(hosts: list[Host], verb: str) -> None:
    before = [data_of(host) for host in hosts]
    for host in hosts:
        process = host.service("MainPID")
        host.type(block("sudo apt remove", {"remove": verb}))
        host.root(f"test ! -e /usr/bin/usher; test ! -e /proc/{process}; test -e /var/lib/usher/keys.json")
    for host in hosts:
        host.type(block("sudo apt install"))
        if verb == "purge":
            assert host.service("ActiveState") == "inactive"
            host.type(block("sudo systemctl enable"))
    assert [data_of(host) for host in hosts] == before


def test_the_first_machine_can_rejoin_after_it_was_erased(hosts: list[Host]) -> None:
    first, second, _ = hosts
    files, seat = data_of(first)
    first.root(f"apt-get purge --yes usher; rm -r /etc/usher /var/lib/usher {HOME}/vendor-root")
    first.type(block("sudo apt install"))
    # The operator first tries the command for a new cluster, which creates another root key.
    with pytest.raises(RuntimeError, match=r"(?s)another bootstrap secret.*created \./vendor-root, move"):
        first.type(block("sudo usher setup --peers"))
    first.root("systemctl stop usher; rm /etc/usher/usher.toml")
    set_up(second, first)
    new_files, same_seat = data_of(first)
    assert new_files != files and same_seat == seat

    with pytest.raises(RuntimeError, match=r"vendor-root\.key\.json is not the root") as refused:
        first.type(block("sudo usher setup --peers"))
    assert "/var/lib/usher" not in str(refused.value)
    first.root(f"mv {HOME}/vendor-root {HOME}/unused-root")
    assert "The cluster is ready" in first.type(block("sudo usher setup --peers"))


def test_a_custom_tls_certificate_is_renewed_without_a_restart(hosts: list[Host], tmp_path: Path) -> None:
    host = hosts[2]
    address = host.root("hostname --ip-address"), 4600

    def install_new_certificate() -> str:
        sh("openssl req -x509 -newkey ed25519 -noenc -subj /CN=license.example -keyout key -out cert", tmp_path)
        for name in ("key", "cert"):
            host.root(f"install -g usher -m 640 /dev/stdin /etc/usher/{name} <<< '{(tmp_path / name).read_text()}'")
        return (tmp_path / "cert").read_text()

    first = install_new_certificate()
    settings = r'tls_cert = "/etc/usher/cert"\ntls_key = "/etc/usher/key"'
    host.root(rf"sed -i '/^\[api]/a {settings}' /etc/usher/usher.toml")
    host.type(block("sudo systemctl restart"))
    host.wait_until_healthy()
    assert ssl.get_server_certificate(address) == first
    renewed = install_new_certificate()
    eventually(lambda: ssl.get_server_certificate(address) == renewed)
    host.wait_until_healthy()
