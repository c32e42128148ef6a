#include "sim/tools/hunt/state_pairs.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A large cluster repeats the same few states, so one event looks at only so many rows.
constexpr int rows_max = 64;

// Each state leaves out names, times and numbers. A missing object has the state 0.
Feature state_of(const state::AllocationPtr& row) {
    if (!row) return 0;
    const schema::AllocDeploymentStatus health = row->body.deployment_status();
    const schema::DesiredTransition transition = row->body.desired_transition();
    return feature_of("allocation", row->job->type(), row->desired_status, row->client_status,
                      health.has_healthy(), health.healthy(), health.canary(), transition.migrate(),
                      row->body.surge_for().empty(), row->body.followup_eval_id().empty());
}

Feature state_of(const state::NodePtr& node) {
    if (!node) return 0;
    return feature_of("node", node->status(), node->scheduling_eligibility(),
                      node->has_drain_strategy());
}

Feature state_of(const state::DeploymentPtr& deployment) {
    if (!deployment) return 0;
    const bool has_canaries = std::ranges::any_of(deployment->task_groups(), [](const auto& one) {
        return one.desired_canaries() > 0 && !one.promoted();
    });
    return feature_of("deployment", deployment->status(), has_canaries);
}

Feature state_of(const state::JobPtr& job) {
    if (!job) return 0;
    return feature_of("job", job->type(), job->status(), job->stop(), job->parent_id().empty());
}

Feature state_of(const state::EvaluationPtr& evaluation) {
    if (!evaluation) return 0;
    return feature_of("evaluation", evaluation->type(), evaluation->triggered_by(),
                      evaluation->status());
}

// Calls `visit` with the row before and after each change. One of them may be null.
template <class Kind, class Visit>
void for_each_changed_row(const state::StateView& before, const state::StateView& after,
                          Visit visit) {
    using Pointer = typename Kind::Pointer;
    int left = rows_max;
    state::TableOf<Kind>::visit_changes(
        before.tables().of<Kind>(), after.tables().of<Kind>(),
        [&](const auto&, const auto* old_row, const auto* new_row) {
            const Pointer was = old_row != nullptr ? Pointer{*old_row} : nullptr;
            const Pointer now = new_row != nullptr ? Pointer{*new_row} : nullptr;
            if (was != now && left-- > 0) visit(was, now);
        });
}

template <class Rows, class Visit>
void for_first_rows(const Rows& rows, Visit visit) {
    int left = rows_max;
    for (const auto& row : rows) {
        if (left-- == 0) return;
        visit(row);
    }
}

}  // namespace

void StatePairs::add(const World& world, Feature feature) {
    features_->try_emplace(feature, round_, world.now() - round_began_);
}

void StatePairs::add_changes(const World& world, const state::StateView& before,
                             const state::StateView& after) {
    const auto pair = [&](Feature first, Feature second) { add(world, feature_of(first, second)); };
    for_each_changed_row<state::Allocations>(before, after, [&](const auto& was, const auto& now) {
        const Feature state = state_of(now);
        pair(state_of(was), state);
        if (!now) return;
        const state::JobKey key = state::job_of(*now);
        const state::JobPtr job = after.job(key);
        pair(state, state_of(after.node(now->node_id)));
        pair(state, state_of(after.latest_deployment(key)));
        pair(state, feature_of(state_of(job), job && job->version() == now->job->version()));
    });
    for_each_changed_row<state::Nodes>(before, after, [&](const auto& was, const auto& now) {
        pair(state_of(was), state_of(now));
        if (state_of(was) == state_of(now)) return;
        for_first_rows(after.allocations_on(state::to_uuid((now ? now : was)->id())),
                       [&](const auto& row) { pair(state_of(now), state_of(row)); });
    });
    for_each_changed_row<state::Evaluations>(before, after, [&](const auto& was, const auto& now) {
        pair(state_of(was), state_of(now));
        if (!now) return;
        pair(state_of(now), state_of(after.latest_deployment({now->namespace_(), now->job_id()})));
    });
    const auto transition = [&](const auto& was, const auto& now) {
        pair(state_of(was), state_of(now));
    };
    for_each_changed_row<state::Deployments>(before, after, transition);
    for_each_changed_row<state::Jobs>(before, after, transition);
}

void StatePairs::add_work_met(const World& world, Feature event) {
    const auto meet = [&](const auto& row) { add(world, feature_of(event, state_of(row))); };
    for_first_rows(newest_->deployments(), meet);
    for_first_rows(newest_->nodes(), meet);
    for_first_rows(newest_->tables().derived.waiting_by_job.all(), meet);
}

void StatePairs::server_stepped(World& world, const ServerProcess& server,
                                const std::vector<server::Effect>& /*effects*/) {
    if (!newest_ || server.view().applied_index() > newest_->applied_index()) {
        if (newest_) add_changes(world, *newest_, server.view());
        newest_ = server.view();
    }
    if (server.leads() && std::exchange(term_, server.term()) != server.term())
        add_work_met(world, feature_of("new leader"));
}

void StatePairs::agent_step_begins(World& /*world*/, const NodeProcess& /*node*/,
                                   std::span<const client::Input> inputs) {
    agent_input_ = inputs.empty() ? 0 : inputs.front().index() + 1;
}

void StatePairs::agent_stepped(World& world, const NodeProcess& /*node*/,
                               std::span<const client::Effect> effects) {
    for (const client::Effect& effect : effects)
        add(world, feature_of("agent", agent_input_, effect.index()));
}

void StatePairs::step_performed(World& world, const Step& step,
                                std::optional<std::uint32_t> machine) {
    if (step.at && step.round > round_) {
        round_ = step.round;
        round_began_ = world.now() - *step.at;
    }
    if (!newest_) return;
    const Feature verb = feature_of(step.verb->form.name);
    const auto meet = [&](const state::AllocationPtr& row) {
        // Rows that have ended outnumber the others, and a step does nothing to them.
        if (!row->client_terminal()) add(world, feature_of(verb, state_of(row)));
    };
    if (machine && *machine >= world.servers.size()) {
        const NodeProcess& node = world.nodes[*machine - world.servers.size()];
        for_first_rows(newest_->allocations_on(node.id()), meet);
    } else if (!step[job_key].empty()) {
        const state::JobKey key = world.key_of(step[job_key]);
        for_first_rows(newest_->allocations_of(key), meet);
        add(world, feature_of(verb, state_of(newest_->latest_deployment(key))));
    }
}

}  // namespace drover::sim
