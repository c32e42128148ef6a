// The invariants of a task runner. See base/invariant.hpp.
#include "engine/client/task/task_runner.hpp"

namespace drover::client {

std::size_t TaskRunner::starting_bytes() const {
    const auto* const starting = std::get_if<Starting>(&phase_);
    return starting != nullptr ? starting->environment_bytes : 0;
}

BrokenInvariant TaskRunner::broken_invariant() const {
    using Stored = schema::ClientTaskRecord;
    const bool has_started = is_running() || is<Recovering>() || is<Lost>();
    if (handle_.has_value() != handle_attempt_.has_value() || handle_attempt_ > attempt_)
        return "its handle belongs to no attempt";
    if (has_started && (handle_attempt_ != attempt_ || stage_ != Stored::STARTED))
        return "a restarted agent would not find its process";
    if ((is<Announcing>() || is<Starting>()) != (stage_ == Stored::ANNOUNCED))
        return "its record is wrong about a start in progress";
    if (is<Dead>() != (stage_ == Stored::ENDED)) return "its record is wrong about its end";
    if (is<Starting>() && handle_) return "it starts before the last attempt is destroyed";
    if (is_destroying_ && (has_started || !handle_)) return "the wrong attempt is being destroyed";
    if (kill_ && (is<Running>() || is<Waiting>() || is<BackingOff>() || is<Lost>()))
        return "it was killed, but is not stopping";
    if (restart_asked_ && is<Running>() && !awaits_stage_)
        return "it must restart, but is not stopping";
    return std::nullopt;
}

}  // namespace drover::client
