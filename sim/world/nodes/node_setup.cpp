#include "sim/world/nodes/node_setup.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/schema/task.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using client::SetupStep;

constexpr Duration local_step_max = std::chrono::milliseconds{1};

// Returns the names of the identities that the task gets as a file or a variable.
std::vector<std::string> identities_for(const schema::Task& task) {
    std::vector<std::string> names;
    const auto add = [&](const schema::WorkloadIdentity& identity) {
        if (identity.env() || identity.file()) names.push_back(identity.name());
    };
    add(task.identity());
    std::ranges::for_each(task.identities(), add);
    return names;
}

std::string missing_step(const schema::Task& task, const std::set<SetupStep>& done) {
    if (!done.contains(SetupStep::attach)) return "a search for its earlier process";
    if (!task.artifacts().empty() && !done.contains(SetupStep::artifacts)) return "its artifacts";
    if (!task.volume_mounts().empty() && !done.contains(SetupStep::volumes)) return "its volumes";
    if (!task.secrets().empty() && !done.contains(SetupStep::templates)) return "its secrets";
    if (!identities_for(task).empty() && !done.contains(SetupStep::identities))
        return "its identities";
    if (task.has_vault() && !done.contains(SetupStep::tokens)) return "its tokens";
    if (!task.templates().empty() && !done.contains(SetupStep::templates)) return "its templates";
    return {};
}

}  // namespace

void NodeSetup::run_step(World& world, const client::RunSetupStep& effect) {
    NodeProcess& node = world.nodes[node_];
    const client::TaskKey key = effect.start->key;
    node.cleanups.check_may_start(world, key);
    Setup& setup = setups_[key];
    if (std::exchange(setup.running, effect.step))
        world.fail("setup", "task " + key.task + " runs two steps of its setup at once");
    if (effect.step == SetupStep::identities) setup.identities = effect.identities;
    if (effect.step == SetupStep::templates &&
        node.templates.add(world, key, *effect.start->task, effect.start->keeps_templates, false))
        return;
    if (effect.step == SetupStep::tokens && node.integrations.log_in(world, *effect.start)) return;
    const TaskOptions& options = world.scenario.world.tasks;
    const Duration delay = effect.step == SetupStep::artifacts ? options.download.draw(node.prng())
                           : effect.step == SetupStep::templates
                               ? options.render.draw(node.prng())
                               : node.prng().between(Duration{}, local_step_max);
    node.after(world, delay, [effect](World& later, NodeProcess& same) {
        const client::TaskKey& started = effect.start->key;
        if (effect.step == SetupStep::attach && same.setup.setups_.contains(started) &&
            same.driver.attach(later, *effect.start)) {
            same.setup.setups_.erase(started);
            return;
        }
        same.setup.end_step(later, started, effect.step);
    });
}

void NodeSetup::end_step(World& world, const client::TaskKey& key, SetupStep step) {
    NodeProcess& node = world.nodes[node_];
    const auto setup = setups_.find(key);
    if (setup == setups_.end()) return;
    if (step == SetupStep::artifacts) {
        if (world.scenario.world.tasks.download_failure.happens(node.prng())) {
            world.marks.add("task.download_failed");
            setups_.erase(setup);
            return node.tell(world, client::TaskStartFailed{key, "the download has failed", true});
        }
        world.marks.add("task.downloaded");
    }
    setup->second.running.reset();
    setup->second.done.insert(step);
    node.tell(world, client::SetupStepEnded{key, step});
}

void NodeSetup::end_waiting_step(World& world, const client::TaskKey& key, SetupStep step,
                                 const std::optional<templates::SetupFailure>& failure) {
    if (!setups_.contains(key)) return;
    if (failure) {
        setups_.erase(key);
        return world.nodes[node_].tell(
            world, client::TaskStartFailed{key, failure->reason, failure->recoverable});
    }
    if (step == SetupStep::templates) rendered_.insert(key);
    end_step(world, key, step);
}

void NodeSetup::note_task_input(World& world, const client::Input& input) {
    NodeProcess& node = world.nodes[node_];
    const auto runs = [&](const client::TaskKey& key) {
        const auto* const task = node.tasks.find(key);
        if (task == nullptr || !task->definition || !node.is_current()) return;
        node.integrations.follow(world, key, *task->definition);
        if (rendered_.insert(key).second)
            (void)node.templates.add(world, key, *task->definition, false, true);
        node.templates.follow(world, key);
    };
    const auto has_ended = [&](const client::TaskKey& key) {
        rendered_.erase(key);
        node.templates.forget(world, key);
        node.integrations.forget(world, key);
    };
    std::visit(
        Match{[&](const client::TaskStarted& one) { runs(one.key); },
              [&](const client::TaskRecovered& one) { runs(one.key); },
              [&](const client::TaskExited& one) { has_ended(one.key); },
              [&](const client::TaskStartFailed& one) { has_ended(one.key); }, [](const auto&) {}},
        input);
}

// The steps that wait are given up. Any other step, and the driver's start, runs to its end.
void NodeSetup::interrupt(World& world, const client::TaskKey& key) {
    const auto setup = setups_.find(key);
    if (setup == setups_.end()) return;
    const std::optional<SetupStep> step = setup->second.running;
    if (step != SetupStep::artifacts && step != SetupStep::tokens && step != SetupStep::templates)
        return;
    setups_.erase(setup);
    world.marks.add("task.setup_cancelled");
    world.nodes[node_].tell_later(world, Duration{}, client::TaskStartFailed{key, "", true});
}

void NodeSetup::cancel(World& world, const client::TaskKey& key) {
    NodeProcess& node = world.nodes[node_];
    world.marks.add("task.setup_cancelled");
    setups_.erase(key);
    node.templates.forget(world, key);
    node.integrations.forget(world, key);
}

void NodeSetup::finish(World& world, const client::StartTask& effect) {
    NodeProcess& node = world.nodes[node_];
    if (!node.is_current()) return;
    const client::TaskKey& key = effect.key;
    const Setup setup = std::exchange(setups_[key], {});
    setups_.erase(key);
    world.judge("setup");
    world.judge("finished-work");
    std::string missing = missing_step(*effect.task, setup.done);
    if (effect.payload && !setup.done.contains(SetupStep::directory)) missing = "its payload";
    if (setup.running) missing = "the step that still runs";
    for (const std::string& name : identities_for(*effect.task)) {
        if (std::ranges::count(setup.identities, name) == 0 ||
            !node.identities.is_valid(world, key, name))
            missing = "a valid identity " + name;
    }
    if (missing.empty()) return;
    world.fail("setup", "task " + key.task + " of allocation " + key.allocation.text() +
                            " starts without " + missing);
}

bool NodeSetup::is_setting_up(const Uuid& allocation) const {
    return std::ranges::any_of(setups_,
                               [&](const auto& one) { return one.first.allocation == allocation; });
}

}  // namespace drover::sim
