// Requests about jobs. See draft.hpp.
#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/cron/schedule.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/jobspec/implied_constraints.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/jobspec/multiregion.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/job.pb.h"
#include "engine/server/stored_jobs/stored_form.hpp"
#include "engine/server/writes/jobs/admit_connect.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/older_nodes.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/global_rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::server {
namespace {

constexpr std::int32_t default_priority = 50;

// A leader of release 0.3.0 would replace the allocations of such a service in a tight loop.
Result<void> check_main_tasks(const state::StateView& view, const schema::Job& job) {
    constexpr std::uint32_t needed = 4;
    if (job.type() != "service" || state::effective_level(view.feature_level()) >= needed)
        return {};
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (!std::ranges::all_of(group.tasks(), &schema::Task::has_lifecycle)) continue;
        return fail(Errc::invalid_argument,
                    "group " + quoted(group.name()) + ": a service without a main task needs " +
                        state::level_text(needed) +
                        "; remove the lifecycle block of one task, or finalize the upgrade");
    }
    return {};
}

schema::Evaluation job_evaluation(const DraftContext& context, const schema::Job& job,
                                  const char* trigger, std::int32_t priority) {
    schema::Evaluation evaluation = control::new_evaluation(context.mint, job, trigger);
    if (priority > 0) evaluation.set_priority(priority);
    return evaluation;
}

// What the servers say of a job that they made from another is theirs to say: a user's job has none
// of it, and one of their own that is registered again keeps it.
void keep_origin(const DraftContext& context, schema::Job& job) {
    const state::JobPtr stored = context.view.job(state::key_of(job));
    const schema::Job& origin = stored ? *stored : schema::Job::default_instance();
    job.set_parent_id(origin.parent_id());
    job.set_dispatched(origin.dispatched());
    job.set_dispatch_idempotency_token(origin.dispatch_idempotency_token());
    job.set_payload(origin.payload());
}

void keep_resources(const state::StateView& view, schema::Job& job) {
    const state::JobPtr stored = view.job(state::key_of(job));
    if (!stored) return;
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        const schema::TaskGroup* const before = state::indexed_group(stored, group.name());
        if (before == nullptr) continue;
        for (schema::Task& task : *group.mutable_tasks()) {
            const auto found = std::ranges::find(before->tasks(), task.name(), &schema::Task::name);
            if (found != before->tasks().end()) *task.mutable_resources() = found->resources();
        }
    }
}

// The counts and resources that a job keeps of its stored version multiply like its own.
Result<void> check_preserved(const DraftContext& context, const schema::Job& job) {
    const auto& request = context.request.register_job();
    const state::JobPtr stored = context.view.job(state::key_of(job));
    if (!stored || (!request.preserve_counts() && !request.preserve_resources())) return {};
    schema::Job kept = job;
    for (schema::TaskGroup& group : *kept.mutable_task_groups()) {
        const schema::TaskGroup* const before = state::indexed_group(stored, group.name());
        if (before != nullptr && request.preserve_counts()) group.set_count(before->count());
    }
    return jobspec::check_workload(kept);
}

// A job that keeps its times keeps its rhythm: what is due already is not put off.
bool begins_to_be_launched(const state::StateView& view, const schema::Job& job) {
    if (!cron::is_launched_by_time(job)) return false;
    const state::JobKey key = state::key_of(job);
    const state::JobPtr before = view.job(key);
    if (!before || !cron::is_launched_by_time(*before) || !view.periodic_launch(key)) return true;
    return job.periodic().SerializeAsString() != before->periodic().SerializeAsString();
}

bool has_work(const state::StateView& view, const state::JobKey& key) {
    const auto rows = view.allocations_of(key);
    return std::any_of(rows.begin(), rows.end(),
                       [](const state::AllocationPtr& row) { return !row->terminal(); });
}

std::string kind_of(const schema::Job& job, bool dispatched) {
    if (job.has_periodic()) return "periodic";
    return job.has_parameterized_job() && !dispatched ? "parameterized" : "plain";
}

bool is_for_every_node(const schema::Job& job) {
    return job.type() == "system" || job.type() == "sysbatch";
}

