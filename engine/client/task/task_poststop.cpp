// Gives up a poststop task that would keep its allocation from ending. A process that really runs
// is never given up: only `alloc stop -force` ends that.
#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/client/task/task_runner.hpp"

namespace drover::client {
namespace {

// Long enough for an election, or for a few retries of a request to Vault.
constexpr Duration poststop_setup_timeout = std::chrono::seconds{60};
// Data that does not exist now is unlikely to appear for an allocation that is ending.
constexpr Duration poststop_data_timeout = std::chrono::seconds{3};

// Downloads and drivers have timeouts of their own.
bool may_last_for_ever(std::optional<SetupStep> step) {
    return step == SetupStep::identities || step == SetupStep::tokens ||
           step == SetupStep::templates;
}

}  // namespace

void TaskRunner::bound_poststop(const Assignment& assignment, Turn& turn) {
    if (kind_ != TaskKind::poststop || std::exchange(is_bounded_, true)) return;
    if (is<BackingOff>() && restarts_.is_exhausted())
        give_up(std::string{last_attempt_reason}, assignment, turn);
}

void TaskRunner::watch_poststop_setup(const Assignment& assignment, Turn& turn) {
    auto* const starting = std::get_if<Starting>(&phase_);
    if (starting == nullptr) return;
    // A host of an earlier release prepares the task by itself, and reports only missing data.
    const bool is_blocked = starting->setup ? may_last_for_ever(starting->setup->next())
                                            : starting->lacks_data && !turn.config.runs_setup_steps;
    if (!is_blocked || kill_) return starting->give_up_at.reset();
    const Duration timeout = starting->lacks_data ? poststop_data_timeout : poststop_setup_timeout;
    starting->give_up_at = earlier(starting->give_up_at, after(turn.now, timeout));
    if (turn.now < *starting->give_up_at) return;
    starting->give_up_at.reset();
    SOMETIMES("client.poststop_cannot_start");
    give_up("The task cannot start, and the allocation must end", assignment, turn);
    continue_setup(assignment, turn);
}

void TaskRunner::give_up(const std::string& reason, const Assignment& assignment, Turn& turn) {
    note(events::not_restarting(reason), turn);
    if (!may_have_process()) return die(true, turn);
    setup_failed_ = true;
    kill(ShutdownDelay::skip, assignment, turn);
}

}  // namespace drover::client
