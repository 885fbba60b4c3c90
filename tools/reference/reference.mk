# The reference of options: man pages at every build, and doc/reference with `make reference`
noinst_PROGRAMS += tools/option-reference
tools_option_reference_SOURCES = tools/reference/option_reference.c tools/reference/environment.c \
	tools/reference/environment.h
tools_option_reference_LDADD = $(libfencedoptions) $(liboptionlist)

reference_mans = doc/man/pacemaker-cluster-options.7 doc/man/pacemaker-meta-attributes.7 \
	doc/man/pacemaker-operations.7 doc/man/pacemaker-fence-parameters.7 doc/man/pacemaker-environment.7
if !CROSS_COMPILING
nodist_man_MANS += $(reference_mans)
endif
CLEANFILES += $(reference_mans)
$(reference_mans): doc/man/pacemaker-%.7: tools/option-reference$(EXEEXT)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && tools/option-reference$(EXEEXT) man $* >$@.new && mv $@.new $@

reference: tools/option-reference$(EXEEXT)
	for page in $(reference_mans:doc/man/pacemaker-%.7=%); do \
	    tools/option-reference$(EXEEXT) markdown $$page >$(srcdir)/doc/reference/$$page.md || exit 1; \
	done
.PHONY: reference

TESTS += tests/lint/check-option-names.py
