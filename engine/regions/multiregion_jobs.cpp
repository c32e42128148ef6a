#include "engine/regions/multiregion_jobs.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/jobspec/multiregion.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/work_budget.hpp"

namespace drover::regions {
namespace {

schema::Request as_check(schema::Request request) {
    request.clear_request_id();
    request.set_check_only(true);
    if (request.has_register_job()) request.mutable_register_job()->clear_submission();
    return request;
}

// Programs match the start of an error, so the addition goes last.
ResponsePtr with_addition(const schema::Response& failed, const std::string& addition) {
    auto response = std::make_shared<schema::Response>(failed);
    std::string& message = *response->mutable_failure()->mutable_message();
    message += (message.ends_with('\n') ? "(" : " (") + addition + ")";
    return response;
}

void add_region_name(std::string& list, const std::string& region) {
    list += (list.empty() ? "" : ", ") + drover::quoted(region);
}

}  // namespace

struct MultiregionJobs::Registration {
    // One request for each region. They are sent one by one in the order of the regions' names, so
    // that one of two concurrent registrations fails before it has changed anything.
    std::vector<schema::Request> requests;
    std::string home;  // the region whose response the caller gets
    Then reply;
    std::size_t done{};
    schema::Response response{};
    // Maps each warning to the regions that gave it. A warning of this server has none.
    std::map<std::string, std::vector<std::string>> warnings{};

