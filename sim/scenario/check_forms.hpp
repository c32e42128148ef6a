// The table of all checks that can fail a run.
#pragma once

#include <array>
#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct CheckForm {
    std::string_view name;
    Class verdict{};  // the verdict of a run that fails this check
};

inline constexpr std::array check_forms{
    CheckForm{"alone", Class::safety},
    CheckForm{"always", Class::safety},
    CheckForm{"answers", Class::safety},
    CheckForm{"capacity", Class::safety},
    CheckForm{"catalog", Class::safety},
    CheckForm{"cleanup", Class::safety},
    CheckForm{"commit-monotonic", Class::safety},
    CheckForm{"complete", Class::safety},
    CheckForm{"constraints", Class::safety},
    CheckForm{"cores", Class::safety},
    CheckForm{"data", Class::safety},
    CheckForm{"devices", Class::safety},
    CheckForm{"digest", Class::safety},
    CheckForm{"drained", Class::safety},
    CheckForm{"durable", Class::safety},
    CheckForm{"election-safety", Class::safety},
    CheckForm{"event-stream", Class::safety},
    CheckForm{"failover", Class::safety},
    CheckForm{"feature-level", Class::safety},
    CheckForm{"final-end", Class::safety},
    CheckForm{"finished-work", Class::safety},
    CheckForm{"halt", Class::safety},
    CheckForm{"imported-tasks", Class::safety},
    CheckForm{"leader-completeness", Class::safety},
    CheckForm{"leases", Class::safety},
    CheckForm{"lifecycle", Class::safety},
    CheckForm{"linearizable", Class::safety},
    CheckForm{"access", Class::safety},
    CheckForm{"lock", Class::safety},
    CheckForm{"volumes", Class::safety},
    CheckForm{"log-matching", Class::safety},
    CheckForm{"network", Class::safety},
    CheckForm{"no-double-place", Class::safety},
    CheckForm{"one-process", Class::safety},
    CheckForm{"ownership", Class::safety},
    CheckForm{"ports", Class::safety},
    CheckForm{"preemption", Class::safety},
    CheckForm{"protocol", Class::safety},
    CheckForm{"recovery", Class::safety},
    CheckForm{"releases", Class::safety},
    CheckForm{"report-order", Class::safety},
    CheckForm{"rolling-restart", Class::safety},
    CheckForm{"disruption-budget", Class::safety},
    CheckForm{"replacement-version", Class::safety},
    CheckForm{"setup", Class::safety},
    CheckForm{"state-machine-safety", Class::safety},
    CheckForm{"summary", Class::safety},
    CheckForm{"templates", Class::safety},
    CheckForm{"term-monotonic", Class::safety},
    CheckForm{"tracker", Class::safety},
    CheckForm{"variables", Class::safety},
    CheckForm{"wire", Class::safety},
    CheckForm{"forwarding", Class::safety},
    CheckForm{"multiregion", Class::safety},
    CheckForm{"region-step", Class::safety},
    CheckForm{"replication", Class::safety},
    CheckForm{"revocation", Class::liveness},
    CheckForm{"converge", Class::liveness},
    CheckForm{"eventually", Class::liveness},
    CheckForm{"idle", Class::liveness},
    CheckForm{"readers", Class::safety},
    CheckForm{"waits", Class::liveness},
    CheckForm{"blocked", Class::liveness},
    CheckForm{"cause", Class::safety},
    CheckForm{"dup", Class::vacuous},
    CheckForm{"loss", Class::vacuous},
    CheckForm{"reorder", Class::vacuous},
    CheckForm{"sometimes", Class::vacuous},
    CheckForm{"timeline", Class::vacuous},
    CheckForm{"hash", Class::nondeterministic},
    CheckForm{"events", Class::budget},
    CheckForm{"sim", Class::budget},
    CheckForm{"wall", Class::budget},
    CheckForm{"workload", Class::crash},
};

}  // namespace drover::sim