// keep_resources() copies from the stored job, and would undo a change of it that is in flight.
// check_kind() would miss such a change, or a plan, that gives the job work of another kind. A new
// job of the usual kind needs no look ahead, because no parent can have launched anything yet.
std::optional<std::uint64_t> version_of_replaced_job(const state::StateView& view,
                                                     const schema::Request& request) {
    const schema::Job& job = request.register_job().job();
    const state::JobKey key{job.namespace_().empty() ? namespace_of(request) : job.namespace_(),
                            job.id()};
    const state::JobPtr stored = view.job(key);
    const std::string kind = kind_of(job, stored && stored->dispatched());
    const bool changes_kind = stored ? kind != kind_of(*stored, stored->dispatched()) ||
                                           is_for_every_node(*stored) != is_for_every_node(job)
                                     : kind != "plain";
    if (!changes_kind && !request.register_job().preserve_resources()) return std::nullopt;
    return stored ? 2 * stored->job_modify_index() + (changes_kind && has_work(view, key) ? 1 : 0)
                  : 0;
}

// What a job has running belongs to its kind: under another one nobody would ever stop it.
Result<void> check_kind(const state::StateView& view, const schema::Job& job) {
    const state::JobKey key = state::key_of(job);
    const state::JobPtr stored = view.job(key);
    if (!stored) return {};
    const std::string before = kind_of(*stored, stored->dispatched());
    const std::string after = kind_of(job, stored->dispatched());
    const bool other_type = is_for_every_node(*stored) != is_for_every_node(job);
    const bool orphans = before != after ? !stored->stop() || has_work(view, key)
                                         : other_type && has_work(view, key);
    if (!orphans) return {};
    return fail(Errc::invalid_argument,
                "job \"" + key.id + "\" is a " + before + " " + stored->type() +
                    " job and cannot become a " + after + " " + job.type() +
                    " job while it is registered: purge it first with job stop -purge " + key.id +
                    ", or give the new one another id");
}

// Operators switch oversubscription on, for the cluster or for a node pool.
void warn_of_idle_memory_max(const state::StateView& view, const schema::Job& job,
                             std::vector<std::string>& warnings) {
    if (state::effective_scheduler_configuration(view, job.node_pool())
            .memory_oversubscription_enabled())
        return;
    for (const auto& group : job.task_groups()) {
        for (const auto& task : group.tasks()) {
            if (task.resources().memory_max_mb() == 0) continue;
            warnings.push_back("group \"" + group.name() + "\", task \"" + task.name() +
                               "\": memory_max has no effect while memory oversubscription is off; "
                               "turn it on with operator scheduler set-config "
                               "-memory-oversubscription=true");
            return;  // one is as good as all of them
        }
    }
}

// The region gateway adds the rollout wherever the block has an effect.
void warn_of_idle_multiregion(const state::StateView& view, const schema::Job& job,
                              std::vector<std::string>& warnings) {
    if (!jobspec::is_multiregion(job) || job.multiregion().has_rollout()) return;
    warnings.push_back(std::string{"multiregion has no effect, and the job runs only here: "} +
                       (view.feature_level() < state::regions_level
                            ? "it needs feature level 4; run `drover operator upgrade finalize`"
                            : "no other region has joined; run `drover server join`"));
}

// Returns "2.0 MB" or "15 kB". Programs match Nomad's warning, which has sizes in this form.
std::string decimal_size(std::uint64_t bytes) {
    constexpr std::array units{" B", " kB", " MB", " GB", " TB"};
    std::size_t unit = 0;
    std::uint64_t scale = 1;
    for (; bytes / scale >= 1000 && unit + 1 < units.size(); ++unit) scale *= 1000;
    const std::uint64_t tenths = (bytes * 10 + scale / 2) / scale;
    if (unit == 0 || tenths >= 100) return std::to_string((tenths + 5) / 10) + units.at(unit);
    return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + units.at(unit);
}

std::set<std::string> schedule_zones(const schema::Job& job) {
    std::set<std::string> names;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            if (task.has_schedule()) names.insert(task.schedule().cron().timezone());
        }
    }
    return names;
}

