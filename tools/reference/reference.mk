# The reference: its man pages at every build, and the tables in doc/reference with `make reference`
noinst_PROGRAMS += tools/option-reference
tools_option_reference_SOURCES = tools/reference/option_reference.c tools/reference/environment.c \
	tools/reference/environment.h
tools_option_reference_LDADD = $(libfencedoptions) $(liboptionlist)

reference_scripts = tools/reference/reference.py tools/reference/man_page.py tools/reference/schema_elements.py
EXTRA_DIST += $(reference_scripts)
reference_sources = tools/option-reference$(EXEEXT) xml/schemas.stamp $(reference_scripts)
run_reference = $(PYTHON) -B $(srcdir)/tools/reference/reference.py --options tools/option-reference$(EXEEXT) \
	--schemas xml --pages $(srcdir)/doc/reference

reference_mans = doc/man/pacemaker-acls.7 doc/man/pacemaker-alerts.7 doc/man/pacemaker-bundles.7 \
	doc/man/pacemaker-cluster-options.7 doc/man/pacemaker-configuration.7 doc/man/pacemaker-constraints.7 \
	doc/man/pacemaker-environment.7 doc/man/pacemaker-fence-parameters.7 doc/man/pacemaker-fencing-levels.7 \
	doc/man/pacemaker-meta-attributes.7 doc/man/pacemaker-nodes.7 doc/man/pacemaker-operations.7 \
	doc/man/pacemaker-resources.7 doc/man/pacemaker-rules.7 doc/man/pacemaker-tickets.7 \
	doc/man/pacemaker-limits.7
if !CROSS_COMPILING
nodist_man_MANS += $(reference_mans)
endif
CLEANFILES += $(reference_mans)
$(reference_mans): doc/man/pacemaker-%.7: doc/reference/%.md $(reference_sources)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(run_reference) --man $* >$@.new && mv $@.new $@

reference: $(reference_sources)
	$(run_reference)
.PHONY: reference

TESTS += tests/lint/check-option-names.py tests/unit/tools/test_reference.py \
	tests/unit/pengine/test_reference_examples.py
