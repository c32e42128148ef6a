// The window of jobs and the view of one job.
#include "engine/views/jobs.hpp"

#include <set>

#include "engine/cron/schedule.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/state/rules/children.hpp"
#include "engine/views/kinds.hpp"
#include "engine/views/timeline.hpp"
#include "engine/views/window.hpp"

namespace drover::views {
namespace {

constexpr std::size_t cost_of_job = 20, cost_of_examined_allocation = 3;
constexpr std::size_t shown_causes_max = 20, shown_waits_max = 20;
constexpr int shown_addresses_max = 12;

std::int64_t next_run(const Context& context, const schema::Job& job) {
    static const TimeZones only_utc;
    if (!cron::is_launched_by_time(job)) return 0;
    const auto last = context.view.periodic_launch(state::key_of(job));
    const auto schedule =
        cron::Schedule::of(job.periodic(), context.zones != nullptr ? *context.zones : only_utc);
    const auto next = last && schedule ? schedule->next(WallTime{last->launch()}) : std::nullopt;
    return next ? next->value() : 0;
}

// What a caller who may only list jobs learns of a job's state.
std::string_view listed_state(const schema::Job& job) {
    if (job.stop()) return "stopped";
    if (status_of(job) == schema::JobState::dead) return "complete";
    return status_of(job) == schema::JobState::running ? "running" : "waiting";
}

void add_addresses(const state::StateView& view, const state::JobKey& key, schema::JobView& out) {
    int examined = 0;
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        if (row->terminal() || row->client_status != state::ClientStatus::running) continue;
        if (++examined > 10 * shown_addresses_max) return;
        const auto resources = row->body.allocated_resources();
        for (const schema::PortMapping& port : resources.shared().ports()) {
            if (out.addresses_size() == shown_addresses_max) return;
            schema::PortAddress& address = *out.add_addresses();
            address.set_label(port.label());
            address.set_address(port.host_ip());
            address.set_port(port.value());
        }
    }
}

// A purged job may still have allocations that are stopping.
std::set<state::JobKey> jobs_that_may_wait(const state::StateView& view, std::optional<Uuid> node) {
    std::set<state::JobKey> keys;
    // Any job may wait for a node that has yet to confirm a restore.
    if (node && !view.find<state::UnconfirmedNodes>(*node)) {
        for (const state::AllocationPtr& row : view.allocations_on(*node))
            keys.insert(state::job_of(*row));
        return keys;
    }
    for (const state::JobPtr& job : view.jobs()) keys.insert(state::key_of(*job));
    for (auto job = view.tables().derived.jobs_in_use.first(); !job.at_end(); job.next())
        keys.insert(job.key());
    return keys;
}

std::vector<state::JobKey> named_with_children(const state::StateView& view, const Context& context,
                                               const std::string& job_id) {
    if (job_id.empty()) return {};
    std::vector<state::JobKey> keys{{std::string{context.namespace_}, job_id}};
    if (context.namespace_ == "*") keys = context.named_jobs();
    for (const state::JobKey& parent : std::vector{keys}) {
        const state::JobPtr job = view.job(parent);
        if (!job || !is_parent(*job)) continue;
        for (const state::JobPtr& child : state::children_of(view.tables(), parent)) {
            if (status_of(*child) != schema::JobState::dead) keys.push_back(state::key_of(*child));
        }
    }
    return keys;
}

}  // namespace

JobReader::JobReader(Context& context)
    : context_{context}, amounts_{context.may_read_all_jobs() ? Amounts::free : Amounts::capacity} {
    if (amounts_ == Amounts::free && context.may_read_nodes()) amounts_ = Amounts::nodes;
}

std::vector<state::JobPtr> JobReader::top_level_jobs() {
    std::vector<state::JobPtr> jobs;
    if (!context_.charge(context_.view.tables().of<state::Jobs>().size() * cost_of_job))
        return jobs;
    for (const state::JobPtr& job : context_.view.jobs()) {
        if (!context_.selects(job->namespace_()) || !context_.may_list_jobs(job->namespace_()))
            continue;
        const state::JobPtr parent = job->parent_id().empty()
                                         ? nullptr
                                         : context_.view.job({job->namespace_(), job->parent_id()});
        if (!parent || !is_parent(*parent)) jobs.push_back(job);
    }
    return jobs;
}

Diagnosis JobReader::diagnosis(const state::JobPtr& job, Amounts amounts) {
    const state::JobInUse* const use =
        context_.view.tables().derived.jobs_in_use.find(state::key_of(*job));
    Diagnosis result;
    result.state = listed_state(*job);
    if (!context_.acl.may_read_jobs(job->namespace_()) ||
        !context_.charge(use != nullptr ? use->stored * cost_of_examined_allocation : 0))
        return result;
    result = diagnose(context_.view, job, amounts, &quotas_);
    const bool may_have_scanned_nodes =
        amounts != Amounts::none && result.causes.problem_count() != 0;
    (void)context_.charge(static_cast<std::size_t>(result.children) * cost_of_job +
                          (may_have_scanned_nodes ? context_.view.node_count() : 0));
    return result;
}

