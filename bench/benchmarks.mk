# The benchmarks; see docs/internals/measuring.md. The Makefile includes this file.

# Turns the variables that are set into options: $(call options,rounds=ROUNDS out=OUT) gives `--rounds 5` for ROUNDS=5.
options = $(strip $(foreach pair,$(1),$(call option,$(subst =, ,$(pair)))))
option = $(if $($(lastword $(1))),--$(firstword $(1)) $($(lastword $(1))))

# A release build embeds the console, and cargo would notice a missing Node.js only after it has compiled the dependencies.
release-tools: c-library-tools web-docs

##@ Benchmarks

bench-webhooks: network-namespace selling-tools release-tools ## Measure acquires during a burst of 500 webhooks from a stand-in for Stripe: WEBHOOKS=n ROUNDS=n
	$(RELEASE)
	$(ISOLATED) $(PYTHON) -m tests.selling.burst $(TARGET)/release/usher $(call options,webhooks=WEBHOOKS rounds=ROUNDS)

bench: $(KIT) release-tools ## Benchmark a release build: see docs/internals/measuring.md
	$(RELEASE)
	bash bench/measure.sh

figures: $(KIT) ## Write the tables of the README and the manual from what benchmarks stored with RECORD=1
	$(PYTHON) bench/publish.py

peers-tools:
	@$(if $(findstring classic,$(or $(SYSTEMS),classic)),$(NEED) redis-server=redis-server $(if $(shell command -v initdb),,postgresql))

bench-peers: peers-tools $(KIT) release-tools ## Compare usher with etcd and a classic server: see bench/peers/README.md
	$(RELEASE)
	$(PYTHON) bench/peers/run.py

perf-tools: root-user
	@$(NEED) linux-perf=perf binutils=nm

bench-steps: perf-tools $(KIT) release-tools ## Count the system calls, wake-ups, allocations and more of one heartbeat; needs root; SPREAD=1
	CARGO_PROFILE_RELEASE_STRIP=none $(RELEASE)
	$(PYTHON) bench/steps.py $(TARGET)/release/usher $(if $(SPREAD),--spread)

counts-tools:
	@$(NEED) valgrind=valgrind strace=strace

bench-counts: counts-tools $(KIT) release-tools ## Count the instructions, allocations and copies of each seat call: RECORD=1 BEFORE=path of another build TOP=n
	CARGO_PROFILE_RELEASE_STRIP=none $(RELEASE)
	$(PYTHON) bench/counts.py $(TARGET)/release/usher $(if $(RECORD),--record) $(call options,before=BEFORE top=TOP)
	cargo test --locked --quiet -p licensing --test ledger counts

bench-permits: $(KIT) release-tools ## Measure checks of permits with a million activations: COUNT=n
	$(RELEASE)
	$(PYTHON) bench/permits.py $(TARGET)/release/usher $(COUNT)

bench-many: $(KIT) release-tools ## Benchmark a million live sessions: SESSIONS=n EXPIRING=n BEAT_SECONDS=n BEFORE="other builds" OUT=file (12 minutes each)
	$(RELEASE)
	$(PYTHON) bench/many.py $(TARGET)/release/usher $(call options,sessions=SESSIONS ends=EXPIRING seconds=BEAT_SECONDS before=BEFORE out=OUT)

bench-scale: $(KIT) release-tools ## Benchmark lists and usage figures of a large cluster: LICENSES=n SESSIONS=n DAYS=n ROUNDS=n KEEP=dir OUT=file (10 minutes)
	$(RELEASE)
	$(PYTHON) bench/scale.py $(TARGET)/release/usher $(call options,licenses=LICENSES sessions=SESSIONS days=DAYS rounds=ROUNDS keep=KEEP out=OUT)

bench-lists: $(KIT) release-tools ## Measure pages of lists with up to a million licenses: LICENSES="n n" BEFORE=path of another build
	$(RELEASE)
	$(PYTHON) bench/lists.py $(TARGET)/release/usher $(call options,sizes=LICENSES before=BEFORE)

bench-sizing: $(KIT) release-tools ## Measure what a license, session or activation takes, and fill a node with 400 MB: COUNT=n
	$(RELEASE)
	$(PYTHON) bench/sizing.py $(TARGET)/release/usher $(COUNT)
	cargo run --locked --quiet -p storage --example usage_size
	$(PYTHON) bench/memory_cap.py $(TARGET)/release/usher

bench-flood: $(KIT) $(if $(BINARY),,release-tools) ## Flood three nodes with one customer's keys: FLOOD_SECONDS=n BINARY=path OUT=file (25 minutes)
	$(if $(BINARY),,$(RELEASE))
	$(PYTHON) bench/flood.py $(or $(BINARY),$(TARGET)/release/usher) --seconds $(FLOOD_SECONDS) $(if $(OUT),--out $(OUT))

bench-heaviest: $(KIT) ## Repeat a customer's heaviest calls on a node with 400 MB and a disk of 1 GB; needs root: BINARY=path ONLY=name
	$(if $(BINARY),,$(RELEASE))
	cargo run --locked --quiet --release -p licensing --example ledger_speed holds
	@mkdir -p $(TARGET)/small-disk
	unshare --mount sh -c 'mount -t tmpfs -o size=1000m usher $(TARGET)/small-disk && TMPDIR=$(TARGET)/small-disk \
		$(PYTHON) bench/heaviest.py $(or $(BINARY),$(TARGET)/release/usher) $(if $(ONLY),--only $(ONLY))'

flood: build $(KIT) ## Check with short floods and small budgets that one customer cannot harm another
	$(PYTEST) bench/test_flood.py bench/test_heaviest.py

bench-pools: network-namespace $(KIT) $(if $(BINARY),,release-tools) ## Share 64 cores among 500 jobs while leaders are killed, and measure the queue: COUNT=jobs ROUNDS=n BINARY=path OUT=picture.svg
	$(if $(BINARY),,$(RELEASE))
	$(ISOLATED) $(PYTHON) -m tests.pools.jobs $(or $(BINARY),$(TARGET)/release/usher) $(call options,jobs=COUNT picture=OUT)
	$(ISOLATED) $(PYTHON) -m tests.pools.speed $(or $(BINARY),$(TARGET)/release/usher) $(call options,rounds=ROUNDS)
	$(ISOLATED) $(PYTHON) -m tests.pools.many_units $(or $(BINARY),$(TARGET)/release/usher) $(call options,rounds=ROUNDS)

bench-backup: $(KIT) release-tools ## Benchmark a backup and a restore of a million live sessions: LICENSES=n SESSIONS=n DAYS=n OUT=file
	$(RELEASE)
	$(PYTHON) bench/backups.py $(TARGET)/release/usher $(call options,licenses=LICENSES sessions=SESSIONS days=DAYS out=OUT)
