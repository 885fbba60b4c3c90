# quorate-check and quorate-roll
dist_sbin_SCRIPTS += tools/admin/quorate-check tools/admin/quorate-roll
install-exec-hook: install-admin-python
install-admin-python: install-dist_sbinSCRIPTS
	$(call set_python,$(DESTDIR)$(sbindir)/quorate-check $(DESTDIR)$(sbindir)/quorate-roll)
.PHONY: install-admin-python
dist_man_MANS += doc/man/quorate-check.8 doc/man/quorate-roll.8
adminmoduledir = $(pcmkdaemondir)/quorate_admin
dist_adminmodule_DATA = tools/admin/quorate_admin/__init__.py tools/admin/quorate_admin/agents.py \
	tools/admin/quorate_admin/check.py tools/admin/quorate_admin/cib.py tools/admin/quorate_admin/conf.py \
	tools/admin/quorate_admin/drill.py tools/admin/quorate_admin/facts.py tools/admin/quorate_admin/findings.py \
	tools/admin/quorate_admin/remote.py tools/admin/quorate_admin/roll.py tools/admin/quorate_admin/system.py \
	tools/admin/quorate_admin/sandbox.py tools/admin/quorate_admin/view.py
dist_adminmodule_DATA += tools/admin/quorate_admin/proof.py tools/admin/quorate_admin/roll_guard.py \
	tools/admin/quorate_admin/roll_host.py tools/admin/quorate_admin/roll_job.py \
	tools/admin/quorate_admin/roll_lock.py tools/admin/quorate_admin/roll_state.py \
	tools/admin/quorate_admin/roll_monitor.py tools/admin/quorate_admin/roll_probe.py \
	tools/admin/quorate_admin/roll_engine.py tools/admin/quorate_admin/roll_replicas.py \
	tools/admin/quorate_admin/roll_steps.py tools/admin/quorate_admin/roll_takeover.py \
	tools/admin/quorate_admin/roll_standby.py tools/admin/quorate_admin/roll_trial.py \
	tools/admin/quorate_admin/records.py
TESTS += tests/unit/tools/test_roll_parts.py tests/unit/tools/test_roll_rules.py
dist_adminmodule_DATA += tools/admin/quorate_admin/cluster.py tools/admin/quorate_admin/collect.py \
	tools/admin/quorate_admin/environment.py tools/admin/quorate_admin/local.py \
	tools/admin/quorate_admin/mistakes.py tools/admin/quorate_admin/ports.py \
	tools/admin/quorate_admin/programs.py tools/admin/quorate_admin/verify.py
dist_adminmodule_DATA += tools/admin/quorate_admin/failovers.py tools/admin/quorate_admin/release.py \
	tools/admin/quorate_admin/output.py tools/admin/quorate_admin/sbd.py
TESTS += tests/unit/tools/test_check_input.py
