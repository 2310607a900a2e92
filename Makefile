# The front door. `make` lists what there is; every target works from a clean clone, without a cluster.
.DEFAULT_GOAL := help
.PHONY: help setup build debug build-tests test test-core transcripts seeds test-all-seeds test-fixed-seeds test-solver test-fresh-seeds fuzz fuzz-if-changed fuzz-corpus package release lint lint-changed format bench build-benchmarks bench-teams demo e2e e2e-nodes check soak clean

SWIFT ?= swift
# The first of the simulation seeds that `make soak` runs: others every time, and printed.
SEED  ?= $(shell date +%s)000
# Every debug build gets these flags, because other flags rebuild everything. They save a quarter of the time;
# `make test DEBUG_FLAGS=` builds for a debugger. The index store stays, because SwiftPM finds tests in it.
DEBUG_FLAGS ?= -debug-info-format none -Xswiftc -index-ignore-system-modules
# Every optimised build in .build gets these, so that seeds, benchmarks and packages share it. Scripts/release/package.sh too.
RELEASE_FLAGS ?= -debug-info-format none
# The test modules that need neither a foreign module nor a C library.
CORE_TESTS := PrimitivesTests SchedulingModelTests PlacementSolverTests PlacementVerifierTests SchedulingCycleTests \
	CapacityPlannerTests ControlLoopTests ServingAdvisorTests PlanReportTests SimulationTests TraceReplayTests
# Suites that use `Sample`, in modules that take longer to optimise than these suites take to run.
SAMPLED_SUITES := AdviseRun|OpenbBaseline|SchedulerExtender|Incremental(Importer|Expansion)|ClusterDump|NUMA
# The other test modules that use it. These share the release build, so only `Simulation` is `@testable` for them.
SAMPLED_TESTS := CapacityRequestsTests SimulationTests
# These need `@testable` for the core. That changes how it is optimised, so they have a build of their own.
SOLVER_TESTS := PlacementSolverTests SchedulingCycleTests

help: ## list the targets
	@grep -hE '^[a-z0-9-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{ printf "  make %-18s %s\n", $$1, $$2 }'

setup: ## install the Debian packages that are missing (libsimdjson-dev, ...)
	@Scripts/setup.sh

build: setup ## build the berth executable, optimised: .build/release/berth
	BERTH_COMMIT=$$(git rev-parse --short=8 HEAD 2>/dev/null || echo unknown) $(SWIFT) build -c release $(RELEASE_FLAGS) --product berth

debug: setup ## build berth and fake-apiserver quickly, without optimisation: .build/debug
	$(SWIFT) build $(DEBUG_FLAGS) --product berth
	$(SWIFT) build $(DEBUG_FLAGS) --product fake-apiserver

build-tests test test-fixed-seeds: export BERTH_NO_BENCHMARKS = 1

build-tests: setup ## build the executables and the tests, and run nothing
	$(SWIFT) build $(DEBUG_FLAGS) --build-tests

test: setup ## build and pass the tests (ONLY=ControlLoopTests builds just these modules; FILTER=name selects tests)
	$(if $(ONLY)$(FILTER),,$(SWIFT) build $(DEBUG_FLAGS) --build-tests && Tests/FieldCases/run .build/debug/berth)
	$(if $(ONLY),BERTH_TARGETS='$(ONLY)') $(SWIFT) test $(DEBUG_FLAGS) $(if $(FILTER),--filter '$(FILTER)')

test-core: ## the tests of the pure modules, which build no foreign module
	@$(MAKE) --no-print-directory test ONLY='$(CORE_TESTS)'

transcripts seeds test-fresh-seeds: export BERTH_NO_OPENB = 1

transcripts: ## run the control loop's scenarios, with the smallest build (FILTER=text selects files by name)
	$(SWIFT) build $(DEBUG_FLAGS) --product berth-loop
	@cd Tests/ControlLoopTests/Scenarios && files=$$(ls *.txt | grep -iE -e '$(or $(notdir $(FILTER)),.)') || \
		{ echo 'no file in Tests/ControlLoopTests/Scenarios matches $(FILTER)' >&2; exit 64; }; \
		'$(CURDIR)/.build/debug/berth-loop' transcripts $$files

seeds: ## run two simulated clusters with the same build, or others: ARGS='--from 7 --seeds 1 --trace'
	$(SWIFT) build $(DEBUG_FLAGS) --product berth-loop
	.build/debug/berth-loop seeds --seeds 2 $(ARGS)

test-all-seeds: test-fixed-seeds test-solver test-fresh-seeds ## the next three targets

# Without --skip-build, `swift test` would optimise every module again, for `@testable`.
test-fixed-seeds: setup ## mostly optimised: all cases of the tests that `make test` samples, except the solver's
	BERTH_TARGETS='$(SAMPLED_TESTS)' $(SWIFT) build -c release $(RELEASE_FLAGS) --build-tests
	BERTH_ALL_SEEDS=1 BERTH_TARGETS='$(SAMPLED_TESTS)' $(SWIFT) test -c release $(RELEASE_FLAGS) --skip-build
	BERTH_ALL_SEEDS=1 $(SWIFT) test $(DEBUG_FLAGS) --filter '\.($(SAMPLED_SUITES))Tests/'

