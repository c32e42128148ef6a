// Carries out the steps before a task's start, and keeps the identities that the servers sign. The
// check "setup" finds a task that starts without something that it needs.
#include <utility>

#include "engine/base/match.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/cluster/external/simulated_storage.hpp"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

using client::SetupStep;

constexpr Duration local_step_max = std::chrono::milliseconds{1};
constexpr Duration node_identity_ttl = std::chrono::minutes{1};
// An engine's step may take time, and the start comes at its end.
constexpr Duration expiry_tolerance = std::chrono::seconds{1};

std::string identity_name_of(const client::FetchIdentity& effect) {
    return effect.identity ? effect.identity->name() : std::string{};
}

std::string missing_step(const schema::Task& task, const std::set<SetupStep>& done) {
    if (!done.contains(SetupStep::attach)) return "a search for its earlier process";
    if (!task.artifacts().empty() && !done.contains(SetupStep::artifacts)) return "its artifacts";
    if (!task.identities().empty() && !done.contains(SetupStep::identities))
        return "its identities";
    if (task.has_vault() && !done.contains(SetupStep::tokens)) return "its tokens";
    if (!task.templates().empty() && !done.contains(SetupStep::templates)) return "its templates";
    return {};
}

}  // namespace

void NodeProcess::run_setup_step(World& world, const client::RunSetupStep& effect) {
    const client::TaskKey key = effect.start->key;
    check_may_start(world, key);
    Setup& setup = in_progress_.setups[key];
    if (std::exchange(setup.running, effect.step))
        world.fail("setup", "task " + key.task + " runs two steps of its setup at once");
    if (effect.step == SetupStep::identities) setup.identities = effect.identities;
    if (effect.step == SetupStep::templates &&
        templates_.add(world, key, *effect.start->task, effect.start->keeps_templates, false))
        return;
    if (effect.step == SetupStep::tokens && integrations_.log_in(world, *effect.start)) return;
    const TaskOptions& options = world.scenario.world.tasks;
    const Duration delay = effect.step == SetupStep::artifacts ? options.download.draw(prng_)
                           : effect.step == SetupStep::templates
                               ? options.render.draw(prng_)
                               : prng_.between(Duration{}, local_step_max);
    after(world, delay, [effect](World& later, NodeProcess& node) {
        const client::TaskKey& started = effect.start->key;
        if (effect.step == SetupStep::attach && node.in_progress_.setups.contains(started) &&
            node.attach_task(later, *effect.start)) {
            node.in_progress_.setups.erase(started);
            return;
        }
        node.end_setup_step(later, started, effect.step);
    });
}

void NodeProcess::end_setup_step(World& world, const client::TaskKey& key, SetupStep step) {
    const auto setup = in_progress_.setups.find(key);
    if (setup == in_progress_.setups.end()) return;
    if (step == SetupStep::artifacts) {
        if (world.scenario.world.tasks.download_failure.happens(prng_)) {
            world.marks.add("task.download_failed");
            in_progress_.setups.erase(setup);
            return tell(world, client::TaskStartFailed{key, "the download has failed", true});
        }
        world.marks.add("task.downloaded");
    }
    setup->second.running.reset();
    setup->second.done.insert(step);
    tell(world, client::SetupStepEnded{key, step});
}

void NodeProcess::end_waiting_step(World& world, const client::TaskKey& key, SetupStep step,
                                   const std::optional<templates::SetupFailure>& failure) {
    if (!in_progress_.setups.contains(key)) return;
    if (failure) {
        in_progress_.setups.erase(key);
        return tell(world, client::TaskStartFailed{key, failure->reason, failure->recoverable});
    }
    if (step == SetupStep::templates) in_progress_.rendered.insert(key);
    end_setup_step(world, key, step);
}

void NodeProcess::note_task_input(World& world, const client::Input& input) {
    const auto runs = [&](const client::TaskKey& key) {
        const auto task = tasks_.find(key);
        if (task == tasks_.end() || !task->second.definition || !is_current()) return;
        integrations_.follow(world, key, *task->second.definition);
        if (in_progress_.rendered.insert(key).second)
            (void)templates_.add(world, key, *task->second.definition, false, true);
        templates_.follow(world, key);
    };
    const auto has_ended = [&](const client::TaskKey& key) {
        in_progress_.rendered.erase(key);
        templates_.forget(world, key);
        integrations_.forget(world, key);
    };
    std::visit(
        Match{[&](const client::TaskStarted& one) { runs(one.key); },
              [&](const client::TaskRecovered& one) { runs(one.key); },
              [&](const client::TaskExited& one) { has_ended(one.key); },
              [&](const client::TaskStartFailed& one) { has_ended(one.key); }, [](const auto&) {}},
        input);
}

