# make run    install what is missing, build, simulate scenarios/peak.json, and quantize a small model
# make test   the same set-up, then the tests of every module; their whole log is .build/test.log
# make test-slow   the long statistical and fidelity studies: test functions whose names begin with `slowTier`
# make test-release   the sweeps over many seeds, keys or policies, whose names begin with `releaseTier`
# make test ONLY=PlatformTests   some of the tests (ONLY=A,B), and only what they need is built
# make test ONLY=PlatformTests FILTER=LiveTests   of these, the suites or tests whose names match
# make test-debug ONLY=PlatformTests FILTER=MonthLengthTests   the same in an incremental debug build: about 12 CPU s
#             plus the tests' own time after an edit inside a function of PlatformCore
# make install   the executable, its manual page, completions and scenarios under PREFIX (/usr/local)
# make deb    a Debian package in .build
# make wheel  the Python package with the executable inside, in .build/python
# make image  a container image as a file for `docker load` and `podman load`, in .build
# make dist   these three and an archive of `make install`, in .build/dist; TAG=v1.2.3 checks the version
# make example   reports/example, after a change of the model or of scenarios/peak.json
# make reference   docs/reference, after a change of a command, a scenario key or a metric
# make pictures   docs/images; needs Chromium
# make lint   swift-format, PlatformCore's layer check, ruff, mypy and shellcheck, as CI runs them
# make release-check   test-release, the packages, the other ways to build and the Slurm recipe, which CI leaves out
#
# PARALLEL=0  build without the deprecated flag; the default on toolchains that were not tested with it
# VERIFY=1    let the compiler check its own output and look for data races, as CI does
# WERROR=1    treat warnings as errors
# TYPE_CHECK_MS=N   warn of expressions that take over N milliseconds to type-check
# JOBS=N      compiler jobs at once; by default two more than processors, as far as the available memory allows
# A change of PARALLEL, VERIFY, WERROR or TYPE_CHECK_MS compiles everything again, so set them in the environment.

SWIFT ?= swift
# The toolchains on which the parallel build below was tested, newest first.
TESTED_TOOLCHAINS = 6.3.1

SYSTEM := $(shell uname -s)
ifneq ($(SYSTEM),Linux)
$(info simrun builds only on Linux, not on $(SYSTEM). This untested command runs make in the official Swift)
$(info container, and leaves you in a shell there with simrun on the PATH:)
$(info )
$(info docker run --rm -it -v "$$PWD:/simrun" -w /simrun swift:$(firstword $(TESTED_TOOLCHAINS)) \
  sh -c 'apt-get update && apt-get install -y make && $(strip make $(MAKECMDGOALS)); \
  PATH=/simrun/.build/release:$$PATH exec bash')
$(info )
$(error this system is not Linux)
endif

# SwiftPM starts a module only when those below it are fully optimised, which leaves most processors idle. With these
# flags it emits each module's interface in seconds, and then compiles all modules side by side.
#   --use-integrated-swift-driver   SwiftPM schedules each compiler job itself. The flag is deprecated, and a later
#                                   toolchain may drop it, so only tested toolchains use it by default.
#   -disable-cmo                    An interface does not depend on optimised code, so it is a job of its own.
#                                   @inlinable still works.
#   -driver-filelist-threshold      Commands name no temporary files, which would make every new build plan compile again.
PARALLEL_FLAGS = --use-integrated-swift-driver -Xswiftc -disable-cmo -Xswiftc -driver-filelist-threshold=100000
TOOLCHAIN := $(shell $(SWIFT) --version 2> /dev/null | sed -n 's/.*(swift-\(.*\)-RELEASE).*/\1/p')
IS_TESTED = $(filter $(TOOLCHAIN),$(TESTED_TOOLCHAINS))
PARALLEL ?= $(if $(IS_TESTED),1,0)

# These hidden flags each save the compiler a few per cent of its time, so only tested toolchains get them.
#   -sil-disable-pass      The optimiser removes redundant loads again later, and this early pass is slow on large structs.
#   -disable-llvm-verify   The verifier looks for faults of the compiler, which CI finds for everybody.
#   send-non-sendable      This pass only looks for data races in the sources, which CI also does for everybody.
#   -enable-single-module-llvm-emission   LLVM takes a module in one piece, with one thread. With more than four
#                          processors, the build would then wait for PlatformCore.
VERIFY ?= 0
FASTER_FLAGS = -Xswiftc -Xllvm -Xswiftc -sil-disable-pass=mandatory-redundant-load-elimination \
  $(if $(filter 1 2 3 4,$(shell nproc)),-Xswiftc -Xfrontend -Xswiftc -enable-single-module-llvm-emission) \
  $(if $(filter 0,$(VERIFY)),$(UNCHECKED_FLAGS))
UNCHECKED_FLAGS = -Xswiftc -Xfrontend -Xswiftc -disable-llvm-verify \
  -Xswiftc -Xllvm -Xswiftc -sil-disable-pass=send-non-sendable

# A newer compiler may warn where ours does not, so warnings are errors only on request.
WERROR ?= 0
WARNING_FLAGS = $(if $(filter 1,$(WERROR)),-Xswiftc -warnings-as-errors) \
  $(if $(TYPE_CHECK_MS),-Xswiftc -Xfrontend -Xswiftc -warn-long-expression-type-checking=$(TYPE_CHECK_MS))
$(foreach name,PARALLEL VERIFY WERROR,$(if $(filter 0 1,$($(name))),,$(error $(name) is 0 or 1, not '$($(name))')))

