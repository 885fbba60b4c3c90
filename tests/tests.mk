# Tests that belong to no single folder
check_PROGRAMS += $(unit_tests)
TESTS += $(unit_tests)
tests/unit/%.o: AM_CPPFLAGS += $(CMOCKA_CFLAGS) $(XSLT_CFLAGS)
# A unit test takes longer to optimise than to run, unless it enumerates cases.
tests/unit/%.o: CFLAGS += $(if $(filter %_cases.o,$@),,-O0 -Wp,-U_FORTIFY_SOURCE)

TESTS += tests/lint/check-pure.sh tests/lint/check-style.sh tests/lint/check-memory.sh \
	tests/lint/check-citations.py tests/lint/check-layers.py tests/lint/check-calls.py tests/lint/check-lint.py \
	tests/lint/check-links.py tests/lint/check-differences.py tests/lint/check-manual.py tests/lint/check-dist.sh
TESTS += tests/conformance/simulated.py
TESTS += tests/unit/test_run_tests.py tests/unit/test_soak.py tests/unit/test_configure.sh \
	tests/unit/test_make_targets.py tests/unit/test_hardening.sh tests/cores/test_bugs.py
# For ./check --ports
PORT_TESTS = tests/test_toolchains.sh tests/lab/test_cross.py tests/test_coverage.sh tests/lint/check-libxml2.sh \
	tests/distcheck.sh tests/lab/test_fresh_clone.py

LAB_TESTS += tests/lab/test_fault_matrix.py tests/lab/test_guide_sbd.py \
	tests/twin/live/test_routines.py tests/lab/test_with_debian.py tests/lab/test_remote.py \
	tests/lab/test_fencing.py tests/lab/test_migration.py tests/lab/chaos.py \
	tests/lab/test_bundle.py tests/lab/test_guest.py tests/lab/test_systemd_services.py \
	tests/lab/test_sbd_sync.py tests/lab/test_linked_build.py tests/lab/test_answers.py \
	tests/lab/test_secrets.py tests/lab/test_log_lines.py tests/lab/test_remote_rack.py \
	tests/lab/test_refresh.py tests/lab/test_ipmi.py tests/lab/test_full_disks.py tests/lab/test_pause_matrix.py
LONG_LAB_TESTS += tests/lab/test_systemd_habits.py tests/lab/test_systemd_servers.py tests/lab/test_operations.py
LONG_LAB_TESTS += tests/lab/test_waiting.py tests/lab/test_systemd_pauses.py tests/lab/test_hung_daemons.py
LONG_LAB_TESTS += tests/lab/test_lasting_faults.py tests/lab/test_daemon_habits.py tests/lab/test_node_entries.py
LONG_LAB_TESTS += tests/lab/test_shared_faults.py tests/lab/test_starting_fencer.py
LONG_LAB_TESTS += tests/lab/test_remote_certificates.py tests/lab/test_shell_commands13.py \
	tests/lab/test_postgres.py tests/lab/test_guide_qdevice.py tests/lab/test_watchdog.py \
	tests/lab/test_watchdog_record.py tests/lab/test_second_fencings.py tests/lab/test_false_successes.py \
	tests/lab/test_first_release.py tests/lab/test_upgrade_changes.py tests/twin/live/test_differences.py \
	tests/lab/test_manual.py tests/lab/test_guide_pcs.py
LONG_LAB_TESTS += tests/lab/test_guide_tasks.py tests/lab/test_guide_libvirt.py tests/lab/test_first_cluster.py
LONG_LAB_TESTS += tests/twin/forms/test_on_files.py tests/twin/forms/test_live_forms.py \
	tests/twin/forms/test_node_states.py tests/twin/live/test_healthy.py tests/twin/live/test_log_kinds.py \
	tests/twin/live/test_restless.py
LONG_LAB_TESTS += tests/lab/test_slow_fencing.py tests/lab/test_shell_commands.py tests/lab/test_guide_pcs_remote.py
LONG_LAB_TESTS += tests/lab/test_guide_weekly.py
# On virtual machines; the longest first
MACHINE_TESTS = tests/machines/test_power_cuts.py tests/machines/test_gfs2.py tests/machines/test_drbd_nfs.py \
	tests/machines/test_levels.py tests/machines/test_iscsi.py tests/machines/test_ocfs2.py \
	tests/machines/test_ipvs.py tests/machines/test_system_disk.py tests/machines/test_guide_watchdog.py

# For clangd, which looks for it in a folder named build, and for tests/lint/check-lint.py
compile_commands.json: Makefile tests/compile_commands.py | $(BUILT_SOURCES)
	$(AM_V_GEN)$(PYTHON) $(srcdir)/tests/compile_commands.py >$@.$$$$.tmp && mv $@.$$$$.tmp $@
CLEANFILES += compile_commands.json

quickcheck: all
	@$(MAKE) $(AM_MAKEFLAGS) -s $(check_PROGRAMS)
	@PYTHON='$(PYTHON)' $(srcdir)/tests/quickcheck.sh $(TESTS)
.PHONY: quickcheck

coverage:
	@$(srcdir)/tests/coverage.sh coverage $(filter tests/unit/% tests/conformance/% tests/sim/%,$(TESTS))
.PHONY: coverage
