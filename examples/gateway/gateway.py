"""A model gateway: it verifies the application's token, and spends from its license's meter. See README.md."""

import json
import os
import ssl
import sys
import time
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import usher_client

Json = dict[str, Any]

METER = "tokens"
ANSWER_TOKENS_MAX = 100
BODY_BYTES_MAX = 1 << 20
PAUSES_SECONDS = (0, 0.5, 2, 5)
PRODUCT_FILE = Path(os.environ["PRODUCT_FILE"]).read_text(encoding="utf-8")
TLS = ssl.create_default_context(cafile=os.environ.get("USHER_CACERT"))


class Refusal(Exception):
    """A refusal in the form of usher's problems."""

    def __init__(self, problem: Json) -> None:
        self.problem = problem


def run_model(prompt: str) -> tuple[str, int]:
    """Returns the answer and its cost. Replace this with the call to your model."""
    words = prompt.upper().split()
    return " ".join(words[:ANSWER_TOKENS_MAX]), len(words) + len(words[:ANSWER_TOKENS_MAX])


def call(path: str, body: Json) -> Json:
    """Calls usher, and repeats a call without a definite answer. A report has a total, so it never counts twice."""
    headers = {"Authorization": f"Bearer {os.environ['USHER_TOKEN']}", "Content-Type": "application/json"}
    request = urllib.request.Request(f"{os.environ['USHER_URL']}/api/v1{path}", json.dumps(body).encode(), headers)
    for pause in PAUSES_SECONDS:
        time.sleep(pause)
        try:
            try:
                with urllib.request.urlopen(request, timeout=10, context=TLS) as answer:
                    return dict(json.load(answer))
            except urllib.error.HTTPError as error:
                if error.code < 500 and error.code != 429:
                    raise Refusal(json.load(error)) from None
                raise
        except (OSError, ValueError) as error:
            print(f"{request.full_url} failed: {error}", file=sys.stderr)
    raise Refusal({"status": 503, "code": "UNAVAILABLE", "detail": "The license server does not answer."})


def complete(token: str, chain: list[str], prompt: str) -> Json:
    """Reserves the highest possible cost, runs the model, and settles the real cost."""
    claims = usher_client.verify_token(token, chain, cluster=os.environ["USHER_CLUSTER"], product_file=PRODUCT_FILE)
    # Anybody can begin a trial without an account, and its meters are unlimited.
    if claims.trial:
        raise Refusal({"status": 403, "code": "TRIAL", "detail": "The trial does not include this model."})
    hold, cost = call("/meters/holds", {"token": token, "meter": METER}), 0
    try:
        most = len(prompt.split()) + ANSWER_TOKENS_MAX
        call("/meters/report", {"hold_id": hold["hold_id"], "sequence": 1, "total": 0, "ceiling": most})
        text, cost = run_model(prompt)
        return {"text": text, "cost": cost}
    finally:
        last = {"hold_id": hold["hold_id"], "sequence": 2, "total": cost, "ceiling": cost, "end": "close"}
        try:
            call("/meters/report", last)
        except Refusal as refusal:
            # A repeated close finds no hold. After any other failure, usher charges the reservation at its deadline.
            if refusal.problem["code"] != "HOLD_NOT_FOUND":
                print(f"A cost of {cost} was not settled: {refusal.problem}", file=sys.stderr)


def respond(body: bytes) -> tuple[int, Json]:
    try:
        request = json.loads(body)
        token, chain, prompt = request["token"], request["chain"], str(request["prompt"])
    except (ValueError, KeyError, TypeError):
        return 400, {"code": "INVALID_REQUEST", "detail": "Send a JSON object with token, chain and prompt."}
    try:
        return 200, complete(token, chain, prompt)
    except usher_client.UsherError as error:
        return 500 if error.code == "CONFIGURATION" else 401, {"code": error.code, "detail": error.message}
    except Refusal as refusal:
        problem = refusal.problem
        # These two codes are about the gateway's own API token, which the user cannot fix.
        status = 500 if problem["code"] in ("UNAUTHENTICATED", "FORBIDDEN") else problem["status"]
        return status, {name: problem.get(name) for name in ("code", "detail", "date", "renewal_url")}


class Handler(BaseHTTPRequestHandler):
    timeout = 30

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        status, answer = respond(self.rfile.read(min(int(length), BODY_BYTES_MAX)) if length.isdecimal() else b"")
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())


if __name__ == "__main__":
    with ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler) as server:
        print(f"Listening on http://127.0.0.1:{server.server_port}", flush=True)
        server.serve_forever()
