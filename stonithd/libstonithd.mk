# The library that dlm_stonith loads. It has a folder of its own, which the dynamic linker searches after libdir:
# Pacemaker's library of the same name, which sbd may need whole, can be installed too and then takes precedence.
fencelibdir = $(libdir)/quorate
# A link would not do for the second name: ldconfig knows a library by the name inside it.
# They are programs to Automake, because libtool does not make a shared library from archives.
fencelib_PROGRAMS = stonithd/libstonithd.so.26.0.0 stonithd/libstonithd.so.56
fencelib_link = $(CCLD) $(AM_CFLAGS) $(CFLAGS) $(AM_LDFLAGS) $(LDFLAGS) -shared -o $@ \
	-Wl,--as-needed,--no-undefined,--exclude-libs=ALL
stonithd_libstonithd_so_26_0_0_SOURCES = stonithd/client/libstonithd.c stonithd/client/libstonithd.h
stonithd_libstonithd_so_26_0_0_LDADD = $(libstonithclient)
stonithd_libstonithd_so_26_0_0_LINK = $(fencelib_link) -Wl,-soname=libstonithd.so.26
stonithd_libstonithd_so_56_SOURCES = $(stonithd_libstonithd_so_26_0_0_SOURCES)
stonithd_libstonithd_so_56_LDADD = $(libstonithclient)
stonithd_libstonithd_so_56_LINK = $(fencelib_link) -Wl,-soname=libstonithd.so.56

install-data-hook: install-fencelib-name
install-fencelib-name:
	cd $(DESTDIR)$(fencelibdir) && $(LN_S) -f libstonithd.so.26.0.0 libstonithd.so.26
uninstall-hook: uninstall-fencelib-name
uninstall-fencelib-name:
	rm -f $(DESTDIR)$(fencelibdir)/libstonithd.so.26
.PHONY: install-fencelib-name uninstall-fencelib-name

ldconfdir = $(sysconfdir)/ld.so.conf.d
nodist_ldconf_DATA = stonithd/zz-quorate.conf
CLEANFILES += $(nodist_ldconf_DATA)
stonithd/zz-quorate.conf: Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && printf '%s\n' \
	    "# Quorate's libstonithd for dlm_stonith comes last, so that it never hides Pacemaker's." \
	    '$(libdir)' '$(fencelibdir)' > $@
