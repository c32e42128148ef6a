// Requests that make a version of a job out of one that is stored, and what operators say of a
// version: that it is stable, and what it is called. See draft.hpp.
#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/schema/job.pb.h"
#include "engine/server/writes/draft.hpp"

namespace drover::server {
namespace {

tl::unexpected<Error> no_such_version(const state::JobKey& key, std::uint64_t version) {
    return fail(Errc::not_found, "job " + quoted(key.id) + " in namespace " +
                                     quoted(key.namespace_) + " has no version " +
                                     std::to_string(version) +
                                     "; its history shows those that are kept");
}

}  // namespace

std::shared_ptr<schema::Entry> next_version(const DraftContext& context, schema::Job job,
                                            const char* trigger) {
    auto entry = entry_for(context);
    auto& body = *entry->mutable_register_job();
    body.set_enforce_index(true);
    body.set_job_modify_index(context.view.job(state::key_of(job))->job_modify_index());
    // The new version keeps the job file of the one that it is made of.
    const auto source =
        context.view.find<state::JobSubmissions>({state::key_of(job), job.version()});
    if (source) *body.mutable_submission() = *source;
    job.set_stable(false);
    job.clear_version_tag();
    job.set_submit_time(context.mint.wall.value());
    if (!only_a_parent(job)) {
        *body.mutable_evaluation() = control::new_evaluation(context.mint, job, trigger);
    }
    *body.mutable_job() = std::move(job);
    note_beginning(context, body);
    return entry;
}

Result<Draft> draft_revert_job(const DraftContext& context) {
    const auto& request = context.request.revert_job();
    const state::JobKey key{namespace_of(context.request), request.job_id()};
    if (auto allowed = check_registration_allowed(context.view); !allowed) {
        return tl::unexpected{allowed.error()};
    }
    const state::JobPtr current = context.view.job(key);
    if (!current) return no_such_job(key);
    if (request.version() == current->version()) {
        return fail(Errc::invalid_argument, "can't revert to version " +
                                                std::to_string(request.version()) +
                                                ": it is the current one");
    }
    if (request.enforce_prior_version() && request.prior_version() != current->version()) {
        return fail(Errc::invalid_argument,
                    "current job has version " + std::to_string(current->version()) +
                        "; enforcing version " + std::to_string(request.prior_version()));
    }
    const state::JobPtr target = context.view.job_version(key, request.version());
    if (!target) return no_such_version(key, request.version());
    auto admitted = admit_job(context.view, context.request, *target, context.job_max_count,
                              context.job_bounds);
    if (!admitted) return tl::unexpected{admitted.error()};
    admitted->job.set_version(target->version());
    return Draft{sealed(next_version(context, std::move(admitted->job), "job-register")),
                 std::move(admitted->warnings)};
}

Result<Draft> draft_set_job_stability(const DraftContext& context) {
    const auto& request = context.request.set_job_stability();
    const state::JobKey key{namespace_of(context.request), request.job_id()};
    if (!context.view.job(key)) return no_such_job(key);
    if (!context.view.job_version(key, request.version())) {
        return no_such_version(key, request.version());
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_change_job_stability();
    body.set_namespace_(key.namespace_);
    body.set_job_id(key.id);
    body.set_version(request.version());
    body.set_stable(request.stable());
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_tag_job_version(const DraftContext& context) {
    constexpr std::size_t name_max = 255;
    constexpr std::size_t description_max = 1000;
    const auto& request = context.request.tag_job_version();
    const state::JobKey key{namespace_of(context.request), request.job_id()};
    const state::JobPtr current = context.view.job(key);
    if (!current) return no_such_job(key);
    if (request.name().empty() || request.name().size() > name_max) {
        return fail(Errc::invalid_argument, "a tag needs a name of 1 to 255 bytes; it has " +
                                                std::to_string(request.name().size()));
    }
    if (request.description().size() > description_max) {
        return fail(Errc::invalid_argument, "the description has " +
                                                std::to_string(request.description().size()) +
                                                " bytes; 1000 are allowed");
    }
    auto entry = entry_for(context);
    auto& body = *entry->mutable_tag_job_version();
    body.set_namespace_(key.namespace_);
    body.set_job_id(key.id);
    if (request.remove()) {
        body.set_remove(request.name());
        return Draft{sealed(std::move(entry))};
    }
    body.set_version(request.has_version() ? request.version() : current->version());
    body.mutable_tag()->set_name(request.name());
    body.mutable_tag()->set_description(request.description());
    body.mutable_tag()->set_tagged_time(context.mint.wall.value());
    return Draft{sealed(std::move(entry))};
}

}  // namespace drover::server
