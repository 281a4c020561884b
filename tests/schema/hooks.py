"""Adapts the generated requests to the cluster: excludes calls that would end the test, and inserts existing ids.
Loaded by schemathesis through schemathesis.toml.
"""

from __future__ import annotations

import json
import os
import re
from pathlib import Path
from typing import Any

import jsonschema_rs
import schemathesis

from .expected_refusals import expected
from .tolerated import as_read

FACTS = json.loads(Path(os.environ["SCHEMA_FACTS"]).read_text(encoding="utf-8"))
EXCUSED = Path(os.environ["SCHEMA_EXCUSED"])

UNKNOWN_NODE = 999_999
BODY_BYTES_MAX = 64 * 1024
NO_TOKEN = "tok_0000000000000000"
IDS = {"plan": "pln_", "product": "prd_", "customer": "cus_"}
LICENSE_KEY = re.compile(r"[A-Z][A-Z0-9]{1,15}(-[0-9A-HJKMNP-TV-Z]{5}){6}")


def operation_of(case: schemathesis.Case) -> str:
    return str(case.operation.definition.raw.get("operationId"))


@schemathesis.hook
def before_call(context: Any, case: schemathesis.Case, kwargs: dict[str, Any]) -> None:
    keep_the_cluster(case)
    if case.meta is not None and case.meta.generation.mode.is_positive:
        insert_existing_ids(case)


def keep_the_cluster(case: schemathesis.Case) -> None:
    """Redirects requests that would revoke the test's token, remove a node or move the leader.

    tests/http/admin.rs and tests/http/cluster.rs test those calls.
    """
    operation, named = operation_of(case), case.path_parameters or {}
    if operation == "revoke_token" and named.get("id") == FACTS["token"]:
        case.path_parameters = {**named, "id": NO_TOKEN}
    if operation == "remove_node" and str(named.get("id")).lstrip("0") in map(str, FACTS["nodes"]):
        case.path_parameters = {**named, "id": UNKNOWN_NODE}
    if operation == "stream_sessions":
        # The stream would run for minutes. Invalid values are sent unchanged and must be rejected.
        seconds = str((case.query or {}).get("seconds", 0))
        if seconds.isdecimal() and seconds.isascii() and int(seconds) <= 3600:
            case.query = {**(case.query or {}), "seconds": 0}
    body = case.body
    if operation == "transfer_lead" and isinstance(body, dict) and body.get("to") in (None, *FACTS["nodes"]):
        case.body = {**body, "to": UNKNOWN_NODE}


def insert_existing_ids(case: schemathesis.Case) -> None:
    """Inserts existing ids into valid requests, because nearly all others would return 404. Ids from earlier answers
    are kept.
    """
    tag = (case.headers or {}).get("If-Match")
    if isinstance(tag, str) and tag.isdigit():
        # Restore the quotes of the ETag, which schemathesis removes around a number.
        case.headers["If-Match"] = f'"{tag}"'
    body = case.body
    if not isinstance(body, dict):
        return
    changed = whole(body)
    for member, prefix in IDS.items():
        if isinstance(body.get(member), str) and not body[member].startswith(prefix):
            changed[member] = FACTS[member]
    if isinstance(body.get("license_key"), str) and not LICENSE_KEY.fullmatch(body["license_key"]):
        changed["license_key"] = FACTS["license_key"]
    if changed != body or repr(changed) != repr(body):
        case.body = changed


def whole(value: Any) -> Any:
    """Write 5.0 as 5. JSON Schema accepts both as integers; the API accepts only the latter."""
    if isinstance(value, float) and value.is_integer():
        return int(value)
    if isinstance(value, dict):
        return {name: whole(member) for name, member in value.items()}
    if isinstance(value, list):
        return [whole(item) for item in value]
    return value


@schemathesis.hook
def filter_failure(context: Any, failure: Any, case: schemathesis.Case, response: schemathesis.Response) -> bool:
    """Ignores a difference between the server and its schemas that a schema cannot express, and counts it."""
    kind, why = type(failure).__name__, None
    if kind == "AcceptedNegativeData" and is_valid_as_read(case):
        why = "* body: none, because it is valid as the server reads it"
    elif kind == "RejectedPositiveData" and response.status_code == 413 and is_above_limit(response):
        why = "* body: above the call's limit of bytes"
    elif kind == "RejectedPositiveData" and response.status_code == 400:
        row = next(expected(operation_of(case), response.json()), None)
        why = f"{row.operations} {row.field}: {row.why}" if row else None
    if why is None:
        return True
    with EXCUSED.open("a", encoding="utf-8") as excused:
        excused.write(f"{why}\n")
    return False


def is_above_limit(response: schemathesis.Response) -> bool:
    """Whether the body is larger than the limit that the refusal names. No call has less than the usual limit."""
    limit = re.search(r"the limit of (\d+) bytes", response.json()["detail"])
    return limit is not None and BODY_BYTES_MAX <= int(limit[1]) < int(response.request.headers["Content-Length"])


def is_valid_as_read(case: schemathesis.Case) -> bool:
    """Whether only the body is invalid, and only in what the server removes or ignores."""
    parts = case.meta.components.items() if case.meta else ()
    if [place.name for place, part in parts if part.mode.is_negative] != ["BODY"] or not isinstance(case.body, dict):
        return False
    read = as_read(operation_of(case), case.body)
    return read != case.body and bool(jsonschema_rs.is_valid(case.operation.body[0].validation_schema, read))
