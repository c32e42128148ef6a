# A façade: every target is one or two commands that can be typed by hand.
PRESET ?= dev
JOBS ?= $(shell nproc)
HOST_ARCH = $(shell dpkg --print-architecture)
ARCH = $(HOST_ARCH)
BUILD = build/$(PRESET)
COMPILE = tests/unity/build $(PRESET) $(JOBS)
FOLDER =
SUDO = $(shell [ "$$(id -u)" = 0 ] || echo sudo)

PACKAGES = clang-22 g++-12 ninja-build pkg-config ccache mold \
	libboost1.81-dev libboost-system1.81-dev libprotobuf-dev protobuf-compiler librocksdb-dev libzstd-dev zlib1g-dev \
	libre2-dev libexpected-dev libssl-dev libcurl4-openssl-dev libarchive-dev libyaml-cpp-dev libcli11-dev libseccomp-dev libcap-dev \
	libspdlog-dev libmimalloc-dev libjemalloc-dev libabsl-dev libldns-dev libnghttp2-dev libmsgpuck-dev tzdata libgtest-dev libgmock-dev librapidcheck-dev libbenchmark-dev \
	file dpkg-dev containernetworking-plugins iproute2 iptables nftables vde-switch vde-wirefilter curl python3 node-typescript
TEST_PACKAGES = chromium-headless-shell python3-grpcio python3-msgpack procps haproxy valgrind
COMPILER_amd64 = g++-x86-64-linux-gnu
COMPILER_arm64 = g++-aarch64-linux-gnu
CROSS_COMPILER = $(or $(COMPILER_$(ARCH)),$(error ARCH is "$(ARCH)"; write amd64 or arm64))
PORTABLE_PACKAGES = rpm unicode-data $(if $(filter $(HOST_ARCH),$(ARCH)),,$(CROSS_COMPILER) qemu-user)
MINGW_PACKAGE = g++-mingw-w64-x86-64-posix
CROSS_PACKAGES = autoconf automake libtool unicode-data
CLANG_PACKAGES = libclang-rt-22-dev
LINT_PACKAGES = clang-format-22 clang-tidy-22 libclang-22-dev llvm-22-dev eslint mypy pyflakes3
ENGINE_PACKAGES = docker.io podman runc crun conmon netavark aardvark-dns golang-github-containers-common \
	default-jdk-headless qemu-system-x86 qemu-utils busybox-static

# Only what is missing; make ends with an error where that cannot be installed.
define install
	@present=$$(dpkg-query -W -f ' $${Package}=$${db:Status-Status}' $(1) 2>/dev/null); missing=""; \
	for p in $(1); do case "$$present" in *" $$p=installed"*) ;; *) missing="$$missing $$p";; esac; done; \
	if [ -n "$$missing" ]; then $(SUDO) apt-get update -qq && \
	DEBIAN_FRONTEND=noninteractive $(SUDO) apt-get install -y --no-install-recommends $$missing; fi
endef

# require NAME, VERSION, COMMAND: Debian 12 has no package of that version, so it must be installed already.
define require
	@found=$$($(3) 2>/dev/null | grep -m 1 -oE '[0-9]+(\.[0-9]+)+'); printf '%s\n' $(2) "$$found" | sort -CV || \
	{ echo "Drover needs $(1) $(2) or later, but \`$(3)\` gives $${found:-nothing}. Install it, and put it first in the PATH." >&2; exit 2; }
endef

.PHONY: help
help: ## this list
	@grep -hE '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:.*## / — /' | sort

.PHONY: deps
deps: ## check the versions of GCC, CMake and Node.js, and install the missing packages (Debian 12)
	$(call require,GCC,16,g++ -dumpfullversion)
	$(call require,CMake,4.4,cmake --version)
	$(call require,Node.js,26,node --version)
	$(call install,$(PACKAGES))

.PHONY: deps-clang
deps-clang: deps ## also install clang's runtime libraries, for fuzz
	$(call install,$(CLANG_PACKAGES))

.PHONY: deps-engines
deps-engines: deps ## also install Docker, Podman, Java and QEMU: tests that need them are skipped elsewhere
	$(call install,$(ENGINE_PACKAGES))

.PHONY: build
build: deps ## build the programs and the tests (PRESET=dev)
	$(COMPILE)

.PHONY: demo
demo: ## build, start an agent, run two jobs, simulate a scenario
	@echo "The first build takes 8 to 12 minutes on two cores. The demo itself takes half a minute."
	@$(MAKE) --no-print-directory deps
	$(COMPILE) drover sim
	bash agent/demo/run $(BUILD)/bin

