// Judges whether an entry is needed, and does what it says. See commit.hpp.
#include <algorithm>

#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"

namespace drover::sim {
namespace {

namespace promised = model::access;

constexpr std::string_view stamps = "create_index modify_index create_time modify_time";

// An entry for these tables either stores one row, or removes the row with a name.
template <class Kind>
bool is_stored_or_removed(const Commit& commit, const auto& row, const std::string& removed) {
    if (!removed.empty()) return !commit.after.find<Kind>(removed);
    const auto stored = commit.after.find<Kind>(row.name());
    return stored && promised::are_equal(*stored, row, stamps);
}

bool has_event(const Commit& commit, const schema::Node& node, const auto& change) {
    return !change.has_event() ||
           std::ranges::any_of(node.events(), [&](const schema::NodeEvent& one) {
               return one.create_index() == commit.after.applied_index() &&
                      one.message() == change.event().message() && !one.message().empty() &&
                      !one.subsystem().empty() && one.timestamp() != 0;
           });
}

bool has_effect_on_node(const Commit& commit) {
    const schema::Entry& entry = commit.entry;
    const auto holds = [&](const auto& change, const auto& condition) {
        const state::NodePtr node = commit.after.node(state::to_uuid(change.node_id()));
        return node && condition(*node) && has_event(commit, *node, change);
    };
    if (const auto& change = entry.change_node_status(); entry.has_change_node_status())
        return holds(change, [&](const auto& node) { return node.status() == change.status(); });
    if (const auto& change = entry.change_node_eligibility(); entry.has_change_node_eligibility()) {
        return holds(change, [&](const auto& node) {
            return node.scheduling_eligibility() == change.eligibility();
        });
    }
    if (const auto& change = entry.change_node_drain(); entry.has_change_node_drain()) {
        return holds(change, [&](const auto& node) {
            return node.has_drain_strategy() == change.has_strategy() &&
                   promised::are_equal(node.drain_strategy(), change.strategy());
        });
    }
    if (const Uuid id = state::to_uuid(entry.purge_node().node_id()); entry.has_purge_node())
        return !commit.after.node(id) && !commit.after.find<state::CsiNodes>(id);
    if (!entry.has_register_node()) return true;
    const schema::Node& sent = entry.register_node().node();
    const state::NodePtr node = commit.after.node(state::to_uuid(sent.id()));
    return node && node->modify_index() == commit.after.applied_index() &&
           (sent.computed_class().empty() || node->computed_class() == sent.computed_class()) &&
           promised::as_map(node->attributes()) == promised::as_map(sent.attributes()) &&
           promised::are_equal(node->node_resources(), sent.node_resources());
}

// A restart marks each running allocation of its groups, and a cancellation leaves no mark.
bool has_effect_on_allocations(const Commit& commit, const schema::JobRestart& restart) {
    for (const auto& row : commit.after.allocations_of({restart.namespace_(), restart.job_id()})) {
        ++commit.rows_read;
        const bool is_named = restart.groups().empty() ||
                              std::ranges::count(restart.groups(), row->body.task_group()) != 0;
        const bool is_marked = row->body.job_restart() == commit.after.applied_index();
        const bool runs = !row->terminal() && row->client_status == state::ClientStatus::running;
        if (is_marked && (!is_named || row->terminal())) return false;
        if (is_named && (restart.cancel() ? row->body.job_restart() != 0 : runs && !is_marked))
            return false;
    }
    return true;
}

bool has_effect_on_job(const Commit& commit) {
    const schema::Entry& entry = commit.entry;
    if (entry.has_restart_job()) return has_effect_on_allocations(commit, entry.restart_job());
    if (const auto& change = entry.change_job_stability(); entry.has_change_job_stability()) {
        const auto job =
            commit.after.job_version({change.namespace_(), change.job_id()}, change.version());
        return !job || job->stable() == change.stable();
    }
    if (const auto& change = entry.tag_job_version(); entry.has_tag_job_version()) {
        const auto versions = commit.after.job_versions({change.namespace_(), change.job_id()});
        return change.has_tag() == std::ranges::any_of(versions, [&](const state::JobPtr& job) {
                   const std::string& tag = job->version_tag().name();
                   return change.has_tag()
                              ? tag == change.tag().name() && job->version() == change.version()
                              : tag == change.remove();
               });
    }
    return std::ranges::all_of(entry.transition_allocations().transitions(), [&](const auto& one) {
        const state::AllocationPtr row =
            commit.after.allocation(state::to_uuid(one.allocation_id()));
        if (!row) return false;
        schema::DesiredTransition merged = row->body.desired_transition();
        merged.MergeFrom(one.transition());
        return promised::are_equal(merged, row->body.desired_transition()) &&
               row->body.alloc_modify_index() == commit.after.applied_index();
    });
}

bool has_effect_on_cluster(const Commit& commit) {
    const schema::Entry& entry = commit.entry;
    if (const auto& change = entry.change_namespace(); entry.has_change_namespace())
        return is_stored_or_removed<state::Namespaces>(commit, change.namespace_(),
                                                       change.remove());
    if (const auto& change = entry.change_node_pool(); entry.has_change_node_pool())
        return is_stored_or_removed<state::NodePools>(commit, change.pool(), change.remove());
    if (const auto& change = entry.change_quota(); entry.has_change_quota())
        return is_stored_or_removed<state::Quotas>(commit, change.quota(), change.remove());
    if (entry.has_change_scheduler_configuration()) {
        const auto &was = commit.before.scheduler_configuration(),
                   &now = commit.after.scheduler_configuration();
        return now && now->create_index() == (was ? was->create_index() : now->modify_index());
    }
    if (entry.has_change_feature_level())
        return commit.after.feature_level() == entry.change_feature_level().level();
    if (const auto& note = entry.note_departure(); entry.has_note_departure()) {
        const auto server = commit.after.find<state::Servers>(note.raft_id());
        return server && server->departure() == note.departure() &&
               server->departed_at_ns() == entry.wall_ns();
    }
    if (!entry.has_register_server()) return true;
    const schema::ServerInfo& sent = entry.register_server().server();
    const auto stored = commit.after.find<state::Servers>(sent.raft_id());
    if (entry.register_server().remove()) return !stored;
    return stored && promised::are_equal(*stored, sent, "create_index modify_index departed_at_ns");
}

// `service delete` removes one instance, and a report rewrites only those that have changed.
void check_catalog_changes(const Commit& commit) {
    if (const auto& removal = commit.entry.remove_service(); commit.entry.has_remove_service()) {
        const auto is_stored_in = [&](const state::StateView& view) {
            return view.find<state::Services>(
                       {{removal.namespace_(), removal.service_name()}, removal.id()}) != nullptr;
        };
        commit.require_refusal("catalog", "the removal of a service instance",
                               {{"not found", !is_stored_in(commit.before)}});
        commit.require("catalog", !is_stored_in(commit.after), "a removed service instance",
                       "is still stored");
    }
    commit.for_each_change<state::Services>([&](const auto& was, const auto& now) {
        if (!was || !now) return;
        const bool has_moved = was->address() != now->address() || was->port() != now->port() ||
                               was->datacenter() != now->datacenter() ||
                               !std::ranges::equal(was->tags(), now->tags());
        commit.require("catalog", !has_moved || now->modify_index() != was->modify_index(),
                       "service " + now->service_name(), "moves without a new modify index");
    });
}

bool changes_anything(const Commit& commit) {
    bool has_change = commit.changes.settings;
    state::for_each_kind([&]<class Kind>(Kind) {
        has_change =
            has_change || commit.before.digest(Kind::table) != commit.after.digest(Kind::table);
    });
    return has_change;
}

// Other requests of users and nodes may ask for what is so already.
bool must_change_something(const Commit& commit) {
    const schema::Entry& entry = commit.entry;
    const schema::AclChange& acl = entry.change_acl();
    return commit.is_automatic() || entry.change_host_volume().has_create() ||
           entry.change_host_volume().has_update() || entry.change_csi().has_start() ||
           entry.has_note_scaling() || entry.has_change_autopilot() ||
           entry.has_change_scheduler_configuration() || entry.has_change_deployment() ||
           entry.change_root_key().has_add() || acl.has_put_policy() || acl.has_put_role() ||
           acl.has_put_token() || acl.has_put_auth_method() || acl.has_put_binding_rule();
}

// The refusal ends with the ID of a stored object and "not found".
bool denies_stored_object(const Commit& commit) {
    constexpr std::string_view ending = " not found";
    if (!commit.refusal.ends_with(ending)) return false;
    const std::string_view name = commit.refusal.substr(0, commit.refusal.size() - ending.size());
    const auto id = Uuid::from_text(name.substr(name.rfind(' ') + 1));
    const state::StateView& view = commit.before;
    return id && (view.node(*id) || view.allocation(*id) || view.deployment(*id));
}

}  // namespace

void check_effects(const Commit& commit) {
    const schema::Entry& entry = commit.entry;
    const auto* const body = schema::Entry::descriptor()->FindFieldByNumber(entry.body_case());
    const auto require =
        commit.rules_for("records", "the entry \"" + promised::in_words(body->name()) + "\"");
    check_catalog_changes(commit);
    // Without an earlier entry in flight, the leader has decided on the state that gets this one.
    const bool has_raced = commit.bases.size() != 1;
    if (!commit.refusal.empty()) {
        require(!denies_stored_object(commit),
                "is refused for a false reason: " + std::string{commit.refusal});
        return require(has_raced || !commit.is_automatic(),
                       "of the leader is refused: " + std::string{commit.refusal});
    }
    // A repeated dispatch gets the child that exists.
    if (!entry.register_job().job().dispatch_idempotency_token().empty()) return;
    require(has_raced || !must_change_something(commit) || changes_anything(commit),
            "changes nothing");
    require(
        has_effect_on_node(commit) && has_effect_on_job(commit) && has_effect_on_cluster(commit),
        "is not refused, and does not have its effect");
    for (const promised::Message* const part :
         promised::parts_of(schema::Entry::GetReflection()->GetMessage(entry, body))) {
        if (part->GetDescriptor() != schema::Evaluation::descriptor()) continue;
        const auto& evaluation = static_cast<const schema::Evaluation&>(*part);
        require(commit.after.evaluation(state::to_uuid(evaluation.id())) != nullptr,
                "does not store its evaluation");
    }
}

}  // namespace drover::sim
