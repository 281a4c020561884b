# The benchmarks; see docs/measuring.md. The Makefile includes this file.

.PHONY: bench-webhooks
bench-webhooks: selling-tools ## Measure acquires during a burst of 500 webhooks from a stand-in for Stripe
	$(RELEASE)
	PYTHONPATH=tests/upgrade unshare --net $(PYTHON) tests/selling/burst.py $(TARGET)/release/usher

bench: ## Benchmark a release build: see docs/measuring.md
	$(RELEASE)
	bash bench/measure.sh

bench-peers: ## Compare usher with etcd and a classic server: see bench/peers/README.md
	$(RELEASE)
	python3 bench/peers/run.py

bench-steps: ## Count the system calls, wake-ups, allocations and more of one heartbeat; needs root and perf
	CARGO_PROFILE_RELEASE_STRIP=none $(RELEASE)
	python3 bench/steps.py $(TARGET)/release/usher

bench-many: ## Benchmark a million live sessions: SESSIONS=n OUT=file (12 minutes)
	$(RELEASE)
	python3 bench/many.py $(TARGET)/release/usher $(if $(SESSIONS),--sessions $(SESSIONS)) $(if $(OUT),--out $(OUT))

bench-scale: ## Benchmark lists and usage figures of a large cluster: ROUNDS=n KEEP=dir OUT=file (10 minutes)
	$(RELEASE)
	python3 bench/scale.py $(TARGET)/release/usher $(if $(ROUNDS),--rounds $(ROUNDS)) $(if $(KEEP),--keep $(KEEP)) $(if $(OUT),--out $(OUT))

.PHONY: bench-flood flood
bench-flood: $(VENV)/.installed ## Flood three nodes with one customer's keys: FLOOD_SECONDS=n BINARY=path OUT=file (25 minutes)
	$(if $(BINARY),,$(RELEASE))
	PYTHONPATH=tests/upgrade $(PYTHON) bench/flood.py $(or $(BINARY),$(TARGET)/release/usher) --seconds $(FLOOD_SECONDS) $(if $(OUT),--out $(OUT))

flood: build $(VENV)/.installed ## Check with a short flood and small budgets that one customer cannot harm another
	PYTHONPATH=tests/upgrade $(PYTHON) bench/flood.py $(USHER) --seconds 5 --quick

bench-backup: ## Benchmark a backup and a restore of a million live sessions: SESSIONS=n OUT=file
	$(RELEASE)
	python3 bench/backup.py $(TARGET)/release/usher $(if $(SESSIONS),--sessions $(SESSIONS)) $(if $(OUT),--out $(OUT))
