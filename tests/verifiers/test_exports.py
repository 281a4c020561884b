"""Changes exports of 1,000 records at random. The Rust and the Python verifier must find every change."""

from __future__ import annotations

import io
import json
import os
import re
from base64 import b64decode
from collections import Counter
from hashlib import sha256
from random import Random
from typing import Any

import pytest
from usher_kit import REPOSITORY
from verify_audit import EVENTS, Invalid, verify

from .exports import CHAIN, CLUSTER, checkpoint, line, pages, records, state_of
from .rust import VALID, Rust
from .signing import ROOT, ROOTS, STRANGER

RECORDS = 1_000
CHANGES_IN_ALL = int(os.environ.get("CHANGES") or 200)
CHANGES_PER_LOG = 100


class Log:
    """A valid export whose oldest records were deleted, and an earlier checkpoint."""

    def __init__(self, chance: Random) -> None:
        self.chance = chance
        deleted = 1 << chance.randrange(12)
        self.entries = [line({"deleted": deleted, "index": 0, "hash": chance.randbytes(32).hex()})]
        self.entries += records(range(deleted, deleted + RECORDS), chance)
        self.state = state_of(self.entries)
        self.lines = [line(checkpoint(*self.state)), *pages(self.entries)]
        self.kept = chance.randint(2, len(self.entries))
        self.earlier = checkpoint(*state_of(self.entries[: self.kept]))
        self._rare = [at for at, one in enumerate(self.lines) if b'"leaf"' not in one]

    def place(self) -> int:
        """Picks a random line number, with a bias towards the few lines that are not records."""
        return self.chance.choice(self._rare if self.chance.random() < 0.3 else range(len(self.lines)))


def replaced(lines: list[bytes], at: int, *new: bytes) -> list[bytes]:
    return [*lines[:at], *new, *lines[at + 1 :]]


def changed_byte(log: Log) -> list[bytes]:
    at = log.place()
    old = log.lines[at]
    column = log.chance.randrange(len(old))
    new = log.chance.choice(
        [[old[column] ^ 1 << log.chance.randrange(8)], [], [log.chance.choice(b" \r\n0"), old[column]]]
    )
    return replaced(log.lines, at, old[:column] + bytes(new) + old[column + 1 :])


def changed_member(log: Log) -> list[bytes]:
    at = log.place()
    shown = json.loads(log.lines[at])
    name = log.chance.choice([*shown, "note"])
    value = json.loads(log.lines[log.place()]).get(name, 1)
    without = {key: one for key, one in shown.items() if key != name}
    twice = line({name: value})[:-2] + b"," + log.lines[at][1:]
    return replaced(log.lines, at, log.chance.choice([line({**shown, name: value}), line(without), twice]))


def moved_lines(log: Log) -> list[bytes]:
    start, end = sorted([log.place() + 1, log.place() + 1])
    start = log.chance.choice([start, end - 1])
    before, part, after = log.lines[:start], log.lines[start:end], log.lines[end:]
    return before + log.chance.choice([after, part + part + after, after + part, part[::-1] + after])


def changed_end(log: Log) -> list[bytes]:
    more = list(records(range(log.state[0], log.state[0] + 1), log.chance))
    return log.chance.choice([log.lines[: log.place()], log.lines + more, log.lines + pages(more)])


def hash_of(entry: bytes) -> bytes:
    """Returns a "deleted" line with the record's true hash. Replacing the record with it leaves the tree's root
    unchanged.
    """
    shown = json.loads(entry)
    return line({"deleted": 1, "index": shown["index"], "hash": sha256(b"\0" + b64decode(shown["leaf"])).hexdigest()})


def hidden_record(log: Log) -> list[bytes]:
    entry = log.chance.choice(log.entries[1:])
    return replaced(log.lines, log.lines.index(entry), hash_of(entry))


def signed_hidden_end(log: Log) -> list[bytes]:
    start = log.chance.randrange(1, len(log.entries))
    return [log.lines[0], *pages([*log.entries[:start], *map(hash_of, log.entries[start:])])]


