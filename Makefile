# Entry points of the repository. `make help` lists them.

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
# The recipes compile as the scripts in .ci do, so that all share their compiled packages.
from_flags = $(shell . .ci/flags.sh && echo "$$$1")
export CGO_ENABLED := $(call from_flags,CGO_ENABLED)
export GOFLAGS := $(call from_flags,GOFLAGS)
export RAPID_SEED := $(call from_flags,RAPID_SEED)

# Version control stamps the binary where it works; a source archive builds as well.
vcs := $(shell git rev-parse HEAD >/dev/null 2>&1 && echo auto || echo false)
binary := bin/ais

# KIND selects what a target does. `make bench KIND=hdd` runs the variable bench.hdd, which is below its target.
KIND ?=
kinds = $(sort $(patsubst $@.%,%,$(filter $@.%,$(.VARIABLES))))
# The argument is the default kind.
recipe = $(or $($@.$(or $(KIND),$1)),$(error KIND must be one of: $(kinds)))

# SERVER is what `make server` hands to `ais server`.
SERVER ?= ./data
# BINDIR is where `make install` puts the binary. By default that is where `go install` would.
BINDIR ?=
# FUZZTIME is how long each fuzz target runs under `make fuzz`.
FUZZTIME ?= 10m
# SEEDS is how many simulated clusters `make sim` runs, or a range such as 5001-9000.
SEEDS ?= 2000
# SINCE is a commit. `make quick` and `make mutants` then cover what has changed after it.
SINCE ?=
# MUTANTS is the most mutants that `make mutants` runs with SINCE.
MUTANTS ?=
# SUITES are those of `make suite`, from .ci/suites.
SUITES ?=
# TESTS begins the names that `make integration` runs, after "Test". With LONG=1 they have their largest size.
TESTS ?=
LONG ?=
# STEPS are those of `make release-check`; `.ci/release-check --list` names them.
STEPS ?=
# SEED, DURATION, NODES, CLIENTS, NEMESES are those of `make thrash`. DISK_SIZE is that of its kind space.
SEED ?= 1
DURATION ?= 2h
NODES ?= 5
CLIENTS ?= 16
NEMESES ?= all
DISK_SIZE ?= 256MiB
# JOURNAL is the directory of `make search`. With PART, such as 2/4, it plays only the second of every four seeds.
export JOURNAL ?= bin/search
PART ?=
# BENCH is what `make bench` hands to `ais bench suite`, or with the kind cluster to `ais bench cluster`.
BENCH ?=
# COMPARE is what `make compare` hands to `ais bench compare`.
COMPARE ?=
# ROWS selects benchmarks of the kind hdd, such as 'download repair/ec', or of the kind full, such as 'cluster coded-disk'.
# ROUNDS repeats each, HDD and FULL have further flags, and AIS_BIN names another program to measure.
ROWS ?= .
ROUNDS ?= 3
HDD ?=
FULL ?=
# SETS is the size of the larger cluster of the kind full, and SHAPES what it holds.
SETS ?= 100000
SHAPES ?= small,large,parts,copies
# PLATFORMS are those that `make dist` builds for. Its VERSION, such as v1.2.3, comes from cli/VERSION by default.
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "%-14s %s\n", $$1, $$2 }' Makefile

.PHONY: build
build: ## build bin/ais, static
	GOGC=$${GOGC:-400} go build -buildvcs=$(vcs) -ldflags '-s -w' -o $(binary) ./cmd/ais

.PHONY: server
server: build ## run one server on ./data and port 9000; Ctrl-C stops it; SERVER
	$(binary) server $(SERVER)

.PHONY: install
install: build ## put the static binary where `go install` would, or into BINDIR
	@deploy/install $(binary) '$(BINDIR)'

.PHONY: dev
dev: build ## run three nodes on this machine and show how to use them; Ctrl-C stops them
	$(binary) dev

.PHONY: quick
quick: ## run the unit tests of the packages that you changed, and of those that import them; SINCE
	@.ci/tools base
	@folders=$$(.ci/affected $(SINCE)); .ci/test --no-suites $$folders

.PHONY: test
test: ## run the unit tests, and each main path on real processes with aws and rclone
	@.ci/tools base
	@.ci/test --units --suites main

.PHONY: lint
lint: ## run vet on all files, and golangci-lint on those added after release 0.1.0
	.ci/lint

