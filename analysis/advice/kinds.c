/* The kinds of advice, and the harm that each predicts (doc/advice.md). */
#include "analysis/advice/parts.h"

#include "lib/common/must_hold.h"

/* A kind has a harm if the configuration brings that about by itself, or switches off a guard against it.
 * A weakness that only makes a later fault worse has none. */
static const struct advice_kind kinds[] = {
    {"agent-missing", .harm = HARM_FAILED_START},
    {"agent-broken", .harm = HARM_FAILURE},
    {"program-missing", .harm = HARM_FAILED_START},
    {"secret-missing", .harm = HARM_FAILURE},
    {"missing-parameter", .harm = HARM_FAILURE},
    {"masked-value", .harm = HARM_FAILURE},
    {"bad-health-check", .harm = HARM_IGNORED_CHECK},
    {"level-unusable", .harm = HARM_FAILURE},
    {"device-too-slow", .harm = HARM_FAILURE},
    {"misspelt-required", .harm = HARM_FAILURE, .id = "unknown-parameter"},
    {"tiny-timeout", .harm = HARM_FAILURE, .id = "short-timeout"},
    {"watchdog-without-sbd", .harm = HARM_FENCING},
    {"unit-twice", .harm = HARM_SECOND_COPY},
    {"address-twice", .harm = HARM_SECOND_COPY},
    {"mount-twice", .harm = HARM_SECOND_COPY},
    {"unit-enabled", .harm = HARM_SECOND_COPY},
    {"no-startup-fencing", .harm = HARM_SECOND_COPY},
    {"no-probes", .harm = HARM_SECOND_COPY},
    {"quorum-ignored", .harm = HARM_SECOND_COPY},
    {"fencing-not-required", .harm = HARM_SECOND_COPY},
    {"failure-ignored", .harm = HARM_SECOND_COPY},
    {"agent-flawed", .harm = HARM_NONE, .id = "agent-broken"},
    {"unknown-name", .harm = HARM_NONE},
    {"misplaced-name", .harm = HARM_NONE},
    {"removed-option", .harm = HARM_NONE},
    {"bad-value", .harm = HARM_NONE},
    {"read-otherwise", .harm = HARM_NONE},
    {"unknown-parameter", .harm = HARM_NONE},
    {"no-monitor", .harm = HARM_NONE},
    {"no-promoted-monitor", .harm = HARM_NONE},
    {"short-timeout", .harm = HARM_NONE},
    {"near-timeout", .harm = HARM_NONE},
    {"unit-timeout", .harm = HARM_NONE},
    {"leftover-ban", .harm = HARM_NONE},
    {"leftover-move", .harm = HARM_NONE},
    {"unknown-node", .harm = HARM_NONE},
    {"unset-attribute", .harm = HARM_NONE},
    {"colocation-without-order", .harm = HARM_NONE},
    {"order-without-colocation", .harm = HARM_NONE},
    {"colocation-without-role", .harm = HARM_NONE},
    {"order-without-role", .harm = HARM_NONE},
    {"impossible-role", .harm = HARM_NONE},
    {"not-interleaved", .harm = HARM_NONE},
    {"no-fencing", .harm = HARM_NONE},
    {"fencing-off", .harm = HARM_NONE},
    {"quorum-ignored-by-two", .harm = HARM_NONE},
    {"level-disabled", .harm = HARM_NONE, .id = "level-unusable"},
    {"node-without-device", .harm = HARM_NONE},
    {"device-only-on-target", .harm = HARM_NONE},
    {"remote-not-unfenced", .harm = HARM_NONE},
    {"fence-race", .harm = HARM_NONE},
    {"watchdog-with-disk", .harm = HARM_NONE},
    {"sbd-resets-both", .harm = HARM_NONE},
    {"invalid-permission", .harm = HARM_NONE},
    {"maintenance", .harm = HARM_NONE},
    {"unmanaged", .harm = HARM_NONE},
    {"standby", .harm = HARM_NONE},
    {"old-failure", .harm = HARM_NONE},
    {"primary-stays", .harm = HARM_NONE},
    {"inherited-health-check", .harm = HARM_NONE},
    {"health-check-not-run", .harm = HARM_NONE},
    {"no-connectivity-rule", .harm = HARM_NONE},
};

const struct advice_kind *advice_kind_named(const char *name)
{
    const struct advice_kind *found = nullptr;

    for (size_t i = 0; found == nullptr && i < G_N_ELEMENTS(kinds); i++) {
        found = same_text(kinds[i].name, name) ? &kinds[i] : nullptr;
    }
    must_hold(found != nullptr, "each kind of advice has a row");
    return found;
}