std::vector<Wait> JobReader::waits(const std::string& job_id, std::optional<Uuid> node) {
    const state::StateView& view = context_.view;
    std::vector<Wait> found;
    std::set<state::JobKey> keys;
    if (job_id.empty()) keys = jobs_that_may_wait(view, node);
    for (const state::JobKey& key : named_with_children(view, context_, job_id)) keys.insert(key);
    std::size_t explained = 0;
    for (const state::JobKey& key : keys) {
        // The view of a node shows all namespaces.
        const bool is_selected =
            context_.query.kind() == schema::ViewQuery::NODE || context_.selects(key.namespace_);
        if (!is_selected || !context_.acl.may_read_jobs(key.namespace_)) continue;
        const state::JobInUse* const use = view.tables().derived.jobs_in_use.find(key);
        const bool scans_nodes =
            !view.waiting_evaluations_of(key).empty() && ++explained <= shown_causes_max;
        if (!context_.charge(cost_of_job + (scans_nodes ? view.node_count() : 0) +
                             (use != nullptr ? use->stored * 2 * cost_of_examined_allocation : 0)))
            return {};
        for (Wait& wait : waits_of(view, key, scans_nodes ? amounts_ : Amounts::none, &quotas_)) {
            if (!node || wait.node_id() == node->raw() || wait.holder_node_id() == node->raw())
                found.push_back(std::move(wait));
        }
    }
    std::ranges::stable_sort(found, {}, &Wait::since);
    return found;
}

schema::JobRow JobReader::row(const schema::Job& job, const Diagnosis& diagnosis) const {
    schema::JobRow row;
    row.set_id(job.id());
    row.set_namespace_(job.namespace_());
    row.set_name(job.name());
    row.set_type(job.type());
    row.set_node_pool(job.node_pool());
    row.set_version(job.version());
    row.set_submit_time(job.submit_time());
    row.set_state(std::string{diagnosis.state});
    for (Cause& cause : diagnosis.causes.sorted(1))
        (*row.mutable_cause() = std::move(cause)).clear_metrics();
    row.set_running(diagnosis.running);
    row.set_serving(diagnosis.serving);
    row.set_down_since(diagnosis.down_since);
    row.set_desired(diagnosis.desired);
    row.set_outdated(diagnosis.outdated);
    row.set_is_parent(is_parent(job));
    row.set_children(diagnosis.children);
    row.set_last_run(diagnosis.last_run);
    if (context_.acl.may_read_jobs(job.namespace_())) row.set_next_run(next_run(context_, job));
    return row;
}

void add_oldest_waits(std::vector<Wait> waits, google::protobuf::RepeatedPtrField<Wait>& out) {
    waits.resize(std::min(waits.size(), shown_waits_max));
    for (Wait& wait : waits) *out.Add() = std::move(wait);
}

Result<Json> job_window(Context& context) {
    JobReader reader{context};
    std::vector<state::JobPtr> jobs;
    if (context.query.job().empty()) {
        jobs = reader.top_level_jobs();
    } else {
        for (const state::JobKey& parent : context.named_jobs()) {
            if (context.may_list_jobs(parent.namespace_))
                std::ranges::move(state::children_of(context.view.tables(), parent),
                                  std::back_inserter(jobs));
        }
    }
    using Job = schema::Job;
    return Window{std::move(jobs)}
        .id(&Job::id)
        .states({"failing", "waiting", "updating", "running", "idle", "complete", "stopped"},
                [&](const auto& job) { return reader.quick_diagnosis(job).state; })
        .text("ID", &Job::id)
        .text("Name", &Job::name)
        .text("Namespace", &Job::namespace_)
        .text("Type", &Job::type)
        .text("NodePool", &Job::node_pool)
        .number("Version", &Job::version)
        .number("SubmitTime", &Job::submit_time)
        .number("Running", [&](const auto& job) { return reader.quick_diagnosis(job).running; })
        .number("Serving", [&](const auto& job) { return reader.quick_diagnosis(job).serving; })
        .answer(context, "State", [&](const state::JobPtr& job) {
            return reader.row(*job, reader.full_diagnosis(job));
        });
}

Result<Json> job_view(Context& context) {
    const state::JobKey key{std::string{context.namespace_}, context.query.id()};
    const state::JobPtr job = context.view.job(key);
    if (!job) return fail(Errc::not_found, "job not found");
    JobReader reader{context};
    const Diagnosis diagnosis = reader.full_diagnosis(job);
    if (!context.charge(job->ByteSizeLong())) return Json{};
    schema::JobView out;
    (*out.mutable_job() = *job).clear_payload();
    *out.mutable_row() = reader.row(*job, diagnosis);
    for (Cause& cause : diagnosis.causes.sorted(shown_causes_max))
        *out.add_causes() = std::move(cause);
    add_oldest_waits(reader.waits(key.id, std::nullopt), *out.mutable_waits());
    for (const auto& [name, group] : diagnosis.groups) *out.add_groups() = group;
    const state::DeploymentPtr deployment = context.view.latest_deployment(key);
    if (deployment && deployment->job_create_index() == job->create_index())
        *out.mutable_deployment() = *deployment;
    for (auto& event : job_timeline(context.view, *job)) *out.add_timeline() = std::move(event);
    for (const state::JobPtr& version : context.view.job_versions(key)) {
        out.set_versions_index(std::max(out.versions_index(), version->modify_index()));
        if (version->stable() && !version->stop()) out.set_stable_version(version->version());
    }
    out.set_has_source(context.view.find<state::JobSubmissions>({key, job->version()}) != nullptr);
    add_addresses(context.view, key, out);
    return schema::to_json_value(out);
}

}  // namespace drover::views
