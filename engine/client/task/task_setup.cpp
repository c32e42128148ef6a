// Chooses the steps before a task's start, and takes the task through them. See task_setup.hpp.
#include "engine/client/task/task_setup.hpp"

#include <utility>

#include "engine/client/task/task_events.hpp"
#include "engine/client/task/task_runner.hpp"

namespace drover::client {
namespace {

// Only the host knows whether a Consul cluster is configured, so this may be true in vain.
bool may_need_tokens(const schema::Task& task, const schema::TaskGroup& group) {
    return task.has_vault() || task.has_consul() || group.has_consul() ||
           !task.identities().empty() || !task.templates().empty() || !task.kind().empty();
}

// Identities come after the downloads, which may outlast a TTL, and before the tokens and
// templates, which use them.
std::vector<SetupStep> setup_steps_of(const StartTask& start, const schema::TaskGroup& group) {
    const schema::Task& task = *start.task;
    std::vector<SetupStep> steps;
    if (!task.volume_mounts().empty() || task.has_csi_plugin_config())
        steps.push_back(SetupStep::volumes);
    if (!task.artifacts().empty()) steps.push_back(SetupStep::artifacts);
    if (!delivered_identities(task).empty()) steps.push_back(SetupStep::identities);
    if (may_need_tokens(task, group)) steps.push_back(SetupStep::tokens);
    if (!task.templates().empty() || !task.secrets().empty()) steps.push_back(SetupStep::templates);
    if (!steps.empty() || start.payload || task.resources().secrets_mb() > 0)
        steps.insert(steps.begin(), SetupStep::directory);
    steps.insert(steps.begin(), SetupStep::attach);
    return steps;
}

}  // namespace

TaskSetup::TaskSetup(StartTask start, const schema::TaskGroup& group)
    : start_{std::make_shared<const StartTask>(std::move(start))},
      steps_{setup_steps_of(*start_, group)} {}

std::optional<SetupStep> TaskSetup::next() const {
    return steps_.empty() ? std::nullopt : std::optional{steps_.front()};
}

RunSetupStep TaskSetup::run_next(std::vector<std::string> identities) {
    awaits_host_ = true;
    return {steps_.front(), start_, std::move(identities)};
}

void TaskSetup::on(const SetupStepEnded& input) {
    if (!awaits_host_ || input.step != steps_.front()) return;
    awaits_host_ = false;
    steps_.erase(steps_.begin());
}

void TaskSetup::repeat(SetupStep step) {
    has_repeated_ = true;
    steps_.push_back(step);
}

void TaskRunner::continue_setup(const Assignment& assignment, Turn& turn) {
    auto* const starting = std::get_if<Starting>(&phase_);
    if (starting == nullptr || !starting->setup || starting->setup->awaits_host()) return;
    TaskSetup& setup = *starting->setup;
    // A process that an earlier agent has started must be found, even if only to stop it.
    if (kill_ && setup.next() != SetupStep::attach) return abort_setup("", assignment, turn);
    // A template may have waited for its data for longer than an identity lasts.
    if (!setup.next() && identities_.discard_outdated(setup.has_repeated(), turn))
        setup.repeat(SetupStep::identities);
    if (!setup.next()) {
        turn.ask(setup.start());
        return starting->setup.reset();
    }
    if (setup.next() != SetupStep::identities) return turn.ask(setup.run_next({}));
    if (auto names = identities_.obtain(turn)) turn.ask(setup.run_next(std::move(*names)));
}

void TaskRunner::abort_setup(const std::string& reason, const Assignment& assignment, Turn& turn) {
    turn.ask(CancelSetup{key()});
    on(TaskStartFailed{key(), reason, true}, assignment, turn);
}

void TaskRunner::on(const SetupStepEnded& input, Turn&) {
    auto* const starting = std::get_if<Starting>(&phase_);
    if (starting != nullptr && starting->setup && is_latest(input.key)) starting->setup->on(input);
}

void TaskRunner::on(const IdentityFetched& input, Turn& turn) {
    const TaskIdentities::Outcome outcome = identities_.on(input, turn);
    if (!outcome.progress.empty()) note(events::progress({key(), outcome.progress}), turn);
    if (outcome.change) on(*outcome.change, turn);
}

void TaskRunner::on(const IdentityFetchFailed& input, const Assignment& assignment, Turn& turn) {
    const TaskIdentities::Outcome outcome = identities_.on(input, turn);
    if (!outcome.progress.empty()) note(events::progress({key(), outcome.progress}), turn);
    if (!outcome.failure.empty()) abort_setup(outcome.failure, assignment, turn);
}

}  // namespace drover::client
