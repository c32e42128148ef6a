// Decides whether a case is survived, and says which assumptions that rests on.
#pragma once

#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {

struct Quorum {
    std::int64_t servers{}, left{};
    bool loses_leader{};  // or may lose it
};

[[nodiscard]] Quorum quorum_after(const WhatIf& what_if, const WhatIfCase& changes);

// Fills in the jobs, failures, doubts, assumptions and lost data. The gravest failure comes first.
void judge_case(const CaseRecord& record, WhatIfOutcome& outcome);

}  // namespace drover::sim