.PHONY: deps-test
deps-test: deps
	$(call install,$(TEST_PACKAGES))

.PHONY: test
test: deps-test ## build and run every test with few seeds, or those of one folder (FOLDER=engine/raft)
	tests/run $(PRESET) $(JOBS) $(FOLDER)

.PHONY: test-long
test-long: deps-test ## run the long forms of the tests: more seeds, inputs and faults
	$(if $(FOLDER),$(error FOLDER is "$(FOLDER)", but only `make test` takes a folder; leave it out))
	$(COMPILE) all benchmarks
	ctest --preset $(PRESET) -j $(JOBS) -C long -L long

.PHONY: portable
portable: deps
	$(call install,$(PORTABLE_PACKAGES))
	agent/package/portable/build $(ARCH) $(JOBS)

.PHONY: package
package: portable ## make a Debian package, an RPM and a tarball that need only glibc 2.34 (ARCH=amd64 or arm64)
	agent/package/pack $(ARCH)

.PHONY: test-package
test-package: package ## install those packages in bare roots of Debian 12 and 13, and use them there
	$(call install,debootstrap)
	$(SUDO) tests/package/bare_roots build

.PHONY: test-machine
test-machine: package ## follow the manual in guests with systemd, with real reboots; the move needs nomad in the PATH
	$(call install,debootstrap e2fsprogs qemu-system-x86 qemu-utils)
	$(MAKE) engine RELEASE=$(PREVIOUS)
	$(SUDO) env PATH="$$PATH" tests/machine/run build/drover_*_amd64.deb $(MACHINE)

.PHONY: test-arm64
test-arm64: build ## build for arm64, and compare its simulator and its server with this machine's under QEMU
	$(MAKE) package ARCH=arm64
	$(SUDO) tests/systems/same_hashes $(BUILD)/bin arm64
	$(SUDO) tests/systems/same_hashes $(BUILD)/bin arm64 c10k
	$(SUDO) tests/systems/mixed_cluster $(BUILD)/bin arm64

.PHONY: windows
windows: deps ## make a zip file with drover.exe and sim.exe
	$(call install,$(MINGW_PACKAGE) $(CROSS_PACKAGES))
	agent/package/cross/build windows $(JOBS)
	agent/package/cross/pack_windows

.PHONY: test-windows
test-windows: build windows ## use those programs under Wine, as a node, a server and a service
	$(call install,wine wine64 $(TEST_PACKAGES))
	cmake --build build/windows -j $(JOBS) --target task os_test
	$(SUDO) tests/systems/windows_node $(BUILD)/bin
	$(SUDO) tests/systems/windows_service $(BUILD)/bin
	$(SUDO) tests/systems/mixed_cluster $(BUILD)/bin windows
	$(SUDO) tests/systems/same_hashes $(BUILD)/bin windows
	$(SUDO) tests/systems/same_hashes $(BUILD)/bin windows c10k

.PHONY: lint-windows
lint-windows: build ## compile the engine and the simulator for Windows, and lint the sources for Windows
	$(call install,$(MINGW_PACKAGE) $(LINT_PACKAGES))
	tests/systems/compile_for_windows $(BUILD) $(JOBS)

.PHONY: macos
macos: deps ## make a tarball with drover and sim for Apple silicon; needs zig 0.15 (ZIG=path)
	$(call install,$(CROSS_PACKAGES))
	agent/package/cross/build macos $(JOBS)
	agent/package/cross/pack_macos

PREFIX ?= /usr/local
.PHONY: install
install: portable ## build for release and install below PREFIX (/usr/local)
	$(SUDO) cmake --install build/linux-$(ARCH) --prefix $(PREFIX)
	$(SUDO) mv build/linux-$(ARCH)/install_manifest.txt $(PREFIX)/share/drover/installed

.PHONY: lint
lint: build ## format, lint and type-check the files that are new since 0.2.0
	$(call install,$(LINT_PACKAGES))
	tests/tidy/lint_scripts $(BUILD)
	tests/tidy/lint $(BUILD) $(JOBS)

.PHONY: sanitize
sanitize: deps ## engine, io, drivers, sim and real agents with address and undefined-behaviour sanitizers
	tests/sanitizers/run asan-ubsan $(JOBS)

.PHONY: tsan
tsan: deps ## io and real agents with the thread sanitizer
	tests/sanitizers/run tsan $(JOBS)

.PHONY: determinism
determinism: deps ## the same seed, the same hash: two compilers, two levels of optimisation, earlier releases
	bash sim/determinism $(JOBS)

