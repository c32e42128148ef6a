// Decides what becomes of an evaluation that this server was planning when its process died. The
// host only reports those evaluations (Config::interrupted_evaluations). Internal.
#pragma once

#include <cstdint>
#include <memory>

#include "engine/server/server.hpp"
#include "engine/server/step.hpp"

namespace drover::server {

// An evaluation is not scheduled again after two crashes: this logs it and returns its failure.
// Returns null for any other evaluation.
[[nodiscard]] std::shared_ptr<const schema::SchedulerOutput> fail_if_crashing(
    Step& step, const Config& config, const schema::Evaluation& evaluation);

// All evaluations that were interrupted once go to the first worker, which runs one at a time. An
// evaluation that merely ran beside the culprit is therefore not blamed for the next crash too.
[[nodiscard]] std::uint32_t worker_for(const Config& config, const schema::Evaluation& evaluation,
                                       std::uint32_t usual);

}  // namespace drover::server