// A node would run such a task day and night. A stored job keeps its zones, and a server without
// the zone database has only "Local", so it cannot judge.
Result<void> check_schedule_zones(const DraftContext& context, const schema::Job& job) {
    std::set<std::string> names = schedule_zones(job);
    if (names.empty() || context.zones == nullptr || context.zones->size() <= 1) return {};
    if (const state::JobPtr stored = context.view.job(state::key_of(job))) {
        for (const std::string& name : schedule_zones(*stored)) names.erase(name);
    }
    for (const std::string& name : names) {
        if (!name.empty() && name != "UTC" && name != "Local" && !context.zones->contains(name))
            return fail(Errc::invalid_argument,
                        "a task's schedule has the unknown timezone " + quoted(name) +
                            "; write a name of the IANA database, such as Europe/Berlin");
    }
    return {};
}

}  // namespace

// Source of the usual size is kept, and nobody waits for a job because of it.
bool admit_source(const state::StateView& view, const schema::JobSubmission& submission,
                  const JobBounds& bounds, std::string& warnings) {
    const auto refuse = [&](const std::string& why) {
        warnings += (warnings.empty() ? "" : "\n") + why;
        return false;
    };
    if (submission.source().empty()) return false;
    if (view.feature_level() == 0) {
        return refuse(
            "the source of the job is not kept: the cluster has not agreed on its feature "
            "level; see `drover operator upgrade status`");
    }
    if (view.feature_level() < state::submissions_level) return false;
    std::size_t size = submission.source().size() + submission.variables().size();
    for (const auto& flag : submission.variable_flags()) size += 1 + flag.ByteSizeLong();
    if (size <= bounds.source_bytes_max) return true;
    return refuse("job source size of " + decimal_size(size) + " exceeds maximum of " +
                  decimal_size(bounds.source_bytes_max) + " and will be discarded");
}

bool only_a_parent(const schema::Job& job) {
    return job.has_periodic() || (job.has_parameterized_job() && !job.dispatched());
}

tl::unexpected<Error> no_such_job(const state::JobKey& key) {
    return fail(Errc::not_found,
                "job not found: \"" + key.id + "\" in namespace \"" + key.namespace_ + "\"");
}

Result<std::optional<WallTime>> next_launch(const schema::Job& job, const TimeZones* zones,
                                            WallTime now) {
    if (!cron::is_launched_by_time(job)) return std::nullopt;
    const auto schedule =
        cron::Schedule::of(job.periodic(), zones != nullptr ? *zones : TimeZones{});
    if (!schedule) return tl::unexpected{schedule.error()};
    return schedule->next(now);
}

void note_beginning(const DraftContext& context, schema::JobRegistration& body) {
    // Below the second level nobody could apply it.
    if (state::effective_level(context.view.feature_level()) < state::launches_level) return;
    if (!begins_to_be_launched(context.view, body.job())) return;
    body.set_periodic_launch_ns(context.mint.wall.value());
}