.PHONY: fuzz
fuzz: deps-clang ## every fuzz target for SECONDS=60 each
	tests/unity/build fuzz $(JOBS) fuzzers
	bash fuzz/run build/fuzz/bin $${SECONDS_EACH:-60}

.PHONY: engine
engine: deps ## the engine (a shared library) and the program of a recorded release (RELEASE=0.5.0)
	bash engine/host/build_release "$(RELEASE)" $(BUILD) $(JOBS)

.PHONY: bench
bench: deps ## every benchmark, with the release preset
	tests/unity/build release $(JOBS) benchmarks
	bash tests/bench build/release/bin

NOMAD ?= nomad
PREVIOUS ?= $(shell basename -a tests/releases/*.*.* | sort -V | tail -n 1)
.PHONY: versus
versus: portable ## measure Nomad, the previous release and this build in turn (NOMAD=path; VERSUS="--help" lists more options)
	$(call install,wrk valgrind)
	$(MAKE) engine RELEASE=$(PREVIOUS)
	$(SUDO) tests/versus/versus $(VERSUS) nomad="$$(command -v $(NOMAD) || echo $(NOMAD))" \
	  $(PREVIOUS)=$(BUILD)/engines/$(PREVIOUS)/drover drover=build/linux-$(ARCH)/bin/drover

.PHONY: screenshots
screenshots: build ## take the manual's screenshots of the web UI from a real cluster
	$(call install,$(TEST_PACKAGES))
	tests/ui/run $(BUILD)/bin/drover screenshots.ts docs/images

.PHONY: soak
soak: build deps-engines ## ten minutes of faults against real processes, kills of a node's agent, every awkward value, and many more seeds of the swarm
	DROVER_SOAK_SECONDS=$${DROVER_SOAK_SECONDS:-600} DROVER_SOAK_KILLS=$${DROVER_SOAK_KILLS:-200} \
	  DROVER_SOAK_STOPS=$${DROVER_SOAK_STOPS:-50} \
	  $(BUILD)/bin/agent_cluster_test --gtest_filter='Soak.*'
	DROVER_AWKWARD_SHARE=1 $(BUILD)/bin/agent_awkward_test
	$(SUDO) tests/drivers/shared/container/kill_soak $(BUILD)/bin/drover
	$(BUILD)/bin/sim run scenarios/swarm.yaml --seeds 1..5000
	$(BUILD)/bin/sim run scenarios/swarm-of-everything.yaml scenarios/swarms/swarm-of-disks.yaml scenarios/swarms/swarm-of-clocks.yaml --seeds 1..5000
	for file in scenarios/crash-points/crash-points-of-*.yaml; do $(BUILD)/bin/sim crash-points $$file || exit; done
	DROVER_CRASH_IMAGES=2500 $(BUILD)/bin/crash_images_test

.PHONY: explore
explore: build ## try every action and fault in each wait, then pairs: CASES for each (5000), or all with CASES=0
	for file in scenarios/waits/waits-of-*.yaml; do $(BUILD)/bin/sim explore $$file $(if $(CASES),--max $(CASES)) || exit; done

.PHONY: real
real: build ## run every scenario that real agents can carry out, in network namespaces
	$(SUDO) tests/sim/tools/real/scenarios_test $(BUILD)/bin --all

.PHONY: compare
compare: build deps-engines ## perform the same operations on the program NOMAD=path and on Drover, and list what differs
	$(SUDO) tests/e2e/nomad/compare $(BUILD)/bin $(or $(NOMAD),$(error name Nomad's program, as in make compare NOMAD=/usr/bin/nomad))
	$(SUDO) tests/e2e/connect/compare_mesh $(BUILD)/bin $(NOMAD)
	$(MAKE) compare-downtime

.PHONY: compare-downtime
compare-downtime: deps ## only compare how long jobs are short under NOMAD=path and Drover (DOWNTIME="--help" lists options)
	$(COMPILE) drover
	$(SUDO) tests/e2e/nomad/downtime/compare $(BUILD)/bin "$$(command -v $(NOMAD) || echo $(NOMAD))" $(DOWNTIME)

.PHONY: mutants
mutants: build ## plant known faults one after another, and time how soon a scenario finds each
	tests/mutants/run build/mutants $(JOBS)

.PHONY: drawn-mutants
drawn-mutants: build ## draw 200 changes of the engine by SEED=N, and count how many the swarms find
	tests/mutants/draw --jobs $(JOBS) --seed $(or $(SEED),1)

.PHONY: clean
clean: ## remove build/
	rm -rf build
