"""An application that uses the Python SDK from a new virtual environment."""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from manual import NODES, block
from shell import sh
from usher_kit import podman

HOLD_UNTIL_END_OF_INPUT = "\n    import sys; sys.stdin.read(); seat.check()"


def license_key(output: str) -> str:
    return re.findall(r"CODITECT(?:-\w{5})+", output)[0]


class Application:
    def __init__(self, folder: Path, install: str, downloads: Path | None = None) -> None:
        self.folder = folder
        self._python = folder / "venv/bin/python"
        sh(f"'{sys.executable}' -m venv '{folder}/venv'\n. '{folder}/venv/bin/activate'\n{install}", downloads)

    @contextlib.contextmanager
    def seat(self, key: str) -> Iterator[None]:
        """Holds a seat of the three containers, with the manual's program and the two public files in `folder`."""
        template = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}} {{.Name}}.example"
        (self.folder / "hosts").write_text(podman.run("container", "inspect", "--format", template, *NODES) + "\n")
        with_names = ["unshare", "--mount", "sh", "-c", 'mount --bind hosts /etc/hosts && exec "$@"', "-"]
        program = block("import usher_client", {"CODITECT-…": key}) + HOLD_UNTIL_END_OF_INPUT
        with self._start(*with_names, self._python, "-uc", program) as process:
            assert "'gpu': True" in process.stdout.readline()
            yield
        assert process.returncode == 0, "the application lost its seat"

    def check_with_development_server(self, usher: Path) -> None:
        """Acquires and releases a seat of `usher server --dev`."""
        listen = [f"USHER_{section}__LISTEN=127.0.0.1:0" for section in ("API", "PEER", "OPS")]
        with self._start("env", *listen, usher, "server", "--dev", "-o", "json") as server:
            try:
                facts = _first_json(server.stdout)
                arguments = f"{facts['license_key']!r}, url={facts['url']!r}, root={facts['root_file']!r}"
                program = f"import usher_client\nwith usher_client.seat({arguments}) as seat: print(seat.state.name)"
                with self._start(self._python, "-c", program) as client:
                    assert client.stdout.read() == "ACTIVE\n"
            finally:
                server.terminate()

    def _start(self, *command: str | Path) -> subprocess.Popen[str]:
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder)}
        pipe = subprocess.PIPE
        return subprocess.Popen(command, cwd=self.folder, env=environment, stdin=pipe, stdout=pipe, text=True)


def _first_json(lines: Iterator[str]) -> dict[str, str]:
    text = ""
    for line in lines:
        text += line
        with contextlib.suppress(ValueError):
            return json.loads(text)
    raise RuntimeError(f"the server has ended: {text}")
