"""Measures what a block of `working()` costs while the seat is held: block.py [RUST_PROGRAM].

The Rust program is the example `block` of the Rust client.
"""

from __future__ import annotations

import os
import subprocess
import sys
import timeit

from usher_client.testing import FakeUsher

BLOCKS = 100_000


def main() -> None:
    """Print the best of five runs."""
    with FakeUsher(idle_seconds=1800) as server:
        with server.seat() as seat:
            seconds = min(timeit.repeat("with seat.working(): pass", globals={"seat": seat}, number=BLOCKS))
            print(f"Python: {seconds / BLOCKS * 1e6:.2f} µs for a block, and {len(server.requests) - 1} calls")
        if sys.argv[1:]:
            subprocess.run(sys.argv[1:], env={**os.environ, **server.environment}, check=True)


if __name__ == "__main__":
    main()
