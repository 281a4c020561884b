"""`python -m stand_ins`: a scripted model, to try CODITECT without a provider."""

from __future__ import annotations

import argparse
import json
import sys
import threading

from .reply import Call, Json, Reply
from .server import StandIn

NOTE = Call("Write", {"file_path": "hello.txt", "content": "Written by a scripted model.\n"})


def reply(request: Json) -> Reply:
    """Propose a new file, and finish when the user has decided."""
    last = json.dumps(request["messages"][-1])
    if "tool_result" in last:
        done = "I did not write it." if '"is_error": true' in last else "Type `/undo` to remove the file again."
        return Reply(f"{done} This is all that a script can do.")
    return Reply("I will write a file, if you allow it.", (NOTE,))


def main() -> None:
    """Print the variables that lead CODITECT here, and answer until Ctrl-C."""
    argparse.ArgumentParser(prog="python -m stand_ins", description=main.__doc__).parse_args()
    with StandIn(reply) as model:
        for name, value in model.environment("claude").items():
            sys.stdout.write(f"export {name}={value}\n")
        sys.stdout.flush()
        try:
            threading.Event().wait()
        except KeyboardInterrupt:
            return


if __name__ == "__main__":
    main()