Result<AdmittedJob> admit_job(const state::StateView& view, const schema::Request& request,
                              const schema::Job& job, std::int64_t max_count,
                              const JobBounds& bounds) {
    AdmittedJob admitted{job, {}};
    if (!job.has_id() || job.id().empty()) {
        return fail(Errc::invalid_argument, "job.id is missing; give the job an id");
    }
    jobspec::CanonicaliseDefaults defaults;
    defaults.namespace_ = namespace_of(request);
    const std::string home = job.namespace_().empty() ? defaults.namespace_ : job.namespace_();
    defaults.node_pool = default_pool(view, home);
    use_default_clusters(view, home, admitted.job);
    if (!request.region().empty()) defaults.region = request.region();
    if (job.priority() == 0) admitted.job.set_priority(bounds.default_priority);
    jobspec::canonicalise(admitted.job, defaults);
    std::vector<std::string> notes;
    if (auto allowed = admit_connect(view, admitted.job, notes); !allowed)
        return tl::unexpected{allowed.error()};
    const auto unchanged = keep_stored_form(admitted.job, view.job(state::key_of(admitted.job)),
                                            bounds.identities, notes);
    for (schema::TaskGroup& group : *admitted.job.mutable_task_groups()) {
        if (!unchanged.contains(group.name())) jobspec::add_implied_constraints(group);
    }
    avoid_older_nodes(view, admitted.job);
    jobspec::Validation validation = jobspec::review(
        admitted.job, {.priority_max = bounds.priority_max, .total_count_max = max_count});
    if (!validation.errors.empty()) {
        return fail(Errc::invalid_argument, jobspec::error_text(validation.errors));
    }
    if (auto allowed = check_capabilities(view, admitted.job); !allowed) {
        return tl::unexpected{allowed.error()};
    }
    if (auto allowed = check_gateway_names(view, admitted.job); !allowed)
        return tl::unexpected{allowed.error()};
    if (auto allowed = check_kind(view, admitted.job); !allowed) {
        return tl::unexpected{allowed.error()};
    }
    if (auto allowed = check_main_tasks(view, admitted.job); !allowed) {
        return tl::unexpected{allowed.error()};
    }
    validation.warnings.insert(validation.warnings.end(), notes.begin(), notes.end());
    warn_of_idle_memory_max(view, admitted.job, validation.warnings);
    warn_of_idle_multiregion(view, admitted.job, validation.warnings);
    require_external_servers(view, admitted.job, unchanged, validation.warnings);
    warn_of_volume_options(view, admitted.job, validation.warnings);
    admitted.warnings = jobspec::warning_text(validation.warnings);
    return admitted;
}

