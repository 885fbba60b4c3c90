# The library that dlm_stonith loads. It has a folder of its own, which the dynamic linker searches after libdir:
# Pacemaker's library of the same name, which sbd may need whole, can be installed too and then takes precedence.
fencelibdir = $(libdir)/quorate
fencelib_LTLIBRARIES = stonithd/libstonithd.la stonithd/client/libstonithd.so.la
stonithd_libstonithd_la_SOURCES = stonithd/client/libstonithd.c stonithd/client/libstonithd.h
stonithd_libstonithd_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
# The client library is linked whole, and has the objects of libpcmkpure once for each of its parts.
fencelib_flags = $(AM_LDFLAGS) -no-undefined -Wl,--as-needed \
	-Wl,--allow-multiple-definition -Wl,--gc-sections -export-symbols-regex '^stonith_api_(kick|time)$$'
stonithd_libstonithd_la_LDFLAGS = $(fencelib_flags) -version-info 26:0:0
stonithd_libstonithd_la_LIBADD = stonithd/libstonithclient.la
# The same as libstonithd.so.56. A link would not do: ldconfig knows a library by the name inside it.
# It is built in another folder, because libtool deletes the files of one whose name begins alike.
stonithd_client_libstonithd_so_la_SOURCES = $(stonithd_libstonithd_la_SOURCES)
stonithd_client_libstonithd_so_la_CFLAGS = $(stonithd_libstonithd_la_CFLAGS)
stonithd_client_libstonithd_so_la_LDFLAGS = $(fencelib_flags) -avoid-version -shrext .56
stonithd_client_libstonithd_so_la_LIBADD = $(stonithd_libstonithd_la_LIBADD)

ldconfdir = $(sysconfdir)/ld.so.conf.d
nodist_ldconf_DATA = stonithd/zz-quorate.conf
CLEANFILES += $(nodist_ldconf_DATA)
stonithd/zz-quorate.conf: Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && printf '%s\n' \
	    "# Quorate's libstonithd for dlm_stonith comes last, so that it never hides Pacemaker's." \
	    '$(libdir)' '$(fencelibdir)' > $@

LAB_TESTS += tests/lab/test_dlm.py