    [[nodiscard]] std::string warning_text() const {
        std::string all;
        for (const auto& [warning, regions] : warnings) {
            if (warning.empty()) continue;
            if (!all.empty()) all += '\n';
            std::string names;
            for (const std::string& region : regions) add_region_name(names, region);
            if (!regions.empty() && regions.size() < requests.size()) all += "In " + names + ": ";
            all += warning;
        }
        return all;
    }
};

// A cluster that has met no other region runs the job as releases before 0.4.0 did.
bool MultiregionJobs::applies_to(const schema::Job& job) const {
    if (!jobspec::is_multiregion(job) || job.multiregion().has_rollout()) return false;
    if (context_.awaits_upgrade()) return false;
    return context_.is_federated() ||
           (context_.view->feature_level() != 0 && job.multiregion().regions_size() == 1 &&
            jobspec::find_region(job, context_.config.region) != nullptr);
}

state::JobPtr MultiregionJobs::stored_job(const schema::Request& request,
                                          const schema::Job& job) const {
    const std::string& name = job.namespace_().empty() ? request.namespace_() : job.namespace_();
    return context_.view->job({name.empty() ? "default" : name, job.id()});
}

// A job with an index was read from the API, so it has this region's values.
schema::Job MultiregionJobs::as_written(const schema::Request& request,
                                        const schema::Job& job) const {
    const state::JobPtr stored = job.job_modify_index() != 0 ? stored_job(request, job) : nullptr;
    return stored ? jobspec::job_for_all_regions(job, *stored) : job;
}

bool MultiregionJobs::take(const schema::Request& request, const Then& reply) {
    if (applies_to(request.register_job().job())) {
        run(request, as_written(request, request.register_job().job()), reply);
        return true;
    }
    if (applies_to(request.plan_job().job())) {
        plan(request, reply);
        return true;
    }
    if ((!request.has_revert_job() && !request.deregister_job().global()) ||
        !context_.is_federated() || context_.awaits_upgrade())
        return false;
    if (context_.view->feature_level() == 0) {
        reply(schema::failed_response({Errc::no_leader, "No cluster leader"}));
        return true;
    }
    // This server's state may be stale, so the leader says which job is meant.
    forwarder_.send_to(context_.config.region, as_check(request),
                       [this, request, reply](const ResponsePtr& response) {
                           if (response->has_failure()) return reply(response);
                           const schema::WriteChecked& checked = response->write_checked();
                           if (request.has_revert_job()) return revert(request, checked, reply);
                           stop(request, checked.stored(), reply);
                       });
    return true;
}

// A plan covers one region. Command lines ask each of the job's regions in turn.
void MultiregionJobs::plan(schema::Request request, const Then& reply) {
    const schema::Job job = as_written(request, request.plan_job().job());
    if (auto valid = jobspec::check_multiregion(job); !valid)
        return reply(schema::failed_response(valid.error()));
    const auto* const own = jobspec::find_region(job, context_.config.region);
    if (own == nullptr) {
        forwarder_.send_to(job.multiregion().regions(0).name(), std::move(request), reply);
        return;
    }
    schema::Job local = jobspec::job_for_region(job, *own);
    if (const state::JobPtr stored = stored_job(request, job))
        *local.mutable_multiregion()->mutable_rollout() = stored->multiregion().rollout();
    *request.mutable_plan_job()->mutable_job() = local;
    forwarder_.send_to(own->name(), std::move(request), [local, reply](const ResponsePtr& planned) {
        if (planned->has_failure()) return reply(planned);
        auto response = std::make_shared<schema::Response>(*planned);
        *response->mutable_job_planned()->mutable_regional_job() = local;
        reply(response);
    });
}

void MultiregionJobs::run(schema::Request request, const schema::Job& job, const Then& reply) {
    if (auto valid = jobspec::check_multiregion(job); !valid)
        return reply(schema::failed_response(valid.error()));
    const auto& regions = job.multiregion().regions();
    request.mutable_register_job()->clear_job();
    const auto within = schema::WorkBudget{*schema::Job::descriptor()}.spend_bytes(
        (schema::memory_of(request) + schema::memory_of(job)) * regions.size(),
        "multiregion: the job's copies for all regions", "split the job");
    if (!within) return reply(schema::failed_response(within.error()));
    const bool runs_here = jobspec::find_region(job, context_.config.region) != nullptr;
    const auto registration = std::make_shared<Registration>(
        Registration{{}, runs_here ? context_.config.region : regions[0].name(), reply});
    for (const schema::MultiregionRegion& region : regions) {
        schema::Request& one = registration->requests.emplace_back(request);
        one.set_region(region.name());
        *one.mutable_register_job()->mutable_job() = jobspec::job_for_region(job, region);
        if (region.name() != registration->home) one.mutable_register_job()->clear_enforce_index();
    }
    std::ranges::sort(registration->requests, {}, &schema::Request::region);
    std::vector<schema::Request> checks;
    std::ranges::transform(registration->requests, std::back_inserter(checks), as_check);
    forwarder_.send_all(std::move(checks), [this, registration](const auto& responses) {
        for (std::size_t i = 0; i < responses.size(); ++i) {
            if (!responses[i]->has_failure()) continue;
            return registration->reply(with_addition(
                *responses[i], "in region " + drover::quoted(registration->requests[i].region()) +
                                   "; the job was registered nowhere"));
        }
        choose_rollout(*registration, responses);
        register_next(registration);
    });
}

// A job that has changed in any region gets the same new version in all of them.
void MultiregionJobs::choose_rollout(Registration& registration,
                                     const std::vector<ResponsePtr>& checks) {
    const auto stored_rollout = [](const ResponsePtr& check) -> const auto& {
        return check->write_checked().stored().multiregion().rollout();
    };
    bool is_unchanged = true;
    std::uint64_t version = 0;
    for (const ResponsePtr& check : checks) {
        const schema::WriteChecked& checked = check->write_checked();
        is_unchanged = is_unchanged && checked.unchanged() &&
                       stored_rollout(check).id() == stored_rollout(checks.front()).id();
        if (checked.has_stored()) version = std::max(version, checked.stored().version() + 1);
    }
    const Uuid id = Uuid::mint(context_.wall, prng_);
    for (std::size_t i = 0; i < checks.size(); ++i) {
        const schema::Job& stored = checks[i]->write_checked().stored();
        schema::RegisterJobRequest& body = *registration.requests[i].mutable_register_job();
        body.set_enforce_index(true);
        body.set_job_modify_index(stored.job_modify_index());
        auto& rollout = *body.mutable_job()->mutable_multiregion()->mutable_rollout();
        rollout.set_id(id.raw());
        rollout.set_version(version);
        if (is_unchanged) rollout = stored_rollout(checks[i]);
        for (const schema::MultiregionRegion& before : stored.multiregion().regions()) {
            if (jobspec::find_region(body.job(), before.name()) != nullptr) continue;
            registration.warnings.try_emplace("the job no longer lists region " +
                                              drover::quoted(before.name()) +
                                              ", but keeps running there until you stop it there");
        }
    }
}

void MultiregionJobs::register_next(const RegistrationPtr& registration) {
    if (registration->done == registration->requests.size()) {
        registration->response.mutable_job_written()->set_warnings(registration->warning_text());
        return registration->reply(std::make_shared<schema::Response>(registration->response));
    }
    const schema::Request& request = registration->requests[registration->done];
    const auto then = [this, registration, region = request.region()](const ResponsePtr& response) {
        if (!response->has_failure()) {
            if (region == registration->home) registration->response = *response;
            registration->warnings[response->job_written().warnings()].push_back(region);
            ++registration->done;
            return register_next(registration);
        }
        const std::string where = "in region " + drover::quoted(region);
        if (registration->done == 0) return registration->reply(with_addition(*response, where));
        std::string registered;
        for (std::size_t i = 0; i < registration->done; ++i)
            add_region_name(registered, registration->requests[i].region());
        registration->reply(schema::failed_response(
            {Errc::unknown_outcome, "the job is registered in " + registered + ", but failed " +
                                        where + ": " + response->failure().message() +
                                        ". Run it again to register it everywhere"}));
    };
    forwarder_.send_to(request.region(), request, then);
}

// This region's copy of the version is registered everywhere, because another region may have
// pruned its own.
void MultiregionJobs::revert(schema::Request request, const schema::WriteChecked& checked,
                             const Then& reply) {
    const schema::Job& target = checked.drafted().job();
    if (!jobspec::is_multiregion(target) || !target.multiregion().has_rollout()) {
        forwarder_.send_to(context_.config.region, std::move(request), reply);
        return;
    }
    schema::RegisterJobRequest& body = *request.mutable_register_job();
    body.set_enforce_index(true);
    body.set_job_modify_index(checked.stored().job_modify_index());
    *body.mutable_submission() = checked.drafted().submission();
    run(std::move(request), jobspec::job_for_all_regions(target, target), reply);
}

// This region is last. It keeps the stopped job while another region has failed, because a repeated
// request needs the job's list of regions.
void MultiregionJobs::stop(const schema::Request& request, const schema::Job& job,
                           const Then& reply) {
    schema::Request local = request;
    local.mutable_deregister_job()->clear_global();
    std::vector<schema::Request> others;
    if (jobspec::is_multiregion(job) && job.multiregion().has_rollout()) {
        for (const schema::MultiregionRegion& region : job.multiregion().regions()) {
            if (region.name() != context_.config.region)
                others.emplace_back(local).set_region(region.name());
        }
    }
    forwarder_.send_all(others, [this, local, others, reply](const auto& responses) mutable {
        std::string failed, reason;
        for (std::size_t i = 0; i < responses.size(); ++i) {
            if (!responses[i]->has_failure()) continue;
            add_region_name(failed, others[i].region());
            reason = responses[i]->failure().message();
            local.mutable_deregister_job()->clear_purge();
        }
        const std::string own = context_.config.region;
        const bool is_alone = others.empty();
        forwarder_.send_to(own, local, [=](const ResponsePtr& response) mutable {
            if (response->has_failure() && !is_alone) {
                add_region_name(failed, own);
                reason = response->failure().message();
            }
            if (failed.empty()) return reply(response);
            reply(schema::failed_response(
                {Errc::unknown_outcome,
                 "the job may still run in " + failed + ": " + reason +
                     ". It is stopped in its other regions; repeat the command later"}));
        });
    });
}

}  // namespace drover::regions
