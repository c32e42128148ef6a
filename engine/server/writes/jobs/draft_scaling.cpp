// Requests about the count of a group: to change it, or only to have something noted of it. See
// draft.hpp; nomad-semantics 4.7.
#include <algorithm>
#include <limits>
#include <utility>

#include "engine/jobspec/bounds.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

Result<void> check_policy(const schema::TaskGroup& group, const schema::ScaleJobRequest& request) {
    if (!group.has_scaling() || request.policy_override()) return {};
    const schema::ScalingPolicy& policy = group.scaling();
    const std::string count = std::to_string(request.count());
    if (policy.has_max() && request.count() > policy.max()) {
        return fail(Errc::invalid_argument,
                    "group count was greater than scaling policy maximum: " + count + " > " +
                        std::to_string(policy.max()));
    }
    if (policy.has_min() && request.count() < policy.min()) {
        return fail(Errc::invalid_argument, "group count was less than scaling policy minimum: " +
                                                count + " < " + std::to_string(policy.min()));
    }
    return {};
}

Result<void> check_count(const schema::Job& job, const schema::ScaleJobRequest& request) {
    if (request.error()) {
        return fail(Errc::invalid_argument, "an error is noted together with count " +
                                                std::to_string(request.count()) +
                                                "; leave Count out, or Error");
    }
    if (request.count() < 0 || request.count() > std::numeric_limits<std::int32_t>::max()) {
        return fail(Errc::invalid_argument, "count " + std::to_string(request.count()) +
                                                " cannot be reached; write 0 or more");
    }
    const bool everywhere = job.type() == "system" || job.type() == "sysbatch";
    if (everywhere && request.count() > 1) {
        return fail(Errc::invalid_argument,
                    "jobs of type \"" + job.type() + "\" can only be scaled between 0 and 1, " +
                        "not to " + std::to_string(request.count()));
    }
    return {};
}

Result<void> check_total(const schema::Job& job, const schema::ScaleJobRequest& request,
                         std::int64_t max_count) {
    std::int64_t total = request.count();
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.name() != request.group()) total += std::max(group.count(), 0);
    }
    if (total <= max_count) return {};
    return fail(Errc::invalid_argument,
                "total count was greater than configured job_max_count: " + std::to_string(total) +
                    " > " + std::to_string(max_count));
}

// A registration has the same rule. A count that an earlier release has accepted may still fall.
Result<void> check_single_writer(const schema::TaskGroup& group, std::int64_t count) {
    if (count <= std::max(group.count(), 1)) return {};
    for (const schema::VolumeRequest& volume : group.volumes()) {
        if (volume.type() != "csi" || volume.access_mode() != "single-node-writer" ||
            volume.read_only() || volume.per_alloc())
            continue;
        return fail(Errc::invalid_argument,
                    "volume \"" + volume.name() +
                        "\" is for a single writer and cannot serve a count of " +
                        std::to_string(count) + "; set per_alloc, or another access_mode");
    }
    return {};
}

// A rollout that counts its allocations must not find others wanted under it.
Result<void> check_no_deployment(const DraftContext& context, const schema::Job& job) {
    const state::DeploymentPtr latest = context.view.latest_deployment(state::key_of(job));
    if (!latest || latest->job_create_index() != job.create_index()) return {};
    const std::string& status = latest->status();
    if (has_ended(*latest)) return {};
    return fail(Errc::invalid_argument, "job scaling blocked due to active deployment " +
                                            state::to_uuid(latest->id()).text() + " (" + status +
                                            "); wait for its end, promote it or fail it");
}

Result<void> check_index(const schema::Job& job, const schema::ScaleJobRequest& request) {
    if (!request.enforce_index() || request.job_modify_index() == job.job_modify_index()) return {};
    return fail(Errc::conflict, "Enforcing job modify index " +
                                    std::to_string(request.job_modify_index()) +
                                    ": job exists with conflicting job modify index: " +
                                    std::to_string(job.job_modify_index()));
}

// From which count it came is told by the state that the entry meets.
schema::ScalingNote note_of(const DraftContext& context) {
    const auto& request = context.request.scale_job();
    schema::ScalingNote note;
    note.set_namespace_(namespace_of(context.request));
    note.set_job_id(request.job_id());
    note.set_group(request.group());
    schema::ScalingEvent& event = *note.mutable_event();
    event.set_time(context.mint.wall.value());
    if (!request.only_note()) event.set_count(request.count());
    event.set_error(request.error());
    event.set_message(request.message());
    *event.mutable_meta() = request.meta();
    return note;
}

Result<Draft> draft_scale_job(const DraftContext& context) {
    const auto& request = context.request.scale_job();
    const state::JobKey key{namespace_of(context.request), request.job_id()};
    if (auto allowed = check_registration_allowed(context.view); !allowed) {
        return tl::unexpected{allowed.error()};
    }
    const state::JobPtr current = context.view.job(key);
    if (!current) return no_such_job(key);
    schema::Job job = *current;
    auto& groups = *job.mutable_task_groups();
    const auto group = std::ranges::find_if(
        groups, [&](const auto& one) { return one.name() == request.group(); });
    if (group == groups.end()) {
        return fail(Errc::invalid_argument, "task group \"" + request.group() +
                                                "\" does not exist in job \"" + key.id +
                                                "\"; name one that does, as Target.Group");
    }
    if (request.only_note()) {
        auto entry = entry_for(context);
        *entry->mutable_note_scaling() = note_of(context);
        return Draft{sealed(std::move(entry))};
    }
    for (const auto& checked :
         {check_index(job, request), check_count(job, request),
          check_total(job, request, context.job_max_count), check_policy(*group, request),
          check_single_writer(*group, request.count()), check_no_deployment(context, job)}) {
        if (!checked) return tl::unexpected{checked.error()};
    }
    if (request.count() > group->count()) {
        if (auto allowed = check_namespace_rules(context.view, job); !allowed)
            return tl::unexpected{allowed.error()};
    }
    group->set_count(static_cast<std::int32_t>(request.count()));
    if (auto within = jobspec::check_workload(job); !within) return tl::unexpected{within.error()};
    // It was admitted when it was registered; only its count, which was judged here, is another.
    auto entry = next_version(context, std::move(job), "job-scaling");
    // Below the second level nobody could apply it.
    if (state::effective_level(context.view.feature_level()) >= state::scaling_level) {
        auto& body = *entry->mutable_register_job();
        *body.mutable_scaling() = note_of(context);
        if (body.has_evaluation()) {
            body.mutable_scaling()->mutable_event()->set_eval_id(body.evaluation().id());
        }
    }
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> scaling_writes() {
    static constexpr std::array table{
        Write{schema::Request::kScaleJob, AppliedView{}, draft_scale_job,
              [](const AppliedWrite& written) {
                  fill_job_response(written, {namespace_of(written.request),
                                              written.request.scale_job().job_id()});
              }},
    };
    return table;
}

}  // namespace drover::server
