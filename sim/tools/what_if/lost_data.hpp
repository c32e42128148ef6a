// Names the data that stays behind on lost and drained nodes.
#pragma once

#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {

void judge_lost_data(const CaseRecord& record, WhatIfOutcome& outcome);

}  // namespace drover::sim
