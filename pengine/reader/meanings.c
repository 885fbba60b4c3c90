/* What each note means. The table is a switch without a default, so the compiler reports a missing row. */
#include "pengine/reader/reader.h"

struct note_meaning meaning_of(const struct pe_note *note)
{
    switch (note->why) {
    case WHY_LOCATION: return (struct note_meaning){.kind = NOTE_LOCATION};
    case WHY_PRIMARY: return (struct note_meaning){.kind = NOTE_PRIMARY, .is_of_placement = true};
    case WHY_DEPENDENT: return (struct note_meaning){.kind = NOTE_DEPENDENT, .is_of_placement = true};
    case WHY_NO_PARTNER: return (struct note_meaning){.kind = NOTE_NO_PARTNER, .is_for_all_nodes = true};
    case WHY_STICKINESS: return (struct note_meaning){.kind = NOTE_STICKINESS};
    case WHY_UNMANAGED: return (struct note_meaning){.kind = NOTE_UNMANAGED};
    case WHY_PROMOTION_SCORE:
        return (struct note_meaning){.kind = NOTE_PROMOTION_SCORE, .is_of_placement = true};
    case WHY_TO_BE_STOPPED:
        return (struct note_meaning){
            .kind = NOTE_TO_BE_STOPPED, .is_for_all_nodes = true, .is_of_placement = true};
    case WHY_ORPHAN:
    case WHY_ORPHAN_INSTANCE:
    case WHY_ENOUGH: return (struct note_meaning){.kind = NOTE_INSTANCES, .is_for_all_nodes = true};
    case WHY_ENOUGH_THERE: return (struct note_meaning){.kind = NOTE_INSTANCES};
    case WHY_FREEZE: return (struct note_meaning){.kind = NOTE_QUORUM, .is_of_placement = true};
    case WHY_LOCKED: return (struct note_meaning){.kind = NOTE_LOCK};
    case WHY_THRESHOLD:
    case WHY_STOP_FAILED:
    case WHY_HARD_ERROR:
    case WHY_NOT_INSTALLED:
    case WHY_PROBE:
    case WHY_ON_FAIL_MIGRATE: return (struct note_meaning){.kind = NOTE_FAILURE};
    case WHY_FATAL_ERROR:
    case WHY_ON_FAIL_STOP: return (struct note_meaning){.kind = NOTE_FAILURE, .is_for_all_nodes = true};
    case WHY_MULTIPLE_ACTIVE:
        return (struct note_meaning){.kind = NOTE_MULTIPLE_ACTIVE, .is_for_all_nodes = true};
    case WHY_EXCLUSIVE: return (struct note_meaning){.kind = NOTE_EXCLUSIVE};
    case WHY_NOT_NESTED:
    case WHY_NOT_ON_REMOTE:
    case WHY_CONTAINER_ONLY: return (struct note_meaning){.kind = NOTE_NODE_TYPE};
    case WHY_TICKET:
    case WHY_TICKET_STANDBY: return (struct note_meaning){.kind = NOTE_TICKET, .is_for_all_nodes = true};
    case WHY_TICKET_PROMOTION: return (struct note_meaning){.kind = NOTE_TICKET};
    case WHY_CAPACITY: return (struct note_meaning){.kind = NOTE_CAPACITY, .is_of_placement = true};
    case WHY_UNAVAILABLE: return (struct note_meaning){.kind = NOTE_UNAVAILABLE, .is_of_placement = true};
    case WHY_PARENT_NOT_ALLOWED: return (struct note_meaning){.kind = NOTE_PARENT_NOT_ALLOWED};
    case WHY_PARENT_BANNED: return (struct note_meaning){.kind = NOTE_PARENT_BANNED};
    case WHY_REMOTE_LOST: return (struct note_meaning){.kind = NOTE_REMOTE_LOST, .is_for_all_nodes = true};
    case WHY_COUNT: break;
    }
    g_assert_not_reached();
}
