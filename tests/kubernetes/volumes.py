"""Claims and Secrets as folders, with the owners and modes that a kubelet gives them."""

from __future__ import annotations

import base64
import os
import stat
from pathlib import Path

from chart import Object

GROUP_DIRECTORY = stat.S_ISGID | 0o770


def prepare_claim(folder: Path, security: Object) -> None:
    """Creates an empty volume if there is none, and applies `fsGroup`."""
    (folder / "lost+found").mkdir(parents=True, exist_ok=True)
    root = folder.stat()
    matches = root.st_gid == security["fsGroup"] and root.st_mode & GROUP_DIRECTORY == GROUP_DIRECTORY
    if not (matches and security.get("fsGroupChangePolicy") == "OnRootMismatch"):
        for path in [folder, *folder.rglob("*")]:
            os.chown(path, -1, security["fsGroup"])
            path.chmod(path.stat().st_mode | (GROUP_DIRECTORY if path.is_dir() else 0o660))


def write_secret(folder: Path, secret: Object, mode: int, group: int) -> None:
    """Replaces all files at once, through a link. A missing Secret leaves no files."""
    version = folder / f"..{secret['metadata']['resourceVersion'] if secret else 'missing'}"
    if (folder / "..data").resolve() == version:
        return
    version.mkdir(parents=True, exist_ok=True)
    for name, content in secret.get("data", {}).items():
        (version / name).write_bytes(base64.b64decode(content))
        (version / name).chmod(mode)
        os.chown(version / name, 0, group)
        if not (folder / name).is_symlink():
            (folder / name).symlink_to(f"..data/{name}")
    (folder / "..next").symlink_to(version.name)
    (folder / "..next").replace(folder / "..data")
