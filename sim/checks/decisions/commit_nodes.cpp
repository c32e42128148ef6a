// Judges the status, the eligibility and the drains of nodes. See commit.hpp.
#include <algorithm>
#include <set>

#include "engine/state/features.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/heartbeat_log.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/placement/fleet.hpp"

namespace drover::sim {
namespace {

void check_drain(const Commit& commit, const schema::Node& was, const schema::Node& now) {
    const auto require = commit.rules_for("drained", now.name());
    const schema::NodeDrainChange& change = commit.entry.change_node_drain();
    const bool is_eligible = now.scheduling_eligibility() == "eligible";
    if (was.has_drain_strategy() || now.has_drain_strategy()) {
        const char* const end = commit.is_automatic() ? "complete" : "canceled";
        const schema::DrainMetadata& shown = now.last_drain();
        require(shown.status() == (now.has_drain_strategy() ? "draining" : end) &&
                    shown.started_at() != 0 && shown.updated_at() == commit.entry.wall_ns(),
                "shows a wrong last drain");
    }
    if (now.has_drain_strategy()) {
        const schema::DrainStrategy& drain = now.drain_strategy();
        require(!is_eligible, "is eligible during its drain");
        return require(drain.deadline() <= 0 ||
                           drain.force_deadline() - drain.deadline() == commit.entry.wall_ns(),
                       "gets the wrong drain deadline");
    }
    require(is_eligible == (change.mark_eligible() || was.scheduling_eligibility() == "eligible"),
            "has the wrong eligibility after its drain");
    if (!commit.is_automatic() || !was.has_drain_strategy()) return;
    require(!is_eligible, "becomes eligible by itself");
    for (const state::AllocationPtr& row : commit.after.allocations_on(state::to_uuid(now.id()))) {
        const bool may_stay =
            was.drain_strategy().ignore_system_jobs() && model::is_per_node(*row->job);
        require(row->terminal() || row->body.desired_transition().migrate() || may_stay,
                "keeps an allocation after its drain");
    }
}

void check_missed_heartbeat(const Commit& commit, const schema::Node& now) {
    const Uuid id = state::to_uuid(now.id());
    const auto& heartbeats = commit.world.part<HeartbeatLog>();
    commit.require("heartbeat",
                   heartbeats.has_expired(commit.world, commit.leader, id, commit.proposed_at),
                   now.name(), "is " + now.status() + " despite its heartbeats");
    const auto has_this_status = [&](const state::StateView& view) {
        const state::NodePtr node = view.node(id);
        if (!node || node->status() == "initializing") return now.status() == "down";
        const bool is_awaited =
            std::ranges::any_of(view.allocations_on(id), [&](const state::AllocationPtr& row) {
                const model::Instance one = commit.world.part<ModelReader>().instance(row);
                const WallTime since = one.is("unknown")
                                           ? model::away_since(one).value_or(commit.time())
                                           : commit.time();
                const Duration limit = model::disconnect_rules_of(one).lost_after;
                return one.is_live() && limit > Duration{} && since + limit > commit.time();
            });
        return now.status() == (is_awaited ? "disconnected" : "down");
    };
    commit.require("heartbeat", std::ranges::any_of(commit.bases, has_this_status), now.name(),
                   "is " + now.status() + ", which does not fit the lost_after of its allocations");
}

// "A node that returns is `initializing` ... until it has reported the ones that it has."
void check_return(const Commit& commit, const schema::Node& now) {
    const Uuid id = state::to_uuid(now.id());
    const auto may_be_ready = [&](const state::StateView& view) {
        const state::NodePtr node = view.node(id);
        if (!node || node->status() == "ready") return true;
        return node->status() != "disconnected" &&
               (node->last_alloc_update_index() > node->last_missed_heartbeat_index() ||
                std::ranges::all_of(view.allocations_on(id), &state::AllocationRow::terminal));
    };
    commit.require("heartbeat", std::ranges::any_of(commit.bases, may_be_ready), now.name(),
                   "is ready before it has reported its allocations");
}

// `node status` shows an event for each drain and each missed heartbeat.
void check_node_history(const Commit& commit, const schema::Node& was, const schema::Node& now) {
    const auto require = commit.rules_for("records", now.name());
    const bool has_new_status = was.status() != now.status();
    const auto seconds = std::chrono::floor<std::chrono::seconds>(Duration{commit.entry.wall_ns()});
    if (has_new_status || !commit.entry.has_change_node_status())
        require(
            now.status_updated_at() == (has_new_status ? seconds.count() : was.status_updated_at()),
            "has a wrong time of its status");
    require(
        now.events_size() >= was.events_size() && (now.has_last_drain() || !was.has_last_drain()),
        "loses its history");
    if (was.has_drain_strategy() == now.has_drain_strategy() &&
        !(has_new_status && commit.is_automatic()))
        return;
    require(std::ranges::count(now.events(), commit.after.applied_index(),
                               &schema::NodeEvent::create_index) != 0,
            "changes without an event");
}

// These two indexes tell whether a node has reported its allocations since it was away.
void check_absence(const Commit& commit, const schema::Node& was, const schema::Node& now) {
    const auto is_away = [](const schema::Node& node) {
        return model::is_unreachable(node.status());
    };
    std::uint64_t missed_at = was.last_missed_heartbeat_index();
    if (is_away(now) && !is_away(was)) missed_at = commit.after.applied_index();
    if (now.status() == "ready" && was.status() != "ready") missed_at = 0;
    commit.require("records",
                   now.last_missed_heartbeat_index() == missed_at &&
                       now.last_alloc_update_index() >= was.last_alloc_update_index(),
                   now.name(), "forgets its missed heartbeat or its last report");
}

// The scheduler tests a constraint once for each class.
void check_computed_class(const Commit& commit, const schema::Node& node) {
    const auto traits_of = [](const schema::Node& one) {
        std::set<std::string> traits{one.datacenter() + "/" + one.node_pool() + "/" +
                                     one.node_class()};
        for (const auto* const pairs : {&one.attributes(), &one.meta()}) {
            for (const schema::StringPair& pair : *pairs) {
                if (!pair.key().starts_with("unique.")) traits.insert(pair.SerializeAsString());
            }
        }
        return traits;
    };
    // The other nodes of the class were compared when they registered, so one stands for all.
    for (const state::NodePtr& other : commit.after.nodes()) {
        ++commit.rows_read;
        if (other->computed_class() == node.computed_class() && other->id() != node.id())
            return commit.require("constraints", traits_of(*other) == traits_of(node), node.name(),
                                  "shares its computed class with the different " + other->name());
    }
}

// A node is ready again only after a report, so each report must count.
void check_reporters(const Commit& commit) {
    for (const schema::Allocation& report : commit.entry.update_allocations().allocations()) {
        const Uuid id = state::to_uuid(report.id());
        const state::AllocationPtr row = commit.after.allocation(id);
        const state::NodePtr node = row ? commit.after.node(row->node_id) : nullptr;
        if (node && row != commit.before.allocation(id))
            commit.require("records",
                           node->last_alloc_update_index() > node->last_missed_heartbeat_index(),
                           node->name(), "forgets its last report");
    }
}

// The feature level that introduces pools and namespaces makes objects of the names in use.
void check_adopted_names(const Commit& commit) {
    if (commit.after.feature_level() < state::names_level) return;
    const auto require_pool = [&](const std::string& name) {
        commit.require(
            "records",
            name == "default" || name == "all" || commit.after.find<state::NodePools>(name),
            "node pool " + name, "is in use, but is not stored");
    };
    for (const state::NodePtr& node : commit.after.nodes()) require_pool(node->node_pool());
    for (const state::JobPtr& job : commit.after.jobs()) {
        require_pool(job->node_pool());
        commit.require("records", !lacks_namespace(commit.after, job->namespace_()),
                       "namespace " + job->namespace_(), "is in use, but is not stored");
    }
}

}  // namespace

void check_node_changes(const Commit& commit) {
    check_reporters(commit);
    if (commit.before.feature_level() < state::names_level) check_adopted_names(commit);
    commit.for_each_change<state::Nodes>([&](const state::NodePtr& was, const state::NodePtr& now) {
        if (now && commit.entry.has_register_node()) check_computed_class(commit, *now);
        if (!was || !now) return;
        check_node_history(commit, *was, *now);
        check_absence(commit, *was, *now);
        if (commit.entry.has_change_node_drain()) return check_drain(commit, *was, *now);
        const std::string& eligibility = commit.entry.has_change_node_eligibility()
                                             ? commit.entry.change_node_eligibility().eligibility()
                                             : was->scheduling_eligibility();
        commit.require("records",
                       now->scheduling_eligibility() == eligibility &&
                           now->has_drain_strategy() == was->has_drain_strategy(),
                       now->name(), "loses its eligibility setting or its drain");
        if (was->status() != "ready" && now->status() == "ready") check_return(commit, *now);
        if (commit.is_automatic() && commit.entry.has_change_node_status() &&
            was->status() != now->status())
            check_missed_heartbeat(commit, *now);
    });
}

}  // namespace drover::sim