def foreign_key(log: Log) -> list[bytes]:
    certified = [key.sign("issuer", key.certifies(STRANGER, "clu_1")) for key in (STRANGER, CLUSTER)]
    chain = log.chance.choice([CHAIN, [], certified[:1], CHAIN + certified[1:]])
    first = log.chance.choice([log.lines[0], line(checkpoint(*log.state, STRANGER, chain))])
    return [first, *pages(log.entries, STRANGER)]


def with_another_record(log: Log, before: int) -> list[bytes]:
    at = log.chance.randrange(1, before)
    index = json.loads(log.entries[at])["index"]
    return replaced(log.entries, at, *records(range(index, index + 1), log.chance))


def signed_other_record(log: Log) -> list[bytes]:
    return [log.lines[0], *pages(with_another_record(log, len(log.entries)))]


def signed_other_text(log: Log) -> list[bytes]:
    at = log.chance.randrange(1, len(log.entries))
    name, value = log.chance.choice([("actor", "system"), ("event", "refused"), ("at", "2020-01-01T00:00:00.000Z")])
    return [log.lines[0], *pages(replaced(log.entries, at, line({**json.loads(log.entries[at]), name: value})))]


def signed_other_history(log: Log) -> list[bytes]:
    """Returns a validly signed export of a different history. Only the earlier checkpoint reveals the change."""
    other_cluster = [ROOT.sign("issuer", ROOT.certifies(CLUSTER, "clu_2"))]
    skipping = [line({"deleted": 4096, "index": 0, "hash": log.state[1]})]
    histories = [with_another_record(log, log.kept), log.entries[: log.kept - 1], skipping]
    entries, chain = log.chance.choice([*((entries, CHAIN) for entries in histories), (log.entries, other_cluster)])
    return [line(checkpoint(*state_of(entries), chain=chain)), *pages(entries)]


# The changes whose names begin with `signed` need the cluster's key.
CHANGES = [changed_byte, changed_member, moved_lines] * 2 + [changed_end, hidden_record, foreign_key]
CHANGES += [signed_hidden_end, signed_other_record, signed_other_text, signed_other_history]


def verdicts(rust: Rust, lines: list[bytes], earlier: list[Any]) -> tuple[str, str]:
    export = b"".join(lines)
    by_rust = rust.verdict({"export": {"bytes": len(export), "earlier": earlier}}, export)
    try:
        verify(io.BytesIO(export), ROOTS, earlier)
    except Invalid as error:
        return by_rust, str(error)
    return by_rust, VALID


def check_log(rust: Rust, log: Log, count: int) -> Counter[str]:
    assert verdicts(rust, log.lines, [log.earlier]) == (VALID, VALID)
    found = Counter[str]()
    while sum(found.values()) < count:
        change = log.chance.choice(CHANGES)
        if (lines := change(log)) != log.lines:
            both = verdicts(rust, lines, [log.earlier] if change is signed_other_history else [])
            assert VALID not in both, change.__name__
            found[change.__name__] += 1
    return found


def test_both_verifiers_detect_every_tampering_with_an_audit_export(rust: Rust, chance: Random) -> None:
    found = Counter[str]()
    for done in range(0, CHANGES_IN_ALL, CHANGES_PER_LOG):
        found += check_log(rust, Log(chance), min(CHANGES_PER_LOG, CHANGES_IN_ALL - done))
    print(f"changes: {dict(found)}\nboth found all {sum(found.values())} changes")


def test_python_audit_verifier_knows_every_kind_of_record() -> None:
    source = (REPOSITORY / "ledger/src/schema/audit/mod.rs").read_text().partition("pub enum AuditEvent {")[2]
    variants = re.findall(r"^    ([A-Z]\w+)", source.partition("\n}")[0], re.MULTILINE)
    assert [variant.lower() for variant in variants] == [event.replace("_", "") for event in EVENTS]


def test_python_audit_verifier_rejects_a_withdrawn_key(chance: Random) -> None:
    export = b"".join(Log(chance).lines)
    verify(io.BytesIO(export), {**ROOTS, "withdrawn": [STRANGER.kid]})
    for key in (ROOT, CLUSTER):
        with pytest.raises(Invalid, match="withdrawn"):
            verify(io.BytesIO(export), {**ROOTS, "withdrawn": [key.kid]})
