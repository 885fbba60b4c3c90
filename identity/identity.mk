# Name, version and commit, for all programs
noinst_LIBRARIES += identity/libidentity.a
identity_libidentity_a_SOURCES = identity/identity.c identity/identity.h
libidentity = identity/libidentity.a
EXTRA_DIST += identity/print-commit.sh identity/exported-commit
print_commit = $(SHELL) $(srcdir)/identity/print-commit.sh $(srcdir)

# The known name that is nearest to a misspelt one
noinst_LIBRARIES += identity/libnearestname.a
PURE_LIBS += identity/libnearestname.a
identity_libnearestname_a_SOURCES = identity/nearest_name.c identity/nearest_name.h
libnearestname = identity/libnearestname.a

# Whether a program's output was written
noinst_LIBRARIES += identity/libwritten.a
identity_libwritten_a_SOURCES = identity/written.c identity/written.h
libwritten = identity/libwritten.a

# Every run of make looks at the commit; the file changes only when the commit has.
BUILT_SOURCES += identity/stamp.h
CLEANFILES += identity/stamp.h
identity/identity.o: identity/stamp.h
identity/stamp.h: look-at-commit
	@line="#define QUORATE_COMMIT \"$$($(print_commit))\""; \
	test "$$line" = "$$(cat $@ 2>/dev/null)" || { $(MKDIR_P) $(@D) && echo "$$line" >$@; }

dist-hook: dist-commit
dist-commit:
	rm -f $(distdir)/identity/exported-commit && $(print_commit) >$(distdir)/identity/exported-commit
.PHONY: look-at-commit dist-commit

TESTS += tests/unit/identity/test_version_texts.py
