# quorate-web: the cluster in a browser
if HAVE_WEB
webexecdir = $(libexecdir)/quorate-web
webpagedir = $(datadir)/quorate/web

sbin_PROGRAMS += web/quorate-web
web_quorate_web_SOURCES = web/access.c web/certificate.c web/commands.c web/keeper.c web/logins.c web/main.c \
	web/metrics_token.c web/server.c web/streams.c web/web.h
web/%.o: AM_CPPFLAGS += -DWEB_LIBEXEC_DIR='"$(webexecdir)"' -DWEB_PAGE_DIR='"$(webpagedir)"'
web_quorate_web_LDADD = $(libcibclient) $(libaccounts) $(MICROHTTPD_LIBS) $(GNUTLS_LIBS) $(SYSTEMD_LIBS)

webexec_PROGRAMS = web/quorate-web-feed
web_quorate_web_feed_SOURCES = web/feed.c web/feed.h web/feed_rights.c web/feed_ring.c \
	web/feed_configuration.c web/feed_diagnosis.c web/feed_node.c \
	tools/monitor/crm_mon.h tools/monitor/crm_mon_diagnosis.c tools/monitor/crm_mon_print.c \
	tools/monitor/launcher.c tools/monitor/launcher.h
web_quorate_web_feed_LDADD = $(libplan) $(libjudgementjson) $(liblivefacts) $(libstatus) $(libservices)

webexec_SCRIPTS = web/quorate-web-history
CLEANFILES += $(webexec_SCRIPTS)
web/quorate-web-%: web/% Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && cp $< $@ && chmod u+w,+x $@ && $(call set_python,$@)

dist_webpage_DATA = web/page/index.html web/page/style.css web/page/icon.svg web/page/configuration.js \
	web/page/graph.js web/page/headline.js web/page/chart.js web/page/lanes.js \
	web/page/page.js web/page/dom.js web/page/cluster.js web/page/now.js web/page/detail.js web/page/do.js \
	web/page/history.js web/page/whatif.js web/page/answers.js web/page/redraw.js web/page/settings.js \
	web/page/time.js

nodist_man_MANS += doc/man/quorate-web.8
nodist_systemdsystemunit_DATA += web/quorate-web.service
nodist_sysusers_DATA += web/quorate-web.conf
CLEANFILES += doc/man/quorate-web.8 web/quorate-web.service web/quorate-web.conf
settings += web/pam.$(pam_style):$(sysconfdir)/pam.d/quorate-web web/default:$(configdir)/quorate-web

TESTS += tests/unit/web/test_web_page.py
if HAVE_CMOCKA
unit_tests += tests/unit/web/test_web_certificate
tests_unit_web_test_web_certificate_SOURCES = tests/unit/web/test_web_certificate.c web/certificate.c
tests_unit_web_test_web_certificate_LDADD = $(libpcmkcommon) $(GNUTLS_LIBS) $(CMOCKA_LIBS)
# Of all writers of files, only the web view may be left out of a build
unit_tests += tests/unit/test_full_disk
tests_unit_test_full_disk_SOURCES = tests/unit/test_full_disk.c web/certificate.c pengine/daemon/saved_inputs.c \
	tools/monitor/crm_mon_metrics.c
tests_unit_test_full_disk_CPPFLAGS = $(AM_CPPFLAGS) -DSAVED_INPUTS_DIR='"disk"'
tests_unit_test_full_disk_LDADD = $(libincidentrecord) $(libincidents) $(libmetrics) $(GNUTLS_LIBS) $(CMOCKA_LIBS)
endif
endif
EXTRA_DIST += web/history web/quorate-web.service.in web/quorate-web.conf.in
EXTRA_DIST += web/default web/pam.debian web/pam.redhat web/pam.suse