// The steps that wait are given up. Any other step, and the driver's start, runs to its end.
void NodeProcess::interrupt_setup(World& world, const client::TaskKey& key) {
    const auto setup = in_progress_.setups.find(key);
    if (setup == in_progress_.setups.end()) return;
    const std::optional<SetupStep> step = setup->second.running;
    if (step != SetupStep::artifacts && step != SetupStep::tokens && step != SetupStep::templates)
        return;
    in_progress_.setups.erase(setup);
    world.marks.add("task.setup_cancelled");
    tell_later(world, Duration{}, client::TaskStartFailed{key, "", true});
}

void NodeProcess::finish_setup(World& world, const client::StartTask& effect) {
    if (!is_current()) return;
    const client::TaskKey& key = effect.key;
    const Setup setup = std::exchange(in_progress_.setups[key], {});
    in_progress_.setups.erase(key);
    std::string missing = missing_step(*effect.task, setup.done);
    if (setup.running) missing = "the step that still runs";
    // A node with a wrong clock cannot know when a token expires.
    const bool knows_time = world.hardware[world.endpoint_of_node(number_)].clock.is_exact();
    for (const std::string& name : setup.identities) {
        const auto token = tokens_.find({key.allocation, key.task, name});
        if (token == tokens_.end() ||
            (knows_time && token->second.is_expired(world.wall() + -expiry_tolerance)))
            missing = "a valid identity " + name;
    }
    if (missing.empty()) return;
    world.fail("setup", "task " + key.task + " of allocation " + key.allocation.text() +
                            " starts without " + missing);
}

void NodeProcess::fetch_identity(World& world, const client::FetchIdentity& effect) {
    if (effect.kind != client::FetchIdentity::Kind::load) {
        link_.ask(world, signing_request(),
                  [number = number_, effect](World& later, const Answer& answer) {
                      later.nodes[number].store_identity(later, effect, answer);
                  });
        return;
    }
    const std::string name = identity_name_of(effect);
    const auto token = tokens_.find({effect.key.allocation, effect.key.task, name});
    if (token == tokens_.end()) {
        return tell_later(world, Duration{},
                          client::IdentityFetchFailed{effect.key, name, {Errc::internal, "none"}});
    }
    const auto& [received, lifetime, signed_at] = token->second;
    tell_later(world, Duration{}, client::IdentityFetched{effect.key, name, received, lifetime});
}

void NodeProcess::store_identity(World& world, const client::FetchIdentity& effect,
                                 const Answer& answer) {
    const std::string name = identity_name_of(effect);
    if (!answer.response || answer.response->has_failure()) {
        world.marks.add("identity.unsigned");
        return tell(world, client::IdentityFetchFailed{
                               effect.key, name, {Errc::timed_out, "no server has signed"}});
    }
    if (effect.identity && !directories_.contains(effect.key.allocation)) {
        world.fail("cleanup", "an identity is written into the removed directory of allocation " +
                                  effect.key.allocation.text());
    }
    const Duration ttl = effect.identity ? Duration{effect.identity->ttl()} : node_identity_ttl;
    const Token token{world.wall(world.endpoint_of_node(number_)),
                      ttl == Duration{} ? std::nullopt : std::optional{ttl}, world.wall()};
    tokens_[{effect.key.allocation, effect.key.task, name}] = token;
    world.marks.add(effect.kind == client::FetchIdentity::Kind::renew
                        ? MarkName{"identity.renewed"}
                        : MarkName{"identity.signed"});
    tell(world, client::IdentityFetched{effect.key, name, token.received, token.lifetime});
}

std::string NodeProcess::overdue_work(const World& world, const state::StateView& view) const {
    if (!agent_runs() || !is_current()) return {};
    const auto name = [this] { return "node " + std::to_string(number_ + 1); };
    if (!in_progress_.asks.empty()) return name() + " has not answered an operator's request";
    if (in_progress_.rendered.empty() && in_progress_.setups.empty() &&
        templates_.lookup_count() > 0)
        return name() + " watches a variable that no template needs";
    for (const auto& [key, task] : tasks_) {
        if (!task.running || !task.definition || task.definition->has_vault()) continue;
        if (auto difference = templates_.difference(key, view); !difference.empty())
            return difference;
    }
    for (const auto& [key, token] : tokens_) {
        const auto& [allocation, task, identity] = key;
        if (!token.is_expired(world.wall())) continue;
        if (task.empty()) return "the identity of " + name() + " has expired";
        if (runs_task_of(allocation))
            return "allocation " + allocation.text() + " runs with the expired identity " +
                   identity;
    }
    if (auto difference = volumes_.difference(*this, view); !difference.empty()) return difference;
    if (auto left = world.part<SimulatedStorage>().leftovers(*this, view); !left.empty())
        return left;
    if (!plugin_.is_healthy()) return "the driver plugin of " + name() + " is not restarted";
    return integrations_.overdue_work(world);
}

}  // namespace drover::sim
