"""Writes a directory as an OCI archive with one layer, and prints the image's name.

    python archive.py ROOT VERSION ARCHITECTURE OUT.tar

The same input gives the same bytes. `SOURCE_DATE_EPOCH` sets the dates.
"""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import os
import sys
import tarfile
import time
from pathlib import Path
from typing import Any

USER = 10001
DATA = "var/lib/usher"
DATE = int(os.environ.get("SOURCE_DATE_EPOCH", "0"))
MEDIA_TYPE = "application/vnd.oci.image."
SECOND_NS = 10**9


def digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def encode(document: Any) -> bytes:
    return json.dumps(document).encode()


def blob_path(content: bytes) -> str:
    return f"blobs/{digest(content).replace(':', '/')}"


def descriptor(kind: str, content: bytes) -> dict[str, Any]:
    return {"mediaType": MEDIA_TYPE + kind, "digest": digest(content), "size": len(content)}


def layer_of(root: Path) -> bytes:
    """The files as a tar archive. Root owns all except the data directory."""

    def normalize(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid = entry.gid = USER if entry.name == DATA else 0
        entry.uname = entry.gname = ""
        entry.mtime = DATE
        return entry

    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w") as archive:
        for path in sorted(root.iterdir()):
            archive.add(path, path.name, filter=normalize)
    return layer.getvalue()


def configuration(layer: bytes, version: str, architecture: str) -> dict[str, Any]:
    created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(DATE))
    labels = {"title": "usher", "description": "License server", "version": version, "licenses": "Apache-2.0"}
    return {
        "created": created,
        "os": "linux",
        "architecture": architecture,
        "rootfs": {"type": "layers", "diff_ids": [digest(layer)]},
        "history": [{"created": created, "created_by": "packaging/image/build.sh"}],
        "config": {
            "User": f"{USER}:{USER}",
            "Entrypoint": ["usher"],
            "Cmd": ["server"],
            "Env": ["PATH=/usr/bin"],
            "ExposedPorts": {"4600/tcp": {}, "4601/tcp": {}},
            "Volumes": {f"/{DATA}": {}},
            "Labels": {f"org.opencontainers.image.{name}": value for name, value in labels.items()},
            # An extension of Docker; the OCI format only reserves the name.
            "Healthcheck": {"Test": ["CMD", "usher", "health"], "Interval": 10 * SECOND_NS, "Timeout": 5 * SECOND_NS},
        },
    }


def files_of(name: str, config: bytes, layer: bytes) -> dict[str, bytes]:
    """The files of the archive."""
    manifest = encode(
        {
            "schemaVersion": 2,
            "mediaType": MEDIA_TYPE + "manifest.v1+json",
            "config": descriptor("config.v1+json", config),
            "layers": [descriptor("layer.v1.tar+gzip", layer)],
        }
    )
    names = {"org.opencontainers.image.ref.name": name, "io.containerd.image.name": name}
    image = descriptor("manifest.v1+json", manifest) | {"annotations": names}
    return {
        "oci-layout": encode({"imageLayoutVersion": "1.0.0"}),
        "index.json": encode({"schemaVersion": 2, "manifests": [image]}),
        # For versions of `docker load` that do not read index.json.
        "manifest.json": encode([{"Config": blob_path(config), "RepoTags": [name], "Layers": [blob_path(layer)]}]),
        **{blob_path(blob): blob for blob in (manifest, config, layer)},
    }


def main(root: str, version: str, architecture: str, out: str) -> None:
    name = f"localhost/usher:{version}"
    layer = layer_of(Path(root))
    config = encode(configuration(layer, version, architecture))
    compressed = gzip.compress(layer, int(os.environ.get("COMPRESSION", "9")), mtime=0)
    with tarfile.open(out, "w") as archive:
        for path, content in files_of(name, config, compressed).items():
            entry = tarfile.TarInfo(path)
            entry.size, entry.mtime = len(content), DATE
            archive.addfile(entry, io.BytesIO(content))
    print(name)


if __name__ == "__main__":
    main(*sys.argv[1:])