.PHONY: check
check: ## run vet, gofmt and the repository checks, and type-check the command for macOS and Windows
	go vet -tags simulation ./...
	@out=$$(gofmt -l . | sed '/node_modules/d'); [ -z "$$out" ] || { echo "not formatted:"; echo "$$out"; exit 1; }
	go test -count=1 ./test/tidy

.PHONY: generate
generate: ## regenerate the message encoders and the reference pages
	go generate ./...

.PHONY: console
console: ## rebuild the web console's committed files, or check them; needs Node.js; KIND: build, check
	$(call recipe,build)

console.build = .ci/console build
console.check = .ci/console check

.PHONY: tools
tools: ## install the programs that any test runs (by apt, as root); it starts and enables no service
	@.ci/tools

.PHONY: suite
suite: ## run SUITES of integration tests, such as 'disks clients'; without SUITES, list them
	@.ci/suite $(SUITES)

.PHONY: integration
integration: ## run integration TESTS at the full size, such as Cluster, Kill, Client or Compat; LONG
	$(if $(TESTS),,$(error TESTS must begin the names of some tests, as Cluster does for TestClusterLife))
	@.ci/tools
	$(if $(LONG),AIS_LONG,AIS_FULL)=1 go test -timeout 6h -count=1 -v -run '^Test$(TESTS)' ./test/integration

.PHONY: scenarios
scenarios: ## run whole nodes in memory under faults, as CI does, or search from SEED on; COUNT, FAULTS, ORDER, ORDERS, TRACE
	@AIS_SEED=$(given_seed) AIS_COUNT=$(COUNT) AIS_FAULTS=$(FAULTS) \
	AIS_ORDER=$(ORDER) AIS_ORDERS=$(ORDERS) AIS_TRACE='$(TRACE)' \
		$(simulate) -count=1 -timeout 12h -v -run '^TestSimulat' ./cli/thrash

simulate = go test $$(go run ./test/overlay bin/_overlay miniature,simulation) -ldflags=-checklinkname=0 -vet=off
given_seed = $(if $(filter file,$(origin SEED)),,$(SEED))

.PHONY: search
search: ## play fresh scenarios until Ctrl-C, and continue where the last search in JOURNAL ended; PART, SEED, COUNT
	@$(simulate) -c -o bin/_search.test ./cli/thrash
	@cd cli/thrash && AIS_SEARCH="$${JOURNAL:?names no directory}" AIS_PART='$(PART)' AIS_SEED=$(given_seed) AIS_COUNT=$(COUNT) \
		exec ../../bin/_search.test -test.run '^TestSimulatedSearch$$' -test.timeout 0

.PHONY: sim
sim: ## check a model that repeats exactly; KIND: control (SEEDS), jobs, replication (FAULTS), store
	$(call recipe,control)

# 'ais sim --seed N' replays a failure.
sim.control = AIS_SIM_SEEDS=$(SEEDS) go test -timeout 12h -count=1 ./cli/controlsim
# 'ais sim --scenario NAME --seed N' replays a failure.
sim.jobs = AIS_DRILL_SEEDS=1000 go test -timeout 1h -count=1 -run TestScenarios ./cli/jobsim
# Each trace gets FAULTS (1) more faults than at the full size.
sim.replication = AIS_FULL=1 AIS_FAULTS=$(or $(FAULTS),1) go test -count=1 -timeout 6h -v ./target/internal/claims
# More than 10,000 crash points.
sim.store = AIS_LONG=1 go test -timeout 2h -count=1 -v -run 'Crash|Decisive' ./mountpath/volume/... ./mountpath ./target

.PHONY: mutants
mutants: ## mutation test: disable each replication safeguard in turn and check that a test fails; SINCE, MUTANTS
	GOGC=400 AIS_MUTANTS=all AIS_MUTANTS_SINCE=$(SINCE) AIS_MUTANTS_MAX=$(MUTANTS) go test -vet=off -run '^TestMutants$$' -count=1 -timeout 2h -v ./test/mutants

.PHONY: thrash
thrash: build ## run a real cluster under load and faults; KIND: long (DURATION, NEMESES), short, space, sites; SEED
	$(call recipe,long)

thrash = $(binary) thrash --seed $(SEED)
thrash.long = $(thrash) --duration $(DURATION) --nodes $(NODES) --clients $(CLIENTS) --nemeses '$(NEMESES)'
thrash.short = $(thrash) --duration 100s --devices 2 --nemeses kill,stop,partition,join
# Small clusters on loop devices; needs root.
thrash.space = for shape in '1 3 copies=2' '3 2 copies=2' '2 2 ec=2+2' '1 6 ec=4+2' '3 2 ec=4+2'; do set -- $$shape; \
	$(thrash) --disk-size $(DISK_SIZE) --nodes $$1 --mountpaths $$2 --policy $$3; done
