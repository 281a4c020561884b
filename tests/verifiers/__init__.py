"""The Rust and the Python verifiers agree on invalid inputs: `make verifiers`."""
