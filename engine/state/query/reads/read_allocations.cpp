// Reads of allocations: the list, a single one, and those of a job, node, evaluation or deployment.
#include <algorithm>
#include <array>
#include <set>

#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/task_events.hpp"
#include "engine/schema/server.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/node_work.hpp"
#include "engine/state/query/job_stub.hpp"
#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_csi.hpp"
#include "engine/state/rules/host_volumes.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "engine/state/rules/start_waits.hpp"

namespace drover::state {
namespace {

// Collects allocations into the response, with one copy of each job that they were placed for.
class Collector {
public:
    explicit Collector(const ReadContext& context)
        : query_{context.query},
          acl_filter_{context.acl_filter},
          into_{*context.response.mutable_allocations()} {}

    void add(const AllocationPtr& row) {
        if (!acl_filter_.sees(*row)) return;
        *into_.add_allocations() = shown(row->body);
        add_job(*row);
    }
    // Omits the placement metrics, which nodes do not need and lists do not show.
    void add_without_metrics(const AllocationPtr& row) {
        if (!acl_filter_.sees(*row)) return;
        const auto bit = [](bool is_set, int field) { return std::uint64_t{is_set} << field; };
        const schema::JobStubs& stubs = query_.job_stubs();
        schema::Allocation& added = *into_.add_allocations();
        row->body.unpack_into(
            added,
            bit(true, schema::Allocation::kMetricsFieldNumber) |
                bit(stubs.omits_resources(), schema::Allocation::kAllocatedResourcesFieldNumber) |
                bit(stubs.omits_task_states(), schema::Allocation::kTaskStatesFieldNumber));
        schema::show_task_events(added);
        add_job(*row);
    }

private:
    void add_job(const AllocationRow& row) {
        if (seen_.insert(row.job.get()).second) copy_job(*row.job, query_, *into_.add_jobs());
    }

