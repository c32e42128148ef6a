// Allocations as their clients report them and as operators want them moved; the summary counters.
#include "engine/base/sometimes.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/children.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/report_order.hpp"

namespace drover::state {

namespace {

using schema::Allocation;
using Counter = void (*)(schema::TaskGroupSummary&, std::int32_t);

template <std::int32_t (schema::TaskGroupSummary::*Get)() const,
          void (schema::TaskGroupSummary::*Set)(std::int32_t)>
void count(schema::TaskGroupSummary& group, std::int32_t by) {
    std::int32_t value = (group.*Get)() + by;
    (group.*Set)(value < 0 ? 0 : value);
}

using Group = schema::TaskGroupSummary;

Counter counter_of(ClientStatus status) {
    switch (status) {
        case ClientStatus::pending:
            return count<&Group::starting, &Group::set_starting>;
        case ClientStatus::running:
            return count<&Group::running, &Group::set_running>;
        case ClientStatus::complete:
            return count<&Group::complete, &Group::set_complete>;
        case ClientStatus::failed:
            return count<&Group::failed, &Group::set_failed>;
        case ClientStatus::lost:
            return count<&Group::lost, &Group::set_lost>;
        case ClientStatus::unknown:
            return count<&Group::unknown, &Group::set_unknown>;
    }
    return nullptr;
}

// Null where the allocation's job or group is gone.
Group* counters_of(Context& context, const AllocationRow& row) {
    schema::JobSummary* summary = context.edit_summary(job_of(row));
    if (summary == nullptr || summary->create_index() != row.body.job_create_index())
        return nullptr;
    return row_of_group(*summary->mutable_summary(), row.body.task_group());
}

// Health is the client's to tell; whether it is a canary is not. None where there is no news.
std::optional<schema::AllocDeploymentStatus> merged_deployment_status(
    const PackedAllocation& body, const schema::Allocation& report) {
    if (!report.has_deployment_status()) return std::nullopt;
    const schema::AllocDeploymentStatus& news = report.deployment_status();
    if (!body.has_deployment_status()) return news;
    schema::AllocDeploymentStatus known = body.deployment_status();
    if (!news.has_healthy()) return std::nullopt;
    if (known.has_healthy() && known.healthy() == news.healthy()) return std::nullopt;
    known.set_healthy(news.healthy());
    known.set_timestamp(news.timestamp());
    return known;
}

// A restarted agent knows neither since when its checks have passed, nor whether they ever did.
schema::CheckResults merged_check_results(const PackedAllocation& body,
                                          schema::CheckResults reported) {
    if (!body.has_check_results()) return reported;
    const schema::CheckResults stored = body.check_results();
    if (stored.pass() == reported.pass()) reported.set_since(stored.since());
    if (stored.has_passed()) reported.set_has_passed(true);
    return reported;
}

// The first report after a missed heartbeat tells that the client is up to date again.
void note_report(Context& context, const Uuid& node_id) {
    NodePtr stored = context.node(node_id);
    if (!stored || stored->last_alloc_update_index() > stored->last_missed_heartbeat_index()) {
        return;
    }
    auto node = std::make_shared<schema::Node>(*stored);
    node->set_last_alloc_update_index(context.index());
    context.write.put<Nodes>(std::move(node));
}

enum class Tasks : std::uint8_t { told, known };

void apply_report(Context& context, const schema::Allocation& report, Tasks tasks) {
    AllocationPtr before = context.allocation(to_uuid(report.id()));
    if (!before) return;  // removed in the meantime
    const bool keeps_order = context.tables().feature_level >= report_order_level;
    if (keeps_order && is_overtaken(report, *before)) return;
    const bool changes_end =
        has_final_status(*before) && report.client_status() != before->body.client_status();
    if (keeps_order && changes_end) {
        SOMETIMES("state.report_after_final_status");
        return note_report(context, before->node_id);
    }
    const std::int64_t told = report.modify_time();
    AllocationChange change;
    if (keeps_order && report.report_sequence() != 0) {
        change.set(Allocation::kReportSequenceFieldNumber, report.report_sequence());
    }
    change.set(Allocation::kClientStatusFieldNumber, report.client_status())
        .set(Allocation::kClientDescriptionFieldNumber, report.client_description())
        .set(Allocation::kModifyIndexFieldNumber, context.index())
        .set(Allocation::kModifyTimeFieldNumber,
             static_cast<std::uint64_t>(told != 0 ? told : context.wall_ns));
    if (tasks == Tasks::told) {
        change.set_all(Allocation::kTaskStatesFieldNumber, report.task_states());
    }
    if (report.has_network_status()) {
        SOMETIMES("state.network_reported");
        change.set(Allocation::kNetworkStatusFieldNumber, report.network_status());
    }
    if (report.has_check_results() && context.tables().feature_level >= serving_level) {
        change.set(Allocation::kCheckResultsFieldNumber,
                   merged_check_results(before->body, report.check_results()));
    }
    const auto status = merged_deployment_status(before->body, report);
    if (status && !(keeps_order && has_outdated_health(report, *before))) {
        change.set(Allocation::kDeploymentStatusFieldNumber, *status);
    }
    const schema::ServiceReport& services = report.service_report();
    const bool has_services = context.tables().feature_level >= catalog_level &&
                              services.sequence() > before->body.service_sequence();
    if (has_services) {
        change.set(Allocation::kServiceSequenceFieldNumber, services.sequence())
            .set(Allocation::kRestartWishFieldNumber, services.restart_wish());
        // An agent that crashed before it had stored a slot's release repeats its old request.
        if (keeps_order && services.restart_wish() != before->body.restart_granted())
            change.set(Allocation::kRestartGrantedFieldNumber, std::uint64_t{0});
        const std::uint64_t completed = services.completed_job_restart();
        if (completed != 0 && completed == before->body.job_restart())
            change.set(Allocation::kJobRestartFieldNumber, std::uint64_t{0});
    }
    change_allocation(context, before, change);
    if (has_services) register_services(context, *context.allocation(before->id), services);
    note_report(context, before->node_id);
}

void count_placed_in_summary(Context& context, const AllocationRow& like, std::size_t count) {
    Group* const group = counters_of(context, like);
    if (group == nullptr) return;
    const auto placed = static_cast<int>(count);
    counter_of(like.client_status)(*group, placed);
    group->set_queued(std::max(group->queued() - placed, 0));
}

// Failed and complete only ever grow: they count what has happened, the others what is.
void count_in_summary(Context& context, const AllocationRow& now, const AllocationRow* before) {
    if (before == nullptr) return count_placed_in_summary(context, now, 1);
    if (before->client_status == now.client_status) return;
    Group* const group = counters_of(context, now);
    if (group == nullptr) return;
    counter_of(now.client_status)(*group, 1);
    ClientStatus was = before->client_status;
    if (was != ClientStatus::failed && was != ClientStatus::complete) counter_of(was)(*group, -1);
}

}  // namespace

Result<void> apply_body(Context& context, const schema::SummaryReconciliation&) {
    std::vector<JobKey> keys;
    for (const JobSummaryPtr& row : context.tables().of<JobSummaries>().all()) {
        keys.push_back({row->namespace_(), row->job_id()});
    }
    for (const JobKey& key : keys) {
        schema::JobSummary& summary = *context.edit_summary(key);
        for (schema::TaskGroupSummary& group : *summary.mutable_summary()) {
            schema::TaskGroupSummary anew;
            anew.set_group(group.group());
            anew.set_queued(group.queued());  // the latest evaluation's word, not an allocation's
            group = std::move(anew);
        }
        if (summary.has_children())
            *summary.mutable_children() = count_children(context.tables(), key);
    }
    for (const AllocationPtr& row : context.tables().of<Allocations>().all()) {
        Group* const group = counters_of(context, *row);
        if (group != nullptr) counter_of(row->client_status)(*group, 1);
    }
    return {};
}

void store_allocation(Context& context, const AllocationPtr& row, const AllocationPtr& before) {
    AllocationPtr now = row;
    if (count_in_deployment(context, *row, before.get())) {
        schema::AllocDeploymentStatus note = row->body.deployment_status();
        note.set_modify_index(context.index());
        AllocationChange change;
        change.set(Allocation::kDeploymentStatusFieldNumber, note);
        now = make_allocation_row(change.applied_to(row->body), row->usage, row->job);
    }
    count_in_summary(context, *now, before.get());
    context.touch_job(job_of(*now));
    if (before) {
        review_services(context, *now);
        if (now->terminal()) review_csi_claims(context, *now);
        if (concerns_turns(context.tables(), *before) || concerns_turns(context.tables(), *now))
            context.touch_turns(job_of(*now));
    }
    context.write.put_allocation(std::move(now));
}

void store_placed_together(Context& context, std::vector<AllocationPtr> rows) {
    if (rows.empty()) return;
    const AllocationRow& like = *rows.front();
    count_placed_in_deployment(context, like, rows.size());
    count_placed_in_summary(context, like, rows.size());
    context.touch_job(job_of(like));
    context.write.put_placed_together(std::move(rows));
}

void reap_allocation(Context& context, const AllocationPtr& row) {
    context.touch_job(job_of(*row));
    if (concerns_turns(context.tables(), *row)) context.touch_turns(job_of(*row));
    deregister_services(context, row->id);
    review_csi_claims(context, *row);
    context.write.erase_allocation(row->id);
    if (row->client_terminal() || context.tables().feature_level < reaping_level) return;
    if (Group* const group = counters_of(context, *row)) counter_of(row->client_status)(*group, -1);
}

void change_allocation(Context& context, const AllocationPtr& before,
                       const AllocationChange& change) {
    store_allocation(
        context, make_allocation_row(change.applied_to(before->body), before->usage, before->job),
        before);
}

void merge_transition(Context& context, const Uuid& id, const schema::DesiredTransition& news) {
    const AllocationPtr before = context.allocation(id);
    schema::DesiredTransition transition = before->body.desired_transition();
    transition.MergeFrom(news);
    AllocationChange change;
    change.set(Allocation::kDesiredTransitionFieldNumber, transition)
        .set(Allocation::kModifyIndexFieldNumber, context.index())
        .set(Allocation::kAllocModifyIndexFieldNumber, context.index())
        .set(Allocation::kModifyTimeFieldNumber, static_cast<std::uint64_t>(context.wall_ns));
    context.write.put_allocation(
        make_allocation_row(change.applied_to(before->body), before->usage, before->job));
    if (news.fenced() && context.tables().feature_level >= holders_level)
        review_csi_claims(context, *before);
}

Result<void> apply_body(Context& context, const schema::AllocationClientUpdate& body) {
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    for (const auto& report : body.allocations()) apply_report(context, report, Tasks::told);
    for (const auto& report : body.with_known_tasks()) apply_report(context, report, Tasks::known);
    upsert_evaluations(context, body.evaluations());
    return {};
}

Result<void> apply_body(Context& context, const schema::AllocationTransition& body) {
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    for (const schema::AllocationTransition::One& one : body.transitions()) {
        AllocationPtr before = context.allocation(to_uuid(one.allocation_id()));
        if (!before) {
            return fail(Errc::not_found,
                        "allocation " + to_uuid(one.allocation_id()).text() + " not found");
        }
    }
    for (const schema::AllocationTransition::One& one : body.transitions()) {
        merge_transition(context, to_uuid(one.allocation_id()), one.transition());
    }
    upsert_evaluations(context, body.evaluations());
    return {};
}

std::span<const Applier> allocation_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::apply_plan>(schema::Entry::kApplyPlan),
        applier<&schema::Entry::update_allocations>(schema::Entry::kUpdateAllocations),
        applier<&schema::Entry::transition_allocations>(schema::Entry::kTransitionAllocations),
        applier<&schema::Entry::reconcile_summaries>(schema::Entry::kReconcileSummaries),
    };
    return table;
}

}  // namespace drover::state
