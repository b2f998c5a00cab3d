# Entry points of the repository. `make help` lists them.

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
export CGO_ENABLED := 0
# With one set of flags, the binary, the tests and the tools share compiled packages. No program keeps debug information.
export GOFLAGS := $(shell go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false
# RAPID_SEED fixes the inputs of the property tests; 0 draws new ones.
export RAPID_SEED ?= 1

# Version control stamps the binary where it works; a source archive builds as well.
vcs := $(shell git rev-parse HEAD >/dev/null 2>&1 && echo auto || echo false)
binary := bin/ais
# The targets that `make help` lists first.
everyday := build dev quick test lint generate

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
# STEPS are those of `make release-check`; `.ci/release-check --list` names them.
STEPS ?=
# SEED, DURATION, NODES, CLIENTS, NEMESES are those of `make thrash`.
SEED ?= 1
DURATION ?= 2h
NODES ?= 5
CLIENTS ?= 16
NEMESES ?= all
# BENCH is what `make bench` and `make figures` hand to `ais bench suite` and `ais bench cluster`.
BENCH ?=
# COMPARE is what `make compare` hands to `ais bench compare`.
COMPARE ?=
# ROWS selects benchmarks of `make bench-hdd`, such as 'download repair/ec', or of `make bench-full`, such as 'cluster coded-disk'.
# ROUNDS repeats each, and HDD and FULL have further flags.
ROWS ?= .
ROUNDS ?= 3
HDD ?=
FULL ?=
# SETS is the size of the larger cluster of `make bench-full`, and SHAPES what it holds.
SETS ?= 100000
SHAPES ?= small,large,parts,copies
# PLATFORMS are those that `make dist` builds for. Its VERSION, such as v1.2.3, comes from cli/VERSION by default.
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64

.PHONY: help
help: ## list the targets
	@show() { for name; do printf '  %-14s %s\n' "$$name" "$$(sed -n "s/^$$name:.*## //p" Makefile)"; done; }; \
		echo 'Everyday targets:'; show $(everyday); \
		echo; echo 'Other targets:'; show $(filter-out $(everyday),$(sort $(shell sed -n 's/^\.PHONY: //p' Makefile)))

.PHONY: build
build: ## build bin/ais, static
	go build -trimpath -buildvcs=$(vcs) -ldflags '-s -w' -o $(binary) ./cmd/ais

.PHONY: dist
dist: ## build archives, .deb and .rpm packages and checksums in dist/; PLATFORMS, VERSION
	rm -rf dist
	deploy/dist dist $(PLATFORMS)

.PHONY: dev
dev: build ## run ais on this machine and show how to use it; Ctrl-C stops it
	$(binary) dev

.PHONY: tools
tools: ## install the programs that any test runs (by apt, as root); it starts and enables no service
	@.ci/tools

.PHONY: quick
quick: ## run the unit tests of the packages that you changed, and of those that import them; SINCE
	@.ci/tools base
	@folders=$$(.ci/affected $(SINCE)); .ci/test --no-suites $$folders

.PHONY: test
test: ## run the unit tests, and each main path on real processes with aws and rclone
	@.ci/tools base
	@.ci/test --units --suites main

.PHONY: suite
suite: ## run SUITES of integration tests, such as 'disks clients'; without SUITES, list them
	@.ci/suite $(SUITES)

.PHONY: release-check
release-check: ## run all that a release must pass, at the full size; takes hours; STEPS
	@.ci/release-check $(STEPS)

.PHONY: race
race: ## run the unit tests, then a cluster under faults, with the race detector
	.ci/race all

.PHONY: race-short
race-short: ## run the unit tests of the data path with the race detector
	.ci/race short

.PHONY: timings
timings: tools ## check the limits on failover time, latency and memory; needs a quiet machine
	AIS_FULL=1 go test -p 1 -timeout 3h -run '^$$' -bench '^BenchmarkTiming' -benchtime 1x \
		$$(grep -rl --include='*_test.go' '^func BenchmarkTiming' . | xargs dirname | sort -u)

.PHONY: compat
compat: ## check the Go API, the interfaces and an upgrade against every release
	AIS_FULL=1 .ci/apidiff
	AIS_FULL=1 go test -timeout 2h -count=1 -v -run '^TestCompat' ./integration

.PHONY: generate
generate: ## regenerate the message encoders and the reference pages
	go generate ./...

.PHONY: console
console: ## rebuild the web console's committed files from its sources; needs Node.js
	.ci/console build

.PHONY: console-check
console-check: ## type-check and lint the web console, and check that its committed files are current
	.ci/console check

.PHONY: lint
lint: ## run vet on all files, and golangci-lint on those added after release 0.1.0
	.ci/lint

.PHONY: check
check: ## run vet, gofmt and the repository checks, and type-check the command for macOS and Windows
	go vet -tags simulation ./...
	@out=$$(gofmt -l . | sed '/node_modules/d'); [ -z "$$out" ] || { echo "not formatted:"; echo "$$out"; exit 1; }
	go test -count=1 ./internal/tidy

.PHONY: fuzz
fuzz: ## run every fuzz target for FUZZTIME (10m) each
	@.ci/fuzz $(FUZZTIME)

.PHONY: fuzz-short
fuzz-short: ## run every fuzz target for five seconds
	@.ci/fuzz 5s

.PHONY: crash
crash: ## crash the storage engine at more than 10,000 points and verify recovery; slow
	AIS_LONG=1 go test -timeout 2h -count=1 -v -run 'Crash|Decisive' ./volume/... ./mountpath ./target

.PHONY: sim
sim: ## simulate SEEDS (2,000) clusters under faults; a failing seed is replayed by 'ais sim --seed N'
	AIS_SIM_SEEDS=$(SEEDS) go test -timeout 12h -count=1 ./sim

.PHONY: drills
drills: ## simulate jobs under faults, 1,000 seeds per scenario; replay one with 'ais sim --scenario NAME --seed N'
	AIS_DRILL_SEEDS=1000 go test -timeout 1h -count=1 -run TestScenarios ./drill

.PHONY: scenarios
scenarios: ## run whole nodes in memory under faults, as CI does; SEED, COUNT, FAULTS, ORDER, ORDERS, TRACE
	@flags=$$(go run ./internal/testing/overlay bin/_overlay miniature,simulation); \
	AIS_FRESH=$$(.ci/fresh) AIS_SEED=$(if $(filter file,$(origin SEED)),,$(SEED)) AIS_COUNT=$(COUNT) AIS_FAULTS=$(FAULTS) \
	AIS_ORDER=$(ORDER) AIS_ORDERS=$(ORDERS) AIS_TRACE='$(TRACE)' \
		go test $$flags -ldflags=-checklinkname=0 -vet=off -count=1 -timeout 12h -v -run '^TestSimulat' ./thrash

.PHONY: enumerate
enumerate: ## check the rules for disk failures exhaustively, with FAULTS (1) more faults in each trace than at the full size
	AIS_FULL=1 AIS_FAULTS=$(or $(FAULTS),1) go test -count=1 -timeout 6h -v ./target/internal/holding

.PHONY: mutants
mutants: ## mutation test: disable each replication safeguard in turn and check that a test fails; SINCE, MUTANTS
	GOGC=400 AIS_MUTANTS=all AIS_MUTANTS_SINCE=$(SINCE) AIS_MUTANTS_MAX=$(MUTANTS) go test -vet=off -run '^TestMutants$$' -count=1 -timeout 2h -v ./internal/mutants

.PHONY: cluster
cluster: build ## test real clusters with kills, partitions, forged joins and rolling restarts
	AIS_FULL=1 go test -timeout 30m -count=1 -v -run '^TestCluster' ./integration

.PHONY: cluster-long
cluster-long: build ## run the cluster tests with 100 kills of the primary, 50 nodes and a one-minute pause
	AIS_LONG=1 go test -timeout 3h -count=1 -v -run '^TestCluster' ./integration

.PHONY: kubernetes
kubernetes: tools ## install, upgrade and drain the Helm chart under Kubernetes' own controllers; needs root, downloads 150 MB
	command -v kube-apiserver || [ -x bin/_tools/kubernetes/bin/kube-apiserver ] || \
		micromamba create -q -y -p "$(CURDIR)/bin/_tools/kubernetes" -c conda-forge kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16
	AIS_FULL=1 PATH="$$PATH:$(CURDIR)/bin/_tools/kubernetes/bin" go test -tags kubernetes -timeout 30m -count=1 -v -run '^TestKubernetes' ./integration

.PHONY: kill9
kill9: ## kill a real node under load repeatedly, also while slots move between its disks
	AIS_FULL=1 go test -timeout 15m -count=1 -v -run '^TestKill' ./integration

.PHONY: kill9-long
kill9-long: ## run the kill9 tests with 100 kills of each kind
	AIS_LONG=1 go test -timeout 2h -count=1 -v -run '^TestKill' ./integration

.PHONY: clients
clients: tools ## upload and download 1,000 files and one of 1 GiB with each real S3 client
	AIS_FULL=1 go test -timeout 30m -count=1 -v -run '^TestClient' ./integration

.PHONY: clients-long
clients-long: tools ## run the client tests with 10,000 files and one of 5 GiB
	AIS_LONG=1 go test -timeout 6h -count=1 -v -run '^TestClient' ./integration

.PHONY: failover
failover: tools ## run pyarrow, s5cmd, boto3 and rclone ten times each while another node is killed or stopped
	CI=1 AIS_LONG=1 go test -timeout 1h -count=1 -parallel 3 -v -run '^TestApplicationsOutliveANode$$' ./integration

.PHONY: thrash
thrash: build ## run a real cluster under load and faults for DURATION (2h); SEED, NODES, CLIENTS, NEMESES (fault kinds)
	$(binary) thrash --seed $(SEED) --duration $(DURATION) --nodes $(NODES) --clients $(CLIENTS) --nemeses '$(NEMESES)'

DISK_SIZE ?= 256MiB

.PHONY: thrash-space
thrash-space: build ## fill, empty, convert and repair small clusters on loop devices of DISK_SIZE (256MiB); needs root
	set -e; for shape in '1 3 copies=2' '3 2 copies=2' '2 2 ec=2+2' '1 6 ec=4+2' '3 2 ec=4+2'; do set -- $$shape; \
		$(binary) thrash --seed $(SEED) --disk-size $(DISK_SIZE) --nodes $$1 --mountpaths $$2 --policy $$3; done

.PHONY: thrash-sites
thrash-sites: build ## write at two sites for five minutes while nodes die and the link breaks; they must end equal; SEED
	$(binary) thrash --two-sites --seed $(SEED) --duration 5m --nodes 3 --clients 8 --think 50ms

.PHONY: thrash-ci
thrash-ci: build ## run the short thrash test of CI (under three minutes): kills, stops, partitions, joins
	$(binary) thrash --seed $(SEED) --duration 100s --devices 2 --nemeses kill,stop,partition,join

.PHONY: bench
bench: build ## measure a node on this machine's disk: throughput, latency, server CPU
	.ci/bench $(BENCH)

.PHONY: compare
compare: build ## measure ais beside MinIO, Garage and SeaweedFS (about 35 minutes); writes bin/compare.md and bin/compare.svg
	@.ci/peers
	go build -o bin/_tools/peers/bin/bare ./cli/internal/compare/bare
	.ci/isolated $(binary) bench compare --minio-host 192.0.2.1 --chart bin/compare.svg $(COMPARE) | tee bin/compare.md

.PHONY: figures
figures: build ## measure a cluster on this machine: a join, a leave, a loss, a restart, with 100,000 objects (some minutes)
	$(binary) bench cluster $(BENCH)

.PHONY: bench-block
bench-block: tools ## measure a block device beside tgt (as root, with Debian's tgt), on three nodes, and across a failover
	go test -v -timeout 1h -run '^$$' -bench '^BenchmarkISCSI' -benchtime 1x ./integration

.PHONY: bench-sites
bench-sites: tools ## measure the replication lag between two sites at half the PUT rate (two minutes)
	go test -v -timeout 1h -run '^$$' -bench '^BenchmarkReplicationLag' -benchtime 1x ./integration

.PHONY: bench-cache
bench-cache: tools ## measure warm reads of a cached bucket beside an ordinary one, and cold reads beside MinIO itself, also at 1 Gbit/s
	go test -v -timeout 1h -run '^$$' -bench '^BenchmarkCache' -benchtime 6x ./integration

.PHONY: bench-far
bench-far: tools ## measure replication, archiving and cached writes beside rclone, over 1 Gbit/s and 50 ms (two minutes)
	AIS_FULL=1 go test -v -timeout 1h -run '^$$' -bench '^BenchmarkFar' -benchtime 3x ./integration

.PHONY: bench-batch
bench-batch: tools ## measure batches and members of shards against single GETs (two minutes, 3 GB of disk)
	go test -timeout 1h -run '^$$' -bench '^BenchmarkBatch' -benchtime 1x ./integration

.PHONY: bench-vault
bench-vault: tools ## measure SSE-KMS with Vault against SSE-S3 (one minute)
	go test -v -run '^$$' -bench '^BenchmarkVault' -benchtime 1x ./integration

.PHONY: bench-brokers
bench-brokers: tools ## measure how fast events drain to Kafka, NATS and AMQP, and PUTs while the broker is dead (six minutes)
	go test -v -timeout 30m -run '^$$' -bench '^BenchmarkBroker' -benchtime 1x ./integration

.PHONY: bench-snapshots
bench-snapshots: ## measure taking and reading snapshots of buckets, and listings beside them (seven minutes)
	go test -timeout 1h -run '^$$' -bench '^BenchmarkSnapshots' -benchtime 1x ./integration

.PHONY: bench-vacuum
bench-vacuum: tools ## measure disk use under sustained overwrites of a device and of objects
	go test -v -timeout 1h -run '^$$' -bench '^BenchmarkSustainedOverwrites' -benchtime 1x ./integration

.PHONY: bench-hdd
bench-hdd: $(if $(AIS_BIN),,build) ## measure repairs and requests on simulated hard disks, beside MinIO; needs root; ROWS, ROUNDS, AIS_BIN
	@AIS_BIN='$(abspath $(or $(AIS_BIN),$(binary)))' go test -vet=off -timeout 0 -run '^$$' -benchtime 1x \
		-bench '$(subst $() ,|,$(addprefix HDD/,$(ROWS)))' ./integration/internal/harddisk -rounds $(ROUNDS) $(HDD) | \
		sed -uE '/^(goos|goarch|pkg|cpu): | ns\/op$$/d'

.PHONY: bench-full
bench-full: $(if $(AIS_BIN),,build) ## check that nodes with the metadata of full disks cost no more than with a tenth; ROWS, SETS, SHAPES, ROUNDS, AIS_BIN
	@AIS_BIN='$(abspath $(or $(AIS_BIN),$(binary)))' go test -vet=off -timeout 0 -run '^$$' -benchtime 1x \
		-bench '$(subst $() ,|,$(addprefix Full/,$(ROWS)))' ./integration/internal/fullsize \
		-rounds $(ROUNDS) -sets $(SETS) -shapes '$(SHAPES)' $(FULL) | sed -uE '/^(goos|goarch|pkg|cpu): | ns\/op$$/d'
	$(if $(filter . primary,$(ROWS)),@for round in $$(seq $(ROUNDS)); do go test -vet=off -run '^$$' -bench PrimaryAtSize -benchtime 30x ./consensus || exit; done)

.PHONY: clean
clean: ## remove build and benchmark output; keep the data of `make dev`
	rm -rf bin dist bench-data.*