namespace {

Result<Draft> draft_register_job(const DraftContext& context) {
    const auto& request = context.request.register_job();
    if (!request.has_job()) return fail(Errc::invalid_argument, "job is missing");
    if (!request.job().payload().empty()) {
        return fail(
            Errc::invalid_argument,
            "job can't be submitted with a payload, only dispatched; leave job.payload out");
    }
    if (auto allowed = check_registration_allowed(context.view); !allowed) {
        return tl::unexpected{allowed.error()};
    }
    auto admitted = admit_job(context.view, context.request, request.job(), context.job_max_count,
                              context.job_bounds);
    if (!admitted) return tl::unexpected{admitted.error()};
    schema::Job& job = admitted->job;
    if (jobspec::is_multiregion(job) && !job.multiregion().has_rollout() &&
        state::region_row(context.view.tables()) != nullptr) {
        return fail(Errc::overloaded, "this server does not know the other regions yet; try again");
    }
    keep_origin(context, job);
    if (request.preserve_resources()) keep_resources(context.view, job);
    if (auto within = check_preserved(context, job); !within) return tl::unexpected{within.error()};
    if (auto due = next_launch(job, context.zones, context.mint.wall); !due) {
        return tl::unexpected{due.error()};
    }
    if (auto known = check_schedule_zones(context, job); !known)
        return tl::unexpected{known.error()};
    job.set_submit_time(context.mint.wall.value());
    if (context.caller->kind == acl::Caller::Kind::token)
        job.set_nomad_token_id(context.caller->id.text());
    auto entry = entry_for(context);
    auto& body = *entry->mutable_register_job();
    if (!only_a_parent(job)) {
        *body.mutable_evaluation() =
            job_evaluation(context, job, "job-register", request.evaluation_priority());
    }
    body.set_enforce_index(request.enforce_index());
    body.set_job_modify_index(request.job_modify_index());
    body.set_preserve_counts(request.preserve_counts());
    *body.mutable_job() = std::move(job);
    note_beginning(context, body);
    if (admit_source(context.view, request.submission(), context.job_bounds, admitted->warnings))
        *body.mutable_submission() = request.submission();
    return Draft{sealed(std::move(entry)), admitted->warnings};
}

Result<Draft> draft_deregister_job(const DraftContext& context) {
    const auto& request = context.request.deregister_job();
    const state::JobKey key{namespace_of(context.request), request.job_id()};
    if (key.id.empty()) return fail(Errc::invalid_argument, "job_id is empty; name the job");
    const state::JobPtr stored = context.view.job(key);
    const std::size_t longest = std::max(key.id.size(), key.namespace_.size());
    // The children of a job have longer ids than their parent, and earlier releases had no limit.
    if (!stored && longest > jobspec::name_bytes_max && !has_work(context.view, key)) {
        return fail(Errc::invalid_argument,
                    "no such job is stored: its id or namespace has " + std::to_string(longest) +
                        " bytes, and the limit is " + std::to_string(jobspec::name_bytes_max));
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_deregister_job();
    body.set_namespace_(key.namespace_);
    body.set_job_id(key.id);
    body.set_purge(request.purge());
    body.set_no_shutdown_delay(request.no_shutdown_delay());
    body.set_submit_time_ns(context.mint.wall.value());
    if (!stored) {
        // Somebody may have purged it already: what is left of it is stopped all the same.
        *body.mutable_evaluation() = control::new_evaluation(
            context.mint, {key, default_priority, "service", "job-deregister"});
    } else if (!only_a_parent(*stored)) {
        *body.mutable_evaluation() =
            job_evaluation(context, *stored, "job-deregister", request.evaluation_priority());
    }
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_evaluate_job(const DraftContext& context) {
    const auto& request = context.request.evaluate_job();
    const state::JobKey key{namespace_of(context.request), request.job_id()};
    const state::JobPtr stored = context.view.job(key);
    if (!stored) return no_such_job(key);
    if (only_a_parent(*stored)) {
        return fail(Errc::invalid_argument,
                    "job \"" + key.id +
                        "\" is periodic or parameterized: it has nothing to "
                        "evaluate; evaluate one of its children");
    }
    // It may have been over when they were deleted, and must not come back to life without them.
    if (auto named = state::check_names(context.view.tables(), *stored); !named) {
        return tl::unexpected{named.error()};
    }
    auto entry = entry_for(context);
    schema::Evaluation evaluation = job_evaluation(context, *stored, "job-register", 0);
    if (!request.force_reschedule()) {
        *entry->mutable_upsert_evaluations()->add_evaluations() = std::move(evaluation);
        return Draft{sealed(std::move(entry))};
    }
    auto& body = *entry->mutable_transition_allocations();
    for (const state::AllocationPtr& row : context.view.allocations_of(key)) {
        const bool is_stopped = row->server_terminal() && !scheduler::failed_in_drain(*row);
        if (row->client_status != state::ClientStatus::failed || is_stopped) continue;
        auto& one = *body.add_transitions();
        one.set_allocation_id(row->id.raw());
        one.mutable_transition()->set_force_reschedule(true);
    }
    *body.add_evaluations() = std::move(evaluation);
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> job_writes() {
    static constexpr std::array table{
        Write{schema::Request::kRegisterJob,
              SettledView{version_of_replaced_job, "the job is being changed; try again"},
              draft_register_job, fill_registered_job_response},
        Write{schema::Request::kDeregisterJob, AppliedView{}, draft_deregister_job,
              [](const AppliedWrite& written) {
                  const auto& body = written.entry.deregister_job();
                  fill_job_response(written, {body.namespace_(), body.job_id()});
              }},
        Write{schema::Request::kEvaluateJob, AppliedView{}, draft_evaluate_job,
              [](const AppliedWrite& written) {
                  fill_job_response(written, {namespace_of(written.request),
                                              written.request.evaluate_job().job_id()});
              }},
        Write{schema::Request::kRevertJob, AppliedView{}, draft_revert_job,
              fill_registered_job_response},
        Write{schema::Request::kSetJobStability, AppliedView{}, draft_set_job_stability,
              [](const AppliedWrite& written) {
                  const auto& body = written.entry.change_job_stability();
                  fill_job_response(written, {body.namespace_(), body.job_id()});
              }},
        Write{schema::Request::kTagJobVersion, AppliedView{}, draft_tag_job_version,
              fill_tagged_version_response},
        Write{schema::Request::kRestartJob, AppliedView{}, draft_restart_job},
        Write{schema::Request::kDispatchJob, AppliedView{}, draft_dispatch_job,
              fill_dispatched_job_response},
        Write{schema::Request::kForcePeriodicJob, AppliedView{}, draft_force_periodic_job,
              fill_registered_job_response},
    };
    return table;
}

}  // namespace drover::server
