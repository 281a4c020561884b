"""The settings. All of them come from the environment, as in `make bench-peers ROUNDS=5 OUT=facts/peers.json`."""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PEERS = Path(__file__).resolve().parent
# With `-tls`, each call has a new TLS connection. With `-spread`, the clients use all nodes.
SYSTEMS = (
    "usher-tls",
    "etcd-tls",
    "classic-tls",
    "floor-tls",
    "usher",
    "etcd",
    "usher-spread",
    "etcd-spread",
    "classic",
    "floor",
)


@dataclass(frozen=True)
class Settings:
    """The settings of a comparison."""

    systems: tuple[str, ...]
    clients: int
    duration: str
    warmup: str
    rounds: int
    workers: int
    redis_fsync: str
    out: str
    usher: Path
    # Other builds of usher, by the name of their system.
    before: dict[str, Path]
    etcd: str
    build: Path
    data: Path

    @property
    def programs(self) -> set[str]:
        """The systems, regardless of how their clients connect."""
        return {name.partition("-")[0] for name in self.systems}

    @classmethod
    def of_environment(cls) -> Settings:
        """Read the settings; a `SystemExit` names an invalid one."""
        target = Path(os.environ.get("CARGO_TARGET_DIR") or ROOT / "target")
        paths = (os.environ.get("BEFORE") or "").split()
        before = {f"before{number}": Path(path).absolute() for number, path in enumerate(paths, 1)}
        return cls(
            systems=_systems(os.environ.get("SYSTEMS") or ",".join(SYSTEMS))
            + tuple(name + clients for name in before for clients in ("-tls", "", "-spread")),
            before=before,
            clients=_count("CLIENTS", 64),
            duration=_duration("DURATION", "10s"),
            warmup=_duration("WARMUP", "2s"),
            rounds=_count("ROUNDS", 6),
            workers=_count("WORKERS", 2),
            redis_fsync=_one_of("REDIS_FSYNC", "everysec", "always"),
            out=os.environ.get("OUT") or "",
            usher=Path(os.environ.get("USHER") or target / "dist/usher").absolute(),
            etcd=os.environ.get("ETCD") or "",
            build=Path(os.environ.get("BUILD") or target / "peers").absolute(),
            # Not /tmp, which may be in memory. The measured systems must write to a disk.
            data=Path(os.environ.get("TMPDIR") or "/var/tmp"),
        )


def seconds(duration: str) -> float:
    """The seconds in `500ms`, `10s` or `1m`."""
    number, unit = re.fullmatch(r"(\d+)(ms|s|m)", duration).groups()
    return int(number) * {"ms": 0.001, "s": 1.0, "m": 60.0}[unit]


def _systems(text: str) -> tuple[str, ...]:
    chosen = tuple(text.split(","))
    unknown = [name for name in chosen if name not in SYSTEMS]
    if unknown:
        raise SystemExit(f"SYSTEMS: unknown system {unknown[0]!r}; expected {','.join(SYSTEMS)}")
    return chosen


def _count(name: str, otherwise: int) -> int:
    text = os.environ.get(name) or str(otherwise)
    if not re.fullmatch(r"[1-9]\d{0,5}", text):
        raise SystemExit(f"{name}: expected a number from 1 to 999999, not {text!r}")
    return int(text)


def _duration(name: str, otherwise: str) -> str:
    text = os.environ.get(name) or otherwise
    if not re.fullmatch(r"[1-9]\d{0,5}(ms|s|m)", text):
        raise SystemExit(f"{name}: expected a duration such as 500ms, 10s or 1m, not {text!r}")
    return text


def _one_of(name: str, *choices: str) -> str:
    text = os.environ.get(name) or choices[0]
    if text not in choices:
        raise SystemExit(f"{name}: expected {' or '.join(choices)}, not {text!r}")
    return text
