/* The style of HTML pages. Names of classes are the reference's, which style sheets of users select; those
 * come after this one and need no more weight than it has. Each state has a colour and a sign. Signs are
 * written as CSS escapes, since the document is written in ASCII. */
#ifndef PCMK_OUTPUT_STYLE_H
#define PCMK_OUTPUT_STYLE_H

#define SIGN_OK "\\2713\\a0"
#define SIGN_FAILED "\\2717\\a0"
#define SIGN_PAUSED "\\2016\\a0"
#define SIGN_STOPPED "\\25a0\\a0"
#define SIGN_WARNING "\\26a0\\a0"

static const char output_style[] =
    ":root { color-scheme: light dark; --text: #1c2422; --back: #f4f5f3; --card: #fff; --line: #dfe3e0;\n"
    "  --ok: #23805c; --bad: #c02f2b; --calm: #2467b5; --warn: #a05a00; --off: #68736f }\n"
    "@media (prefers-color-scheme: dark) {\n"
    "  :root { --text: #e3e9e6; --back: #121716; --card: #1a201f; --line: #2c3533;\n"
    "    --ok: #58bf94; --bad: #f2827c; --calm: #74b0f2; --warn: #e3a94f; --off: #8d9995 } }\n"
    "body { max-width: 70rem; margin: 0 auto; padding: .5rem 1rem 2rem; color: var(--text);\n"
    "  background: var(--back); font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: anywhere }\n"
    "h2 { margin: 1.2rem 0 .4rem; font-size: 1.15rem }\n"
    "h3 { margin: .3rem 0 0; font-size: 1rem }\n"
    "ul { margin: 0; padding: .5rem .8rem; list-style: none; background: var(--card);\n"
    "  border: 1px solid var(--line); border-radius: .5rem }\n"
    "ul ul { padding: 0 0 0 .8rem; border-width: 0 0 0 2px; border-radius: 0 }\n"
    "li { padding: .1rem 0 }\n"
    ".bold { font-weight: bold }\n"
    ".online, .rsc-ok { color: var(--ok) }\n"
    ".offline, .rsc-failed, .health_red { color: var(--bad) }\n"
    ".maint, .standby, .rsc-managed { color: var(--calm) }\n"
    ".health_yellow, .rsc-multiple, .rsc-failure-ignored { color: var(--warn) }\n"
    ".rsc-failed.disabled { color: var(--off) }\n"
    ".warning { color: var(--bad); font-weight: bold }\n"
    "span + span::before { margin-left: .4em }\n"
    ".online::before, .rsc-ok::before { content: \"" SIGN_OK "\" }\n"
    ".offline::before, .rsc-failed::before { content: \"" SIGN_FAILED "\" }\n"
    ".maint::before, .standby::before, .rsc-managed::before { content: \"" SIGN_PAUSED "\" }\n"
    ".rsc-failed.disabled::before { content: \"" SIGN_STOPPED "\" }\n"
    ".health_red::before, .health_yellow::before, .rsc-multiple::before, .rsc-failure-ignored::before,\n"
    "  .warning::before { content: \"" SIGN_WARNING "\" }\n";

#endif
