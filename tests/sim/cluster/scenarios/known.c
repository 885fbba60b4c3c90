/* Faults that are known and not fixed (doc/known-faults.md). Each scenario fails when its fault is gone. */
#include "tests/sim/cluster/scenarios/common.h"

const struct scenario known_scenarios[] = {
    {0},
};