test-solver: ## optimised: all cases of the tests of the solver and the scheduling cycle
	BERTH_ALL_SEEDS=1 BERTH_TARGETS='$(SOLVER_TESTS)' \
		$(SWIFT) test -c release $(RELEASE_FLAGS) -Xswiftc -DBERTH_CHECKS --scratch-path .build-seeds

test-fresh-seeds: ## optimised: 1,000 simulations from SEED on; 300 of them are --crowded, and 100 have --everything
	$(SWIFT) build -c release $(RELEASE_FLAGS) --product berth-loop
	export BERTH_CHECKS=1; failed=0; \
		.build/release/berth-loop seeds --from $(SEED) --seeds 600 --require-all-kinds || failed=$$?; \
		.build/release/berth-loop seeds --from $(SEED) --seeds 300 --crowded || failed=$$?; \
		.build/release/berth-loop seeds --from $(SEED) --seeds 100 --everything && exit $$failed

fuzz: setup ## feed random bytes to everything that reads outside input
	Scripts/test/fuzz.sh

fuzz-if-changed: setup
	Scripts/test/fuzz_if_changed.sh

fuzz-corpus: setup
	Scripts/test/fuzz_if_changed.sh 0

package: setup ## make the archive, Debian package, chart and image for this machine's architecture: dist/
	@Scripts/release/package.sh

release: ## package, then push and sign the image and the chart: REGISTRY=host/path (more: Scripts/release/release.py --help)
	@Scripts/release/release.py $(if $(DIST),--packages '$(DIST)') $(if $(DOWNLOAD_URL),--download-url '$(DOWNLOAD_URL)') '$(REGISTRY)'

lint: ## formatting, module borders, forbidden constructs; ruff, mypy and shellcheck
	@Scripts/lint/lint.sh

lint-changed: ## the same, but its slow checks only for uncommitted changes
	@Scripts/lint/lint.sh --changed

format: ## format all Swift files in place
	$(SWIFT) format --in-place --parallel --recursive Sources Tests Package.swift Fuzz

bench: setup ## time the solver and the loop, optimised (ARGS='cycle gang' selects groups); Scripts/README.md has more
	$(SWIFT) run -c release $(RELEASE_FLAGS) BerthBenchmarks $(ARGS)

bench-teams: build ## replay the job lists in LISTS=folder with guarantees, beside a cluster for each team
	@Scripts/bench/bench_teams.py .build/release/berth $(LISTS) $(ARGS)

# Only shows that they still compile.
build-benchmarks: setup
	$(SWIFT) build $(DEBUG_FLAGS)

demo: setup ## watch Berth pack pods, buy spot nodes and replace one, on a simulated cluster (KEEP=1 leaves it up)
	@Scripts/demo/quietly.py 'Building Berth (many minutes the first time):' $(MAKE) --no-print-directory debug
	@Scripts/demo/demo.py .build/debug .build/demo.html $(if $(KEEP),--keep)

docs/page.png: debug ## take the README's picture of the page
	@Scripts/generate/page_picture.py .build/debug/berth $@

e2e: debug ## manifests against schemas; alert rules; the controller under their account; its page in a browser; the documented examples and the chart; a real control plane if there is one; Cluster API on the fake server; AWS against moto; the packages, installed in a bare root
	@e2e/install/manifests.sh
	@e2e/install/alerts.sh
	@e2e/control-plane/controller.sh .build/debug
	@e2e/manual/examples.sh .build/debug
	@e2e/control-plane/control-plane.sh .build/debug
	@timeout 240 e2e/control-plane/wishes.py .build/debug
	@timeout 900 e2e/install/chart.py .build/debug
	@e2e/fake/page.sh .build/debug
	@e2e/manual/train-on-spot.sh
	SWIFT=$(SWIFT) e2e/fake/cluster-api.sh .build/debug/fake-apiserver
	SWIFT=$(SWIFT) e2e/aws/aws.sh
	@e2e/install/release-access.sh
	@Scripts/release/package.sh
	@e2e/install/package.sh dist .build/debug/fake-apiserver

e2e-nodes: debug ## the chart on real kubelets with containerd, as root (PLAYS: see e2e/nodes/run.sh --help)
	@e2e/nodes/run.sh $(PLAYS)

check: ## all that a change must pass: lint, tests, generated files, fixed seeds, and the fuzzer's corpus
	$(MAKE) --no-print-directory lint
	$(MAKE) --no-print-directory test
	$(MAKE) --no-print-directory build-benchmarks
	Scripts/generate/generate_reference.py --check .build/debug/berth
	$(MAKE) --no-print-directory -j 2 --output-sync test-fixed-seeds fuzz-corpus

soak: setup ## look for new faults: fresh simulations, a fresh fuzz run, and all cases of the solver's tests
	FUZZ_SEED=$${FUZZ_SEED:-$$(date +%s)} $(MAKE) --no-print-directory -k -j 2 --output-sync test-fresh-seeds test-solver fuzz

clean: ## remove what the build made
	$(SWIFT) package clean
	rm -rf .build-seeds
