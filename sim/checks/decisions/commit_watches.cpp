// A change of an object ends each blocking query that shows the object. See commit.hpp.
#include <set>
#include <tuple>

#include "engine/state/query/query.hpp"
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/model/access/messages.hpp"

namespace drover::sim {
namespace {

// A kind of query or of view, and the ID that it names. A list names none.
using Watch = std::pair<const char*, std::string_view>;
using Watches = std::vector<Watch>;

Watches watches_of(const schema::Job& job) {
    return {{"list_jobs", {}},
            {"job_statuses", {}},
            {"job", job.id()},
            {"fuzzy_search", {}},
            {"JOBS", {}}};
}
Watches watches_of(const schema::JobSummary& summary) {
    return {{"list_jobs", {}}, {"job_summary", summary.job_id()}};
}
Watches watches_of(const schema::Evaluation& one) {
    return {{"list_evaluations", {}},
            {"evaluation", one.id()},
            {"job_evaluations", one.job_id()},
            {"EVALUATIONS", {}}};
}
Watches watches_of(const schema::Deployment& one) {
    return {{"list_deployments", {}},
            {"deployment", one.id()},
            {"job_deployments", one.job_id()},
            {"DEPLOYMENTS", {}}};
}
Watches watches_of(const schema::Node& node) {
    return {{"list_nodes", {}}, {"node", node.id()}, {"NODE_MAP", {}}};
}
Watches watches_of(const schema::Variable& variable) {
    return {{"list_variables", {}}, {"variable", variable.path()}, {"VARIABLES", {}}};
}
Watches watches_of(const schema::ServiceRegistration& one) {
    return {{"list_services", {}},
            {"service", one.service_name()},
            {"job_services", one.job_id()},
            {"allocation_services", one.alloc_id()},
            {"SERVICES", {}}};
}
Watches watches_of(const schema::HostVolume& one) {
    return {{"list_host_volumes", {}},
            {"host_volume", one.id()},
            {"node_work", one.node_id()},
            {"HOST_VOLUMES", {}}};
}
Watches watches_of(const schema::CsiVolume& volume) {
    return {{"list_csi_volumes", {}}, {"csi_volume", volume.id()}, {"CSI_VOLUMES", {}}};
}
Watches watches_of(const schema::CsiAttachment& one) {
    return {{"csi_volume", one.volume_id()},
            {"node_work", one.node_id()},
            {"node_work", one.controller_id()}};
}
Watches watches_of(const schema::CsiOperation& one) {
    return {{"csi_operation", one.id()}, {"node_work", one.controller_id()}};
}

// The ID is the whole body of a query, or the first field of that body.
schema::Query query_of(const Watch& watch) {
    schema::Query query;
    if (schema::ViewQuery::Kind kind{}; schema::ViewQuery::Kind_Parse(watch.first, &kind)) {
        query.mutable_view()->set_kind(kind);
        return query;
    }
    google::protobuf::Message* body = &query;
    const auto* field = schema::Query::descriptor()->FindFieldByName(watch.first);
    if (field->message_type() != nullptr) {
        body = schema::Query::GetReflection()->MutableMessage(body, field);
        if (watch.second.empty()) return query;
        field = body->GetDescriptor()->field(0);
    }
    body->GetReflection()->SetString(body, field, std::string{watch.second});
    return query;
}

// A node gets work only once it is registered, and CSI work only once it has listed a plugin.
bool takes_work(const state::StateView& view, std::string_view table, const Uuid& node) {
    return view.node(node) && (!table.starts_with("csi") || view.find<state::CsiNodes>(node));
}

// The rows of one entry share most of their queries. This has the kind, the namespace and the ID.
using Asked = std::set<std::tuple<std::string_view, std::string, std::string>>;

void check_woken(const Commit& commit, std::string_view table, std::string_view space,
                 const Watches& watches, Asked& asked) {
    for (const Watch& watch : watches) {
        if (!asked.emplace(watch.first, space, watch.second).second) continue;
        const schema::Query query = query_of(watch);
        if (query.has_node_work() && !takes_work(commit.after, table, state::to_uuid(watch.second)))
            continue;
        state::Watchers readers;
        readers.add(1, state::watch_keys(commit.before, space, query));
        commit.require(
            "readers",
            state::watch_index(commit.after, space, query) == commit.after.applied_index() &&
                !readers.woken(commit.changes).empty(),
            watch.first, "goes on blocking despite a change");
    }
}

// Returns the number of queries.
std::size_t check_all_woken(const Commit& commit) {
    const std::uint64_t index = commit.after.applied_index();
    Asked asked;
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if constexpr (requires(typename Kind::Pointer row) { watches_of(*row); }) {
            if (Kind::name == state::JobVersions::name) return;
            commit.for_each_change<Kind>([&](const auto&, const auto& now) {
                if (now && now->modify_index() == index)
                    check_woken(commit, Kind::name, model::access::space_of(*now), watches_of(*now),
                                asked);
            });
        }
    });
    commit.for_each_change<state::Allocations>([&](const auto&, const state::AllocationPtr& now) {
        if (!now || now->body.modify_index() != index) return;
        const std::string id = now->id.raw(), node = now->node_id.raw();
        Watches watches{{"list_allocations", {}},
                        {"allocation", id},
                        {"job_allocations", now->job->id()},
                        {"node_allocations", node},
                        {"evaluation_allocations", now->body.eval_id()}};
        if (!now->body.deployment_id().empty())
            watches.emplace_back("deployment_allocations", now->body.deployment_id());
        if (now->body.alloc_modify_index() == index) watches.emplace_back("node_work", node);
        check_woken(commit, "allocations", now->job->namespace_(), watches, asked);
    });
    // A node expands the volumes that it has mounted, and a controller's work ends with a result.
    for (const auto& one : commit.after.tables().of<state::CsiAttachments>().all()) {
        const auto key = state::CsiAttachments::key(*one).first;
        const auto was = commit.before.find<state::CsiVolumes>(key);
        const auto now = commit.after.find<state::CsiVolumes>(key);
        if (was && now && was->capacity() != now->capacity())
            check_woken(commit, "csi_volumes", "", {{"node_work", one->node_id()}}, asked);
    }
    commit.for_each_change<state::CsiOperations>([&](const auto& was, const auto& now) {
        if (was && now && was->controller_id() != now->controller_id() && now->has_result())
            check_woken(commit, "csi_operations", "", {{"node_work", was->controller_id()}}, asked);
    });
    if (commit.before.scheduler_configuration() != commit.after.scheduler_configuration())
        check_woken(commit, "settings", "", {{"scheduler_configuration", {}}}, asked);
    return asked.size();
}

// The event stream, the leader's watchers and all other queries learn of a row from this list.
void check_listed_changes(const Commit& commit) {
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if (Kind::name == state::JobVersions::name) return;  // they count as changes of their job
        std::set<typename Kind::Key> listed;
        for (const auto& row : commit.changes.of<Kind>()) listed.insert(Kind::key(*row));
        commit.for_each_change<Kind>([&](const auto& was, const auto& now) {
            commit.require("readers", listed.contains(Kind::key(now ? *now : *was)), Kind::name,
                           "has a changed row that wakes no reader");
        });
    });
}

}  // namespace

// The index of a job's query depends on all its rows, which the rules before have counted.
void check_watches(const Commit& commit) {
    commit.world.part<ModelReader>().sample(commit.world, "watches", false, [&] {
        check_listed_changes(commit);
        return 30 * check_all_woken(commit) + 10 * commit.rows_read;
    });
}

}  // namespace drover::sim
