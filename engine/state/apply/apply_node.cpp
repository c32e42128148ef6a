// Nodes and servers: registration, status, eligibility, events.
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {

namespace {

constexpr int events_kept = 10;
constexpr std::int64_t ns_per_second = 1'000'000'000;

void append_event(schema::Node& node, schema::NodeEvent event, std::uint64_t index) {
    event.set_create_index(index);
    *node.add_events() = std::move(event);
    int surplus = node.events_size() - events_kept;
    if (surplus > 0) node.mutable_events()->DeleteSubrange(0, surplus);
}

schema::NodeEvent cluster_event(std::string message, std::int64_t wall_ns) {
    schema::NodeEvent event;
    event.set_message(std::move(message));
    event.set_subsystem("Cluster");
    event.set_timestamp(wall_ns);
    return event;
}

// What servers know better than the node's own report.
void keep_known(schema::Node& node, const schema::Node& stored) {
    node.set_create_index(stored.create_index());
    node.set_status(stored.status());
    node.set_status_description(stored.status_description());
    node.set_status_updated_at(stored.status_updated_at());
    node.set_scheduling_eligibility(stored.scheduling_eligibility());
    if (node.computed_class().empty()) node.set_computed_class(stored.computed_class());
    if (node.secret_id().empty()) node.set_secret_id(stored.secret_id());
    node.clear_drain_strategy();
    if (stored.has_drain_strategy()) *node.mutable_drain_strategy() = stored.drain_strategy();
    node.clear_last_drain();
    if (stored.has_last_drain()) *node.mutable_last_drain() = stored.last_drain();
    *node.mutable_events() = stored.events();
    node.set_last_missed_heartbeat_index(
        std::max(node.last_missed_heartbeat_index(), stored.last_missed_heartbeat_index()));
    node.set_last_alloc_update_index(
        std::max(node.last_alloc_update_index(), stored.last_alloc_update_index()));
}

void introduce(schema::Node& node, const Context& context) {
    node.set_create_index(context.index());
    if (node.status().empty()) node.set_status("initializing");
    node.set_status_updated_at(context.wall_ns / ns_per_second);
    // Servers of earlier levels make every new node eligible, and all must apply an entry alike.
    const bool asks_to_wait = context.tables().feature_level >= catalog_level &&
                              node.scheduling_eligibility() == "ineligible";
    const bool is_ineligible = node.has_drain_strategy() || asks_to_wait;
    node.set_scheduling_eligibility(is_ineligible ? "ineligible" : "eligible");
    node.clear_events();
    append_event(node, cluster_event("Node registered", context.wall_ns), context.index());
}

// Whoever registered it wants its pool to be made, or else it waits for somebody to make it.
void provide_pool(Context& context, schema::Node& node, bool create) {
    if (may_name_pool(context.tables(), node.node_pool())) return;
    if (!create) {
        append_event(node, cluster_event("Node waiting for pool", context.wall_ns),
                     context.index());
        return;
    }
    auto pool = std::make_shared<schema::NodePool>();
    pool->set_name(node.node_pool());
    pool->set_create_index(context.index());
    pool->set_modify_index(context.index());
    context.write.put<NodePools>(std::move(pool));
}

bool unresponsive(const std::string& status) {
    return status == "down" || status == "disconnected";
}

void set_status(schema::Node& node, const std::string& status, std::uint64_t index) {
    if (unresponsive(status) && !unresponsive(node.status())) {
        node.set_last_missed_heartbeat_index(index);
    }
    if (status == "ready" && node.status() != "ready") node.set_last_missed_heartbeat_index(0);
    node.set_status(status);
}

Result<void> unknown_node(const std::string& raw_id) {
    return fail(Errc::not_found, "node " + to_uuid(raw_id).text() + " not found");
}

Result<void> bad_value(const char* field, const std::string& value, const char* allowed) {
    return fail(Errc::invalid_argument, std::string{"node "} + field + " \"" + value +
                                            "\" is not known: use one of " + allowed);
}

}  // namespace

Result<void> apply_body(Context& context, const schema::NodeRegistration& body) {
    if (auto checked = check_id("a node", body.node().id()); !checked) return checked;
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    schema::Node node = body.node();
    if (node.node_pool().empty()) node.set_node_pool("default");
    NodePtr stored = context.node(to_uuid(node.id()));
    if (stored)
        keep_known(node, *stored);
    else
        introduce(node, context);
    provide_pool(context, node, body.create_node_pool());
    node.set_modify_index(context.index());
    context.write.put<Nodes>(std::make_shared<schema::Node>(std::move(node)));
    review_csi_node(context, to_uuid(body.node().id()));
    upsert_evaluations(context, body.evaluations());
    return {};
}

Result<void> apply_body(Context& context, const schema::NodeStatusChange& body) {
    NodePtr stored = context.node(to_uuid(body.node_id()));
    if (!stored) return unknown_node(body.node_id());
    bool responsive = body.status() == "initializing" || body.status() == "ready";
    if (!responsive && !unresponsive(body.status())) {
        return bad_value("status", body.status(), "initializing, ready, down, disconnected");
    }
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    auto node = std::make_shared<schema::Node>(*stored);
    set_status(*node, body.status(), context.index());
    if (!responsive) deregister_services_of_node(context, to_uuid(body.node_id()));
    if (!responsive) mark_volumes_unavailable(context, *node, "its node is down");
    node->set_status_updated_at(body.updated_at_s() != 0 ? body.updated_at_s()
                                                         : context.wall_ns / ns_per_second);
    if (body.has_event()) append_event(*node, body.event(), context.index());
    node->set_modify_index(context.index());
    context.write.put<Nodes>(std::move(node));
    review_csi_node(context, to_uuid(body.node_id()));
    upsert_evaluations(context, body.evaluations());
    return {};
}

Result<void> apply_body(Context& context, const schema::NodePurge& body) {
    const Uuid id = to_uuid(body.node_id());
    if (!context.node(id)) return unknown_node(body.node_id());
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    if (auto checked = check_purge_of_csi_node(context.tables(), id); !checked) return checked;
    deregister_services_of_node(context, id);
    erase_node(context, id);
    upsert_evaluations(context, body.evaluations());
    return {};
}

Result<void> apply_body(Context& context, const schema::NodeEligibilityChange& body) {
    NodePtr stored = context.node(to_uuid(body.node_id()));
    if (!stored) return unknown_node(body.node_id());
    bool eligible = body.eligibility() == "eligible";
    if (!eligible && body.eligibility() != "ineligible") {
        return bad_value("eligibility", body.eligibility(), "eligible, ineligible");
    }
    if (eligible && stored->has_drain_strategy()) {
        return fail(Errc::conflict,
                    "can not set node's scheduling eligibility to eligible while it is draining");
    }
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    auto node = std::make_shared<schema::Node>(*stored);
    node->set_scheduling_eligibility(body.eligibility());
    if (body.has_event()) append_event(*node, body.event(), context.index());
    node->set_modify_index(context.index());
    context.write.put<Nodes>(std::move(node));
    upsert_evaluations(context, body.evaluations());
    return {};
}

namespace {

void note_drain(schema::Node& node, const schema::NodeDrainChange& body, bool went_on) {
    schema::DrainMetadata& noted = *node.mutable_last_drain();
    if (body.has_strategy()) {
        if (!went_on) noted.set_started_at(body.updated_at_ns());
        noted.set_status("draining");
    } else {
        noted.set_status(body.outcome());
    }
    noted.set_updated_at(body.updated_at_ns());
    if (body.meta_size() > 0) *noted.mutable_meta() = body.meta();
}

}  // namespace

Result<void> apply_body(Context& context, const schema::NodeDrainChange& body) {
    NodePtr stored = context.node(to_uuid(body.node_id()));
    if (!stored) return unknown_node(body.node_id());
    if (!body.has_strategy() && body.outcome() != "complete" && body.outcome() != "canceled") {
        return bad_value("drain outcome", body.outcome(), "complete, canceled");
    }
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    auto node = std::make_shared<schema::Node>(*stored);
    if (body.has_strategy() || stored->has_drain_strategy()) {
        note_drain(*node, body, stored->has_drain_strategy());
    }
    if (body.has_strategy()) {
        *node->mutable_drain_strategy() = body.strategy();
        node->set_scheduling_eligibility("ineligible");
    } else {
        node->clear_drain_strategy();
        if (body.mark_eligible()) node->set_scheduling_eligibility("eligible");
    }
    if (body.has_event()) append_event(*node, body.event(), context.index());
    node->set_modify_index(context.index());
    context.write.put<Nodes>(std::move(node));
    upsert_evaluations(context, body.evaluations());
    return {};
}

namespace {

std::string title(const schema::ServerInfo& server) {
    const std::string release = server.release().empty() ? "unknown" : server.release();
    return server.name() + " (release " + release + ")";
}

}  // namespace

std::string servers_without(const Tables& tables, std::uint32_t level) {
    std::string without;
    for (const ServerPtr& server : tables.of<Servers>().all()) {
        if (supports(*server, level) || server->departure() != schema::STAYS) continue;
        without += (without.empty() ? "" : ", ") + title(*server);
    }
    return without;
}

// A server that went back to a release without the cluster's level could not apply what is in the
// log: it is told so, and what it said when it could stays in the table.
Result<void> apply_body(Context& context, const schema::ServerRegistration& body) {
    std::uint64_t raft_id = body.server().raft_id();
    if (raft_id == 0) return fail(Errc::invalid_argument, "a server needs a raft_id above 0");
    const auto* stored = context.tables().of<Servers>().find(raft_id);
    if (body.remove()) {
        if (stored == nullptr) {
            return fail(Errc::not_found, "server " + std::to_string(raft_id) + " not found");
        }
        context.write.erase<Servers>(raft_id);
        return {};
    }
    const std::uint32_t level = effective_level(context.tables().feature_level);
    if (!supports(body.server(), level)) {
        return fail(Errc::unsupported,
                    title(body.server()) + " does not support the cluster's feature " +
                        level_text(level) + "; start a release that does on that server");
    }
    auto row = std::make_shared<schema::ServerInfo>(body.server());
    row->set_create_index(stored != nullptr ? (*stored)->create_index() : context.index());
    row->set_modify_index(context.index());
    // That it failed once is remembered: it has to show that it stays. Leaving in order is no
    // failure.
    if (stored != nullptr && (*stored)->departure() != schema::LEFT) {
        row->set_departed_at_ns((*stored)->departed_at_ns());
    }
    context.write.put<Servers>(std::move(row));
    return {};
}

// A member that never made itself known gets a row all the same: without one it could not return.
Result<void> apply_body(Context& context, const schema::DepartureNote& body) {
    if (body.raft_id() == 0)
        return fail(Errc::invalid_argument, "a server needs a raft_id above 0");
    const auto* stored = context.tables().of<Servers>().find(body.raft_id());
    auto row = stored != nullptr ? std::make_shared<schema::ServerInfo>(**stored)
                                 : std::make_shared<schema::ServerInfo>();
    row->set_raft_id(body.raft_id());
    if (stored == nullptr) row->set_create_index(context.index());
    row->set_departure(body.departure());
    row->set_departed_at_ns(context.wall_ns);
    row->set_modify_index(context.index());
    context.write.put<Servers>(std::move(row));
    return {};
}

// A configuration that was never stored has the index 1, as every empty table has.
Result<void> apply_body(Context& context, const schema::AutopilotChange& body) {
    const auto* const stored = context.tables().of<AutopilotSettings>().find(OnlyRow::only);
    const std::uint64_t index = stored != nullptr ? (*stored)->modify_index() : 1;
    if (body.enforce_index() && body.modify_index() != index) {
        return fail(Errc::conflict, "the autopilot configuration has the index " +
                                        std::to_string(index) + ", not " +
                                        std::to_string(body.modify_index()) + "; read it again");
    }
    auto row = std::make_shared<schema::AutopilotConfiguration>(body.configuration());
    row->set_create_index(stored != nullptr ? (*stored)->create_index() : context.index());
    row->set_modify_index(context.index());
    context.write.put<AutopilotSettings>(std::move(row));
    return {};
}

// Decided here and not by the proposer: a server may have gone back, or come, since it looked.
Result<void> apply_body(Context& context, const schema::FeatureLevelChange& body) {
    std::uint32_t now = context.tables().feature_level;
    if (body.level() < now) {
        return fail(Errc::conflict, "the feature level is " + std::to_string(now) +
                                        " and never goes down; asked for " +
                                        std::to_string(body.level()));
    }
    const std::string without = servers_without(context.tables(), body.level());
    if (!without.empty()) {
        return fail(Errc::conflict, "feature level " + std::to_string(body.level()) +
                                        " is not supported by " + without +
                                        "; upgrade these servers, or remove them from the cluster");
    }
    context.write.set_feature_level(body.level());
    if (effective_level(now) < names_level && body.level() >= names_level) {
        adopt_names(context.write);
    }
    return {};
}

Result<void> apply_body(Context& context, const schema::Rehearsal&) {
    context.write.set_rehearsals(context.tables().rehearsals + 1);
    return {};
}

std::span<const Applier> node_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::register_node>(schema::Entry::kRegisterNode),
        applier<&schema::Entry::change_node_status>(schema::Entry::kChangeNodeStatus),
        applier<&schema::Entry::change_node_eligibility>(schema::Entry::kChangeNodeEligibility),
        applier<&schema::Entry::change_node_drain>(schema::Entry::kChangeNodeDrain),
        applier<&schema::Entry::purge_node>(schema::Entry::kPurgeNode),
        applier<&schema::Entry::fence_node>(schema::Entry::kFenceNode),
    };
    return table;
}

std::span<const Applier> cluster_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::register_server>(schema::Entry::kRegisterServer),
        applier<&schema::Entry::note_departure>(schema::Entry::kNoteDeparture),
        applier<&schema::Entry::change_autopilot>(schema::Entry::kChangeAutopilot),
        applier<&schema::Entry::change_feature_level>(schema::Entry::kChangeFeatureLevel),
        applier<&schema::Entry::rehearse>(schema::Entry::kRehearse),
        applier<&schema::Entry::change_scheduler_configuration>(
            schema::Entry::kChangeSchedulerConfiguration),
        applier<&schema::Entry::stage_restoration>(schema::Entry::kStageRestoration),
    };
    return table;
}

}  // namespace drover::state
