sbin_PROGRAMS += crm_resource
crm_resource_SOURCES = tools/resource/crm_resource.c tools/resource/crm_resource.h tools/resource/crm_resource_agents.c \
	tools/resource/crm_resource_ban.c tools/resource/crm_resource_config.c tools/resource/crm_resource_print.c \
	tools/resource/crm_resource_cts.c tools/resource/crm_resource_options.c tools/resource/crm_resource_holders.c \
	tools/resource/crm_resource_digests.c \
	tools/resource/crm_resource_excerpt.c tools/resource/crm_resource_runtime.c \
	tools/resource/crm_resource_restart.c tools/resource/crm_resource_wait.c \
	tools/resource/restart_wait.c tools/resource/restart_wait.h \
	tools/resource/crm_resource_why.c tools/resource/controller_rsc.c tools/resource/controller_rsc.h \
	tools/resource/unit_lines.c tools/resource/unit_lines.h tools/cib/pairs.c tools/cib/pairs.h
crm_resource_LDADD = $(libexecution) $(liblivefacts) $(libstatus) $(liboptionlist) $(libfencedoptions) $(liblrmdclient) \
	$(libattrdclient) $(libincidentrecord) $(libincidents)
