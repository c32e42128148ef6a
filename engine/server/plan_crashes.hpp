// Decides what becomes of an evaluation that this server was planning when its process died. The
// host only reports those evaluations (Config::interrupted_evaluations). Internal.
#pragma once

#include <cstdint>
#include <memory>

#include "engine/server/server.hpp"
#include "engine/server/step.hpp"

namespace drover::server {

// After two deaths the evaluation is not planned again. Returns its failure and logs it; returns
// null for every other evaluation.
[[nodiscard]] std::shared_ptr<const schema::SchedulerOutput> fail_if_crashing(
    Step& step, const Config& config, const schema::Evaluation& evaluation);

// Evaluations that were interrupted once all go to the first worker, which plans one at a time. One
// that only ran beside the cause of a crash is therefore not counted by the next crash too.
[[nodiscard]] std::uint32_t worker_for(const Config& config, const schema::Evaluation& evaluation,
                                       std::uint32_t usual);

}  // namespace drover::server
