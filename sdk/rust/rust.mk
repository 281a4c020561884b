# The Rust client, `usher-run` and the C library, which are a separate workspace. The Makefile includes this file.

SDK := --locked --manifest-path sdk/Cargo.toml --target-dir $(TARGET)/sdk --workspace --features usher-client/testing,usher-c/testing
# How many random event sequences `make sdk-traces` compares.
SEQUENCES ?= 3000
# How many lives of each kind `make sdk-lives` runs.
LIVES ?= 100

##@ SDKs

sdk-build: c-library-tools
	cargo build $(SDK) --lib --bins --examples --tests --quiet

$(TARGET)/sdk/debug/libusher.so: sdk-build ;

sdk-check: c-library-tools
	cargo clippy $(SDK) --all-targets --quiet -- -D warnings

sdk-rust: network-namespace $(KIT) sdk-build ## Test the Rust client, the examples of its documentation, and usher-run with a permit
	$(ISOLATED) cargo test $(SDK) --quiet
	USHER_RUN=$(TARGET)/sdk/debug/usher-run $(PYTEST) sdk/run/tests

sdk-lives: $(VENV)/.installed sdk-build ## Run the models of an honest buyer and of a cheat, in Python and Rust: LIVES=n SEED=n
	$(PYTHON) sdk/spec/lives.py $(LIVES) --first-seed $(or $(SEED),0) | LIVES=/dev/stdin cargo test $(SDK) --lib --quiet lives -- --ignored

sdk-traces: $(VENV)/.installed sdk-build sdk-lives ## Compare the state machines of Python and Rust: SEQUENCES=n SEED=n
	$(PYTHON) sdk/spec/traces.py 40 | cmp - sdk/spec/traces.jsonl
	$(PYTHON) sdk/spec/traces.py 1500 --decisions | cmp - sdk/spec/decisions-7f370ce.txt
	$(PYTHON) sdk/spec/traces.py $(SEQUENCES) --first-seed $(or $(SEED),40) | TRACES=/dev/stdin cargo test $(SDK) --lib --quiet traces
