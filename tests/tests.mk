# Tests that belong to no single folder
check_PROGRAMS += $(unit_tests)
TESTS += $(unit_tests)
tests/unit/%.o: AM_CPPFLAGS += $(CMOCKA_CFLAGS) $(XSLT_CFLAGS)
# A unit test takes longer to optimise than to run, unless it enumerates cases.
tests/unit/%.o: CFLAGS += $(if $(filter %_cases.o,$@),,-O0 -Wp,-U_FORTIFY_SOURCE)

TESTS += tests/lint/check-pure.sh tests/lint/check-style.sh tests/lint/check-memory.sh \
	tests/lint/check-citations.py tests/lint/check-layers.py tests/lint/check-calls.py tests/lint/check-lint.py \
	tests/lint/check-links.py tests/lint/check-manual.py tests/lint/check-dist.sh \
	tests/lint/check-headers.py tests/lint/check-protocol.py tests/lint/check-faults.py
TESTS += tests/faults/test_shown.py tests/faults/test_linter.py
TESTS += tests/conformance/simulated.py tests/conformance/enumerated.py tests/conformance/shared_faults.py
TESTS += tests/conformance/second_reader.py
TESTS += tests/unit/test_run_tests.py tests/unit/test_soak.py tests/unit/test_lab_root.py \
	tests/unit/test_make_targets.py tests/unit/test_hardening.sh tests/cores/test_bugs.py

# For clangd, which looks for it in a folder named build, and for tests/lint/check-lint.py
compile_commands.json: Makefile tests/compile_commands.py | $(BUILT_SOURCES)
	$(AM_V_GEN)$(PYTHON) $(srcdir)/tests/compile_commands.py >$@.$$$$.tmp && mv $@.$$$$.tmp $@
CLEANFILES += compile_commands.json

quickcheck: all
	@$(MAKE) $(AM_MAKEFLAGS) -s $(check_PROGRAMS)
	@PYTHON='$(PYTHON)' $(srcdir)/tests/quickcheck.sh $(TESTS)
.PHONY: quickcheck

# GCC takes from this folder the form that suits a source's flags, or else reads the header. Clang would fail.
precompiled = tests/common_headers.h.gch
with_precompiled = $(if $(findstring clang,$(CC)),,-include tests/common_headers.h -fpch-deps)
# With -MD it remembers the files that it has read, so that the objects still depend on them.
precompile_as = $(COMPILE) -MD -MF /dev/null -c $(srcdir)/tests/common_headers.h -o
precompile: $(BUILT_SOURCES)
	@rm -rf $(precompiled) && $(MKDIR_P) $(precompiled)
	$(AM_V_GEN)$(precompile_as) $(precompiled)/product
	$(AM_V_at)$(precompile_as) $(precompiled)/unit-tests -O0
.PHONY: precompile

# What ./check runs under the sanitizers: the test programs, which read the schemas, and corosync with its tools
for-sanitizers: $(BUILT_SOURCES) $(if $(with_precompiled),precompile)
	@$(MAKE) $(AM_MAKEFLAGS) CPPFLAGS='$(CPPFLAGS) $(with_precompiled)' $(check_PROGRAMS) $(schema_files) \
	    $(filter corosync/% tools/corosync%,$(sbin_PROGRAMS) $(nodist_bin_SCRIPTS))
.PHONY: for-sanitizers

coverage:
	@$(srcdir)/tests/coverage.sh coverage $(filter tests/unit/% tests/conformance/% tests/sim/%,$(TESTS))
.PHONY: coverage