    const Query& query_;
    const AclFilter& acl_filter_;
    schema::AllocationList& into_;
    std::set<const schema::Job*> seen_;  // for lookups only, never iterated
};

// Whether the filter contains "Job" other than in "JobID". A false positive only costs time.
bool may_select_job(std::string_view filter) {
    for (std::size_t at = filter.find("Job"); at != filter.npos; at = filter.find("Job", at + 1)) {
        if (!filter.substr(at).starts_with("JobID")) return true;
    }
    return false;
}

// Attaches the job before filtering. The copy is expensive, so only filters on the job use this.
bool passes_with_job(const ReadContext& context, const AllocationPtr& row) {
    ReadContext unfiltered = context;
    unfiltered.filter = nullptr;
    if (!unfiltered.passes(row)) return false;
    schema::Allocation whole = shown(row->body);
    if (context.acl_filter.may_read_jobs(whole.namespace_())) *whole.mutable_job() = *row->job;
    return context.budget.count(whole.job().ByteSizeLong() / 16) && context.filter->matches(whole);
}

void list_all(const ReadContext& context) {
    Collector out{context};
    const bool needs_job = context.filter != nullptr && may_select_job(context.query.filter());
    const auto wanted = [&](const AllocationPtr& row) {
        return context.selects(row->body.namespace_()) &&
               (needs_job ? passes_with_job(context, row) : context.passes(row));
    };
    context.response.set_next_token(
        list_by_id(context.view.tables().of<Allocations>(), context.query, wanted,
                   [&out](const AllocationPtr& row) { out.add_without_metrics(row); }));
}

void show_one(const ReadContext& context) {
    const AllocationPtr row = context.view.allocation(to_uuid(context.query.allocation()));
    if (!row) return refuse(context.response, Errc::not_found, "alloc not found");
    *context.response.mutable_allocation() = shown(row->body);
    *context.response.mutable_allocation()->mutable_job() = *row->job;
}

void list_of_job(const ReadContext& context) {
    const JobKey key = context.job(context.query.job_allocations().job_id());
    const JobPtr current = context.view.job(key);
    const bool all = context.query.job_allocations().all() || !current;
    Collector out{context};
    for (const AllocationPtr& row : context.view.allocations_of(key)) {
        if (all || row->job->create_index() == current->create_index()) {
            out.add_without_metrics(row);
        }
    }
}

void list_of_node(const ReadContext& context) {
    Collector out{context};
    for (const auto& row : context.view.allocations_on(to_uuid(context.query.node_allocations()))) {
        out.add(row);
    }
}

void list_without_metrics(const ReadContext& context, const std::vector<AllocationPtr>& rows) {
    Collector out{context};
    for (const AllocationPtr& row : rows) out.add_without_metrics(row);
}

// The answer changes with the `Rows` of the owner whose ID is in the query's field `Named`.
template <WatchScope scope, auto Named, auto Rows>
constexpr Read read_owned(Query::KindCase kind, void (*answer)(const ReadContext&)) {
    return {kind, answer,
            [](const StateView& view, const ReadRequest& question) {
                return of_rows(view, Table::allocations,
                               (view.*Rows)(to_uuid((question.query.*Named)())));
            },
            [](const ReadRequest& question) -> std::vector<WatchKey> {
                return {watch_by(Table::allocations, scope, to_uuid((question.query.*Named)()))};
            }};
}

void list_of_evaluation(const ReadContext& context) {
    const Uuid id = to_uuid(context.query.evaluation_allocations());
    list_without_metrics(context, context.view.allocations_by_evaluation(id));
}

void list_of_deployment(const ReadContext& context) {
    const Uuid id = to_uuid(context.query.deployment_allocations());
    list_without_metrics(context, context.view.allocations_by_deployment(id));
}

// The index of the restoration_pieces table changes only when a restore is staged or applied.
void fill_origin(const StateView& view, schema::StateOrigin& origin) {
    for (const auto& server : view.tables().of<Servers>().all())
        origin.mutable_servers()->add_raft_ids(server->raft_id());
    origin.set_restore_index(view.table_index(Table::restoration_pieces));
    origin.set_applied_index(view.applied_index());
}

void add_host_volumes(const ReadContext& context, const Uuid& node) {
    const schema::NodeWork& query = context.query.node_work();
    const bool is_same_history =
        context.view.table_index(Table::restoration_pieces) <= query.known_index() &&
        query.known_index() <= context.view.applied_index();
    const std::uint64_t known = query.keeps_volumes() && is_same_history ? query.known_index() : 0;
    schema::AllocationList& list = *context.response.mutable_allocations();
    for (const auto& volume : volumes_on(context.view.tables(), node)) {
        if (schema::has_failed(*volume)) continue;
        if (known != 0 && volume->modify_index() <= known && volume->operation().is_done())
            list.mutable_unchanged_volumes()->append(volume->id());
        else
            *list.add_host_volumes() = *volume;
    }
}

// Lists the allocations assigned to a node, or only the changes if the node has a recent list.
void list_work(const ReadContext& context) {
    const Uuid id = to_uuid(context.query.node_work().node_id());
    if (!context.view.node(id)) return refuse(context.response, Errc::not_found, "node not found");
    fill_origin(context.view, *context.response.mutable_allocations()->mutable_origin());
    context.response.mutable_allocations()->set_is_held(is_held(context.view));
    context.response.mutable_allocations()->set_allow_overlap(
        allows_overlap_by_default(context.view));
    add_host_volumes(context, id);
    add_csi_work(context.view, id, *context.response.mutable_allocations());
    // Below feature level 2 a restore keeps the snapshot's old indexes, so deltas are unsafe.
    const std::uint64_t known = context.view.feature_level() >= reindexing_level
                                    ? context.query.node_work().known_index()
                                    : 0;
    const NodeWork* const work = context.view.work_of(id);
    if (known == 0 || work == nullptr || !work->only_grew_since(known)) {
        return list_without_metrics(context, context.view.allocations_on(id));
    }
    Collector out{context};
    for (const Uuid& candidate : work->knows_since(known) ? work->since(known) : work->ids()) {
        const AllocationPtr row = context.view.allocation(candidate);
        if (row->body.alloc_modify_index() > known) out.add_without_metrics(row);
    }
    context.response.mutable_allocations()->set_changes_only(true);
    context.response.mutable_allocations()->set_total(work->total());
}

void list_work_and_waits(const ReadContext& context) {
    list_work(context);
    if (context.response.has_failure()) return;
    const schema::NodeWork& query = context.query.node_work();
    const Uuid node = to_uuid(query.node_id());
    const Tables& tables = context.view.tables();
    if (tables.derived.ending_by_name.empty() && tables.of<UnconfirmedNodes>().empty()) return;
    schema::AllocationList& list = *context.response.mutable_allocations();
    if (const auto unconfirmed = context.view.find<UnconfirmedNodes>(node))
        list.set_unconfirmed_restore(unconfirmed->restore_index());
    std::set<Uuid> ids;
    for (const auto& one : list.allocations()) ids.insert(to_uuid(one.id()));
    for (const auto& one : query.waits()) ids.insert(to_uuid(one.allocation_id()));
    for (const Uuid& id : ids) {
        const AllocationPtr row = context.view.allocation(id);
        if (!row || row->node_id != node) continue;
        if (auto wait = start_wait(context.view, *row)) *list.add_waits() = std::move(*wait);
    }
}

std::vector<WatchKey> work_keys(const ReadRequest& question) {
    const Uuid node = to_uuid(question.query.node_work().node_id());
    std::vector keys{watch_by(Table::allocations, WatchScope::work, node),
                     watch_by(Table::host_volumes, WatchScope::node, node),
                     watch_row(Table::csi_nodes, node)};
    if (question.query.node_work().awaits_overlap() || question.query.node_work().awaits_release())
        keys.push_back(watch_any(Table::settings));
    for (const schema::StartWait& wait : question.query.node_work().waits()) {
        const Uuid holder_node = to_uuid(wait.holder_node_id());
        keys.push_back(watch_row(Table::nodes, holder_node));
        keys.push_back(wait.holder_id().empty()
                           ? watch_row(Table::unconfirmed_nodes, holder_node)
                           : watch_row(Table::allocations, to_uuid(wait.holder_id())));
    }
    return keys;
}

constexpr std::array allocation_read_table{
    read_tables<Table::allocations>(Query::kListAllocations, list_all, rows_of<schema::Allocation>),
    Read{Query::kAllocation, show_one,
         [](const StateView& view, const ReadRequest& question) -> IndexSource {
             const AllocationPtr row = view.allocation(to_uuid(question.query.allocation()));
             if (row) return {row->body.modify_index()};
             return of_table(view, Table::allocations);
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_row(Table::allocations, to_uuid(question.query.allocation()))};
         }},
    Read{Query::kJobAllocations, list_of_job,
         [](const StateView& view, const ReadRequest& question) {
             const JobKey key = question.job(question.query.job_allocations().job_id());
             return of_rows(view, Table::allocations, view.allocations_of(key));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_of_job(Table::allocations,
                                  question.job(question.query.job_allocations().job_id()))};
         }},
    read_owned<WatchScope::node, &Query::node_allocations, &StateView::allocations_on>(
        Query::kNodeAllocations, list_of_node),
    read_owned<WatchScope::evaluation, &Query::evaluation_allocations,
               &StateView::allocations_by_evaluation>(Query::kEvaluationAllocations,
                                                      list_of_evaluation),
    read_owned<WatchScope::deployment, &Query::deployment_allocations,
               &StateView::allocations_by_deployment>(Query::kDeploymentAllocations,
                                                      list_of_deployment),
    // Only server-side changes raise this index, so a client's own reports do not wake its watch.
    Read{Query::kNodeWork, list_work_and_waits,
         [](const StateView& view, const ReadRequest& question) -> IndexSource {
             const Uuid node = to_uuid(question.query.node_work().node_id());
             const NodeWork* const work = view.work_of(node);
             std::uint64_t index = work != nullptr ? work->index() : 1;
             for (const auto& volume : volumes_on(view.tables(), node))
                 index = std::max(index, volume->modify_index());
             if (const auto csi = view.find<CsiNodes>(node))
                 index = std::max(index, csi->work_index());
             if (const auto unconfirmed = view.find<UnconfirmedNodes>(node))
                 index = std::max(index, unconfirmed->restore_index());
             return {index};
         },
         work_keys},
};

}  // namespace

std::span<const Read> allocation_reads() { return allocation_read_table; }

}  // namespace drover::state
