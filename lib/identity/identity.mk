# Name, version and commit, for all programs
noinst_LIBRARIES += lib/identity/libidentity.a
lib_identity_libidentity_a_SOURCES = lib/identity/identity.c lib/identity/identity.h
libidentity = lib/identity/libidentity.a
EXTRA_DIST += lib/identity/print-commit.sh lib/identity/exported-commit
print_commit = $(SHELL) $(srcdir)/lib/identity/print-commit.sh $(srcdir)

# The known name that is nearest to a misspelt one
noinst_LIBRARIES += lib/identity/libnearestname.a
PURE_LIBS += lib/identity/libnearestname.a
lib_identity_libnearestname_a_SOURCES = lib/identity/nearest_name.c lib/identity/nearest_name.h
libnearestname = lib/identity/libnearestname.a

# Whether a program's output was written
noinst_LIBRARIES += lib/identity/libwritten.a
lib_identity_libwritten_a_SOURCES = lib/identity/written.c lib/identity/written.h
libwritten = lib/identity/libwritten.a

# Every run of make looks at the commit; the file changes only when the commit has.
BUILT_SOURCES += lib/identity/stamp.h
CLEANFILES += lib/identity/stamp.h
lib/identity/identity.o: lib/identity/stamp.h
lib/identity/stamp.h: look-at-commit
	@line="#define QUORATE_COMMIT \"$$($(print_commit))\""; \
	test "$$line" = "$$(cat $@ 2>/dev/null)" || { $(MKDIR_P) $(@D) && echo "$$line" >$@; }

dist-hook: dist-commit
dist-commit:
	rm -f $(distdir)/lib/identity/exported-commit && $(print_commit) >$(distdir)/lib/identity/exported-commit
.PHONY: look-at-commit dist-commit

TESTS += tests/unit/libraries/test_version_texts.py
