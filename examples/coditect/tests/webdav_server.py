"""A real WebDAV server on loopback: `rclone serve webdav`."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from usher_client.testing import eventually

PASSWORD = "pass-of-ada-7261"


@dataclass
class Store:
    """The server's address, and the folder in which it keeps the files."""

    url: str
    folder: Path

    @property
    def environment(self) -> dict[str, str]:
        return {"CODITECT_SYNC_URL": self.url, "CODITECT_SYNC_USER": "ada", "CODITECT_SYNC_PASSWORD": PASSWORD}

    def below(self, name: str) -> Store:
        """A folder of the server that does not exist yet."""
        return Store(f"{self.url}/{name}", self.folder / name)

    def files(self) -> list[Path]:
        return sorted(self.folder.glob("*/*"))


@contextmanager
def webdav_server(folder: Path, certificate: Path | None = None) -> Iterator[Store]:
    files, log = folder / "files", folder / "log"
    files.mkdir()
    log.touch()
    # Without its cache, the server sees what a test does to the files.
    command = ["rclone", "serve", "webdav", str(files), "--addr=127.0.0.1:0", "--dir-cache-time=0s", "--config="]
    if certificate is not None:
        command += [f"--cert={certificate}", f"--key={certificate}"]
    with subprocess.Popen([*command, "--user=ada", f"--pass={PASSWORD}", f"--log-file={log}"]) as process:
        try:
            address = re.compile(r"://127\.0\.0\.1:(\d+)/")
            eventually(lambda: address.search(log.read_text()))
            host = "http://127.0.0.1" if certificate is None else "https://localhost"
            yield Store(f"{host}:{address.findall(log.read_text())[0]}", files)
        finally:
            process.kill()