thrash.sites = $(thrash) --two-sites --duration 5m --nodes 3 --clients 8 --think 50ms

.PHONY: race
race: ## run the unit tests and a cluster with the race detector; KIND: all, units, cluster, short
	.ci/race $(or $(KIND),all)

.PHONY: fuzz
fuzz: ## run every fuzz target for FUZZTIME (10m) each
	@.ci/fuzz $(FUZZTIME)

.PHONY: release-check
release-check: ## run all that a release must pass, at the full size; takes hours; STEPS, SEED
	@.ci/release-check $(STEPS)

.PHONY: bench
bench: $(if $(AIS_BIN),,build) ## measure a node on this machine, or another KIND, such as cluster, block, hdd, full or timings
	$(call recipe,node)

# The arguments are a pattern of names, -benchtime, and variables for the environment.
measure = .ci/tools && $3 go test -v -timeout 1h -run '^$$' -bench '^Benchmark$1' -benchtime $2 ./test/integration
# The arguments are the benchmark whose ROWS run, its folder in test/integration/internal, and its flags.
measure_rows = AIS_BIN='$(abspath $(or $(AIS_BIN),$(binary)))' go test -vet=off -timeout 0 -run '^$$' -benchtime 1x \
	-bench '$(subst $() ,|,$(addprefix $1/,$(ROWS)))' ./test/integration/internal/$2 -rounds $(ROUNDS) $3 | \
	sed -uE '/^(goos|goarch|pkg|cpu): | ns\/op$$/d'

bench.node = .ci/bench $(BENCH)
# A join, a leave, a loss and a restart, with 100,000 objects.
bench.cluster = $(binary) bench cluster $(BENCH)
bench.batch = $(call measure,Batch,1x)
bench.block = $(call measure,ISCSI,1x)
bench.brokers = $(call measure,Broker,1x)
bench.cache = $(call measure,Cache,6x)
bench.du = $(call measure,FolderSizes,1x)
bench.compression = .ci/peers && go test -v -timeout 1h -run '^$$' -bench Compression -benchtime 1x ./cli/bench/compare
bench.far = $(call measure,Far,3x,AIS_FULL=1)
bench.sites = $(call measure,ReplicationLag,1x)
bench.snapshots = $(call measure,Snapshots,1x)
bench.stream = $(call measure,Stream,3x,AIS_FULL=1)
bench.vacuum = $(call measure,SustainedOverwrites,1x)
bench.vault = $(call measure,Vault,1x)
bench.hdd = @$(call measure_rows,HDD,harddisk,$(HDD))
define bench.full
@$(call measure_rows,Full,fullsize,-sets $(SETS) -shapes '$(SHAPES)' $(FULL))
$(if $(filter . primary,$(ROWS)),@for round in $$(seq $(ROUNDS)); do go test -vet=off -run '^$$' -bench PrimaryAtSize -benchtime 30x ./cmap/consensus || exit; done)
$(if $(filter . index,$(ROWS)),@go test -vet=off -timeout 0 -run '^$$' -bench IndexAtSize -benchtime 1x ./mountpath/volume)
endef
# The limits on failover time, latency and memory; needs a quiet machine.
bench.timings = .ci/tools && AIS_FULL=1 go test -p 1 -timeout 3h -run '^$$' -bench '^BenchmarkTiming' -benchtime 1x \
	$$(grep -rl --include='*_test.go' '^func BenchmarkTiming' . | xargs dirname | sort -u)

.PHONY: compare
compare: build ## measure ais beside MinIO, Garage and SeaweedFS (about 100 minutes); writes bin/compare.md and .svg
	@.ci/peers
	go build -o bin/_tools/peers/bin/bare ./cli/bench/compare/bare
	.ci/isolated $(binary) bench compare --minio-host 192.0.2.1 --chart bin/compare.svg $(COMPARE) | tee bin/compare.md

.PHONY: dist
dist: ## build archives, .deb and .rpm packages and checksums in dist/; PLATFORMS, VERSION
	rm -rf dist
	deploy/dist dist $(PLATFORMS)

.PHONY: clean
clean: ## remove build and benchmark output; keep the data of `make server` and `make dev`
	rm -rf bin dist bench-data.*