# Debug information takes a quarter of the compiler's time. For a debugger or a profiler: make build DEBUG_INFO=dwarf
DEBUG_INFO ?= none
JOBS ?= $(shell scripts/build/build-jobs)
# One build serves the executable, the tests and the packages: -enable-testing changes neither results nor speed.
BUILD_FLAGS = $(strip -c release -debug-info-format $(DEBUG_INFO) -Xswiftc -enable-testing \
  $(if $(filter 1,$(PARALLEL)),$(PARALLEL_FLAGS)) $(if $(IS_TESTED),$(FASTER_FLAGS)) $(WARNING_FLAGS))
# The compiler needs about a tenth less time with mimalloc. Without that library the build is the same, only slower.
ALLOCATOR = $(filter /%,$(shell { cc -print-file-name=libmimalloc.so || clang -print-file-name=libmimalloc.so; } 2> /dev/null))
BUILD = $(if $(ALLOCATOR),LD_PRELOAD=$(abspath $(ALLOCATOR)) MIMALLOC_LARGE_OS_PAGES=1) \
  $(SWIFT) build $(BUILD_FLAGS) --jobs $(JOBS)
TEST = scripts/check/run-tests $(SWIFT) test $(BUILD_FLAGS) --skip-build
# $(call TEST_MATCHING,REGEX) selects from all tiers.
TEST_MATCHING = SIMRUN_LONG_TESTS=1 $(TEST) --filter '$(1)'
export SWIFT_BACKTRACE = enable=no
# The source that is shipped with a package has no tests, and SwiftPM refuses targets without files.
ifeq ($(wildcard Tests),)
export SIMRUN_ONLY = simrun
endif

PREFIX ?= /usr/local
QUANT_EXAMPLE = .build/release/simrun quant eval scenarios/quant/cnn.onnx --data scenarios/quant/digits.csv \
  --features p0:p63 --label label --scale 1/16 --rows test --calibration-rows calib --bits 8,4:8 --int4 --weights per-channel

.PHONY: run build test test-slow test-release test-build lint format bench clean dependencies static install deb wheel image example
.PHONY: dist test-tools test-debug reference pictures release-check

run: build
	.build/release/simrun scenarios/peak.json
	@echo
	@echo "The report is reports/peak/report.html, with the CSV files beside it."
	@echo "One region of ten:       .build/release/simrun scenarios/peak.json --set scale.fraction=0.1"
	@echo "Compare cache policies:  .build/release/simrun compare scenarios/national.json"
	@echo
	@echo "Quantization of scenarios/quant/cnn.onnx, with its page in reports/quant/report.html:"
	@$(QUANT_EXAMPLE) > reports/quant-eval.csv
	@$(QUANT_EXAMPLE) --format summary --out reports/quant --quiet | sed '/^$$/,$$d'

build: dependencies
	$(BUILD) --product simrun

test test-slow test-release test-build: export SIMRUN_ONLY = $(ONLY)

# The product of all tests needs everything but the benchmarks. SimrunTests imports the executable's module, which the
# parallel build emits only when it is asked for that target.
test-build: test-tools
	$(if $(findstring SimrunTests,$(or $(ONLY),SimrunTests)),$(BUILD) --target simrun)
	$(BUILD) --product simrunPackageTests

test: test-build
	@$(if $(FILTER),$(call TEST_MATCHING,$(FILTER)),$(TEST))

# A debug build compiles only the files that an edit affects. Its own folder keeps it apart from the optimised build.
test-debug: BUILD_FLAGS = $(strip -c debug --scratch-path .build/test-debug -debug-info-format $(DEBUG_INFO) \
  $(WARNING_FLAGS))
test-debug: export SIMRUN_UNOPTIMISED = 1
test-debug: test

test-slow: test-build
	@$(call TEST_MATCHING,slowTier)

test-release: test-build
	@$(call TEST_MATCHING,releaseTier)

release-check: test-release static
	scripts/check/release-check

lint:
	$(SWIFT) format lint --strict --recursive --parallel Package.swift Sources Tests Benchmarks
	scripts/check/check-layers
	scripts/check/lint-scripts

format:
	$(SWIFT) format format --in-place --recursive --parallel Package.swift Sources Tests Benchmarks

bench: dependencies
	$(BUILD) --product simbench
	.build/release/simbench engine

static: build
	SWIFT=$(SWIFT) scripts/build/link-static

install: static
	scripts/build/install-files .build/static/simrun $(DESTDIR)$(PREFIX)

deb: static
	scripts/build/package-deb

wheel: static
	SIMRUN=$(CURDIR)/.build/static/simrun pip wheel --quiet --no-deps --wheel-dir .build/python ./python
	@ls .build/python/simrun-*.whl

image: static
	scripts/build/package-image

dist: deb wheel image
	scripts/build/package-dist $(TAG)

example: build
	scripts/generate/remake-example

# SIMRUN=PATH uses that executable instead of building one.
reference: $(if $(SIMRUN),,build)
	scripts/generate/make-reference $(SIMRUN)

pictures: $(if $(SIMRUN),,build)
	scripts/generate/make-pictures $(SIMRUN)

dependencies:
	@scripts/install-dependencies

# The tests call these three compressors.
test-tools: dependencies
	@{ command -v zstd && command -v bzip2 && command -v xz; } > /dev/null || scripts/install-dependencies zstd bzip2 xz-utils

clean:
	rm -rf .build
