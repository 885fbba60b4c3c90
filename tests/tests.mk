# Tests that belong to no single folder
lint_tests = tests/lint/check-pure.sh tests/lint/check-style.sh tests/lint/check-memory.sh \
    tests/lint/check-citations.py tests/lint/check-layers.py tests/lint/check-calls.py tests/lint/check-lint.py \
    tests/lint/check-links.py
TESTS += $(lint_tests)
dist_check_SCRIPTS += $(lint_tests)
TESTS += tests/unit/test_run_tests.py tests/unit/test_soak.py
EXTRA_DIST += tests/run_tests.py tests/unit/test_run_tests.py .ci/expected-skips .eslintrc.json
EXTRA_DIST += tests/lint/check-pure.forbidden tests/lint/check-lint.exempt .clang-format .clang-tidy
LONG_TESTS += tests/lint/check-libxml2.sh tests/distcheck.sh
TESTS += tests/lint/check-dist.sh tests/unit/test_configure.sh
# the longest first, since two run at a time
LAB_TESTS += tests/lab/test_fault_matrix.py tests/lab/test_guide_sbd.py
LAB_TESTS += tests/twin/live/test_routines.py
LAB_TESTS += tests/lab/test_shell_commands.py tests/lab/test_with_debian.py tests/lab/test_remote.py \
    tests/lab/test_fencing.py tests/lab/test_first_cluster.py tests/lab/test_migration.py tests/lab/chaos.py \
    tests/lab/test_bundle.py tests/lab/test_guest.py tests/lab/test_systemd_services.py \
    tests/lab/test_sbd_sync.py tests/lab/test_repair.py
EXTRA_DIST += tests/lab/unpacked.py tests/lab/bmc.py tests/README.md
# On virtual machines; the longest first
MACHINE_TESTS = tests/machines/test_power_cuts.py tests/machines/test_gfs2.py tests/machines/test_drbd_nfs.py \
    tests/machines/test_levels.py tests/machines/test_iscsi.py tests/machines/test_ocfs2.py \
    tests/machines/test_ipvs.py
EXTRA_DIST += $(MACHINE_TESTS) tests/machines/pair.py tests/machines/records.py tests/machines/Writer \
    tests/machines/no_file_sync.c tests/lab/machine.py tests/lab/machine_image.py tests/lab/machine_shell.py
EXTRA_DIST += tests/lab/cgroups.py tests/lab/sbd.py tests/lab/matrix_cluster.py tests/lab/matrix_faults.py
EXTRA_DIST += tests/lab/stalled_disk.py
EXTRA_DIST += tests/lab/lab tests/lab/lab.py tests/lab/pains.py tests/lab/cluster.py tests/lab/demo.py \
	tests/lab/mixes.py tests/lab/tap.py tests/lab/power.py \
    tests/lab/agents/fence_lab tests/lab/agents/Ledger tests/lab/agents/Chaos tests/lab/agents/VirtualHost \
    tests/lab/agents/podman \
    $(LAB_TESTS)
LAB_TESTS += tests/lab/test_manual.py
LAB_TESTS += tests/lab/test_answers.py tests/lab/test_secrets.py
LAB_TESTS += tests/lab/test_log_lines.py tests/lab/test_remote_rack.py
EXTRA_DIST += tests/lab/rack.py
LAB_TESTS += tests/lab/test_refresh.py tests/lab/test_ipmi.py tests/lab/test_full_disks.py
LONG_LAB_TESTS += tests/lab/test_remote_certificates.py
EXTRA_DIST += tests/lab/test_remote_certificates.py tests/lab/certificates.py
LONG_TESTS += tests/lab/test_cross.py
LONG_LAB_TESTS += tests/lab/test_shell_commands13.py
EXTRA_DIST += tests/lab/test_shell_commands13.py
EXTRA_DIST += tests/unit/host_order.h
LONG_LAB_TESTS += tests/lab/test_postgres.py
EXTRA_DIST += tests/lab/test_postgres.py
LONG_LAB_TESTS += tests/lab/test_guide_qdevice.py
EXTRA_DIST += tests/lab/guide.py tests/lab/test_guide_qdevice.py
LONG_LAB_TESTS += tests/lab/test_watchdog.py
LONG_LAB_TESTS += tests/lab/test_first_release.py
EXTRA_DIST += tests/lab/test_watchdog.py
EXTRA_DIST += tests/lab/test_first_release.py tests/prepare.sh
LONG_LAB_TESTS += tests/lab/test_upgrade_changes.py
EXTRA_DIST += tests/lab/test_upgrade_changes.py tests/lab/changes.py
LONG_LAB_TESTS += tests/twin/live/test_differences.py
EXTRA_DIST += tests/interop/tools/register.py tests/twin/files/test_files.py tests/twin/files/cibs.py \
    tests/twin/files/commands.txt tests/twin/files/compare.py tests/twin/files/grammar.py \
    tests/twin/files/stacks.py tests/twin/files/verdict.py tests/twin/files/fencers.py \
    tests/twin/files/locations.py tests/twin/live/device_roles.py
EXTRA_DIST += tests/twin/live/test_differences.py tests/twin/live/Service tests/twin/live/admin.py \
    tests/twin/live/baseline.py tests/twin/live/compare.py tests/twin/live/orders.py \
    tests/twin/live/newcomer.py \
    tests/twin/live/routines.py tests/twin/live/side.py tests/twin/live/step.py tests/twin/live/twins.py \
    tests/twin/live/view.py tests/twin/live/wall_clock.c

# For clangd, which looks for it in a folder named build, and for tests/lint/check-lint.py
compile_commands.json: Makefile tests/compile_commands.py | $(BUILT_SOURCES)
	$(AM_V_GEN)$(PYTHON) $(srcdir)/tests/compile_commands.py >$@.$$$$.tmp && mv $@.$$$$.tmp $@
CLEANFILES += compile_commands.json

coverage:
	@$(srcdir)/tests/coverage.sh coverage $(filter tests/unit/% tests/conformance/% tests/sim/%,$(TESTS))
.PHONY: coverage
TESTS += tests/unit/test_make_targets.py
LONG_TESTS += tests/test_coverage.sh
