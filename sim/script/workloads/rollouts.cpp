#include "sim/script/workloads/rollouts.hpp"

#include <vector>

#include "engine/scheduler/rebalance/rebalance.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/scheduler_settings.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration patience = std::chrono::seconds{10};
constexpr Duration retry = std::chrono::milliseconds{500};

}  // namespace

MarkName mark_of(Verb verb) {
    switch (verb) {
        case Verb::promote:
            return "deployment.promoted";
        case Verb::fail_deployment:
            return "deployment.failed";
        case Verb::pause_deployment:
            return "deployment.paused";
        case Verb::resume_deployment:
            return "deployment.resumed";
        case Verb::revert_job:
            return "job.reverted";
        case Verb::scale_job:
            return "job.scaled";
        case Verb::note_scaling:
            return "scaling.noted";
        case Verb::dispatch:
            return "job.dispatched";
        case Verb::restart_job:
            return "job.restarted";
        case Verb::cancel_restart:
            return "job.restart.cancelled";
        case Verb::force_launch:
            return "job.launched";
        case Verb::collect_garbage:
            return "garbage.collected";
        case Verb::mark_healthy:
            return "allocations.marked.healthy";
        case Verb::mark_unhealthy:
            return "allocations.marked.unhealthy";
        case Verb::delete_evaluations:
            return "evaluations.deleted";
        case Verb::reject_jobs:
            return "jobs.rejected";
        case Verb::hold_cluster:
            return "cluster.held";
        case Verb::release_cluster:
            return "cluster.released";
        case Verb::allow_overlap:
        case Verb::disallow_overlap:
            return "overlap.set";
        case Verb::set_quota:
            return "quota.set";
        case Verb::delete_quota:
            return "quota.deleted";
        case Verb::rebalance:
            return "rebalance.started";
        case Verb::cancel_rebalance:
            return "rebalance.cancelled";
        case Verb::create_pool:
            return "pool.created";
        case Verb::delete_pool:
            return "pool.deleted";
        case Verb::create_namespace:
            return "namespace.created";
        case Verb::delete_namespace:
            return "namespace.deleted";
        default:
            return "jobs.accepted";
    }
}

namespace {

// Of those that the rollout has placed and that run: whose health nobody has told yet, where they
// are well; any where they are not.
std::vector<Uuid> to_be_marked(const state::StateView& view, const Uuid& deployment,
                               const Step& step) {
    std::vector<Uuid> chosen;
    for (const auto& row : view.allocations_by_deployment(deployment)) {
        if (row->terminal() || row->client_status != state::ClientStatus::running) continue;
        const bool told = row->body.deployment_status().has_healthy();
        if (step.verb == Verb::mark_healthy && told) continue;
        if (step.count && chosen.size() == *step.count) break;
        chosen.push_back(row->id);
    }
    return chosen;
}

server::RequestPtr deletion_of_pending(const state::StateView& view, const state::JobKey& job) {
    std::vector<Uuid> pending;
    for (const auto& evaluation : view.evaluations_of(job)) {
        if (evaluation->status() == "pending") pending.push_back(state::to_uuid(evaluation->id()));
    }
    return pending.empty() ? nullptr : delete_evaluations_request(pending);
}

server::RequestPtr quota_request(const World& world, const Step& step) {
    auto request = std::make_shared<schema::Request>();
    if (step.verb == Verb::delete_quota) {
        request->set_delete_quota(step.name);
        return request;
    }
    request->mutable_upsert_quota()->set_name(step.name);
    schema::QuotaLimit& limit = *request->mutable_upsert_quota()->add_limits();
    limit.set_region(world.scenario.cluster.region);
    schema::QuotaResources* amounts = limit.mutable_region_limit();
    if (!step.pool.empty()) amounts = amounts->add_node_pools();
    amounts->set_node_pool(step.pool);
    amounts->set_cpu(step.cpu_mhz);
    amounts->set_memory_mb(step.memory_mb);
    return request;
}

// Null if no move would help.
server::RequestPtr rebalance_request(const state::StateView& view, const Step& step) {
    auto request = std::make_shared<schema::Request>();
    if (step.verb == Verb::cancel_rebalance) {
        request->mutable_cancel_rebalance();
        return request;
    }
    schema::RebalanceQuery query;
    if (!step.goal.empty()) query.add_goals(step.goal);
    *request->mutable_start_rebalance() = scheduler::plan_rebalance(view, query).value();
    return request->start_rebalance().moves().empty() ? nullptr : request;
}

// An operator reads first, and then names what was read. Null where there is nothing to name.
server::RequestPtr request_for(const World& world, const Step& step) {
    if (step.verb == Verb::reject_jobs || step.verb == Verb::accept_jobs) {
        return reject_request(step.verb == Verb::reject_jobs);
    }
    if (step.verb == Verb::hold_cluster || step.verb == Verb::release_cluster)
        return hold_request(step.verb == Verb::hold_cluster);
    if (step.verb == Verb::collect_garbage) return collect_garbage_request();
    if (step.verb == Verb::dispatch) {
        const auto load = std::ranges::find(world.scenario.jobs, step.job, &JobLoad::id);
        return load == world.scenario.jobs.end() ? nullptr : dispatch_request(*load, step.content);
    }
    if (step.verb == Verb::force_launch) return force_launch_request(step.job);
    if (step.verb == Verb::restart_job || step.verb == Verb::cancel_restart)
        return restart_request(step.job, step.verb == Verb::cancel_restart);
    if (step.verb == Verb::set_quota || step.verb == Verb::delete_quota)
        return quota_request(world, step);
    if (!step.name.empty()) return name_request(step.verb, step.name);
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return nullptr;
    const state::StateView& view = server->view();
    if (step.verb == Verb::rebalance || step.verb == Verb::cancel_rebalance)
        return rebalance_request(view, step);
    if (step.verb == Verb::allow_overlap || step.verb == Verb::disallow_overlap) {
        auto request = std::make_shared<schema::Request>();
        edit_scheduler(view, *request).set_allow_overlap(step.verb == Verb::allow_overlap);
        return request;
    }
    const state::JobKey key = world.key_of(step.job);
    const state::JobPtr job = view.job(key);
    if (!job) return nullptr;
    if (step.verb == Verb::revert_job) {
        return revert_request(step.job, step.version, job->version());
    }
    if (step.verb == Verb::delete_evaluations) return deletion_of_pending(view, key);
    if (step.verb == Verb::scale_job) return scale_request(*job, step.count.value_or(0));
    if (step.verb == Verb::note_scaling) return note_scaling_request(*job);
    const state::DeploymentPtr deployment = view.latest_deployment(key);
    if (!deployment) return nullptr;
    const Uuid id = state::to_uuid(deployment->id());
    if (step.verb == Verb::promote) return promote_request(id, step.group);
    if (step.verb == Verb::mark_healthy || step.verb == Verb::mark_unhealthy) {
        const auto chosen = to_be_marked(view, id, step);
        if (chosen.empty()) return nullptr;
        return health_request(id, chosen, step.verb == Verb::mark_healthy);
    }
    return deployment_request(id, step.verb);
}

bool has_count(const World& world, const std::string& id, std::int64_t count) {
    const ServerProcess* const server = world.most_advanced();
    const auto job = server == nullptr ? nullptr : server->view().job(world.key_of(id));
    return job && job->task_groups(0).count() == count;
}

bool is_refusal(const World& world, const Answer& answer) {
    if (!answer.response || !answer.response->has_failure()) return false;
    const auto code = static_cast<Errc>(answer.response->failure().code());
    // A later round may be the one that raises the feature level.
    if (code == Errc::unsupported) return world.scenario.has_job_files;
    return code == Errc::invalid_argument || code == Errc::not_found || code == Errc::conflict ||
           code == Errc::permission_denied;
}

}  // namespace

bool Rollouts::wish(World& world, const Step& step) {
    server::RequestPtr request = request_for(world, step);
    if (!request) return false;
    Wish wish{std::move(request),
              mark_of(step.verb),
              world.key_of(step.job).namespace_,
              {},
              step.count.value_or(0)};
    if (step.verb == Verb::scale_job) wish.scaled_job = step.job;
    if (step.verb == Verb::hold_cluster) wish.release_after = step.lasting;
    begin(world, std::move(wish));
    return true;
}

void Rollouts::wish_eligibility(World& world, std::uint32_t node, bool eligible) {
    begin(world, {eligibility_request(world.nodes[node].id(), eligible),
                  eligible ? MarkName{"node.eligible"} : MarkName{"node.ineligible"},
                  "default",
                  {},
                  0});
}

void Rollouts::begin(World& world, Wish wish) {
    open_.insert_or_assign(++wishes_, std::move(wish));
    ask(world, wishes_);
}

void Rollouts::ask(World& world, std::uint64_t number) {
    std::vector<std::uint32_t> running;
    for (const auto& one : world.servers) {
        if (one.runs()) running.push_back(one.number());
    }
    if (running.empty()) return answered(world, number, {nullptr, true});
    const std::uint32_t server = running[prng_.below(running.size())];
    auto request = std::make_shared<schema::Request>(*open_.at(number).request);
    request->set_namespace_(open_.at(number).namespace_);
    request->set_request_id(Uuid::mint(world.wall(), prng_).raw());
    world.requests.ask(world, std::nullopt, server, std::move(request), patience,
                       [number](World& later, const Answer& answer) {
                           later.part<Rollouts>().answered(later, number, answer);
                       });
}

void Rollouts::answered(World& world, std::uint64_t number, const Answer& answer) {
    Wish& wish = open_.at(number);
    const bool granted = answer.response && !answer.response->has_failure();
    if (granted && wish.request->has_upsert_quota()) {  // the job's namespace gets it next
        auto next = std::make_shared<schema::Request>();
        next->mutable_upsert_namespace()->set_name(wish.namespace_);
        next->mutable_upsert_namespace()->set_quota(wish.request->upsert_quota().name());
        wish.request = std::move(next);
        return ask(world, number);
    }
    if (granted || is_refusal(world, answer)) {
        world.marks.add_decision(wish.mark, !granted);
        if (granted && wish.release_after) {
            world.after(*wish.release_after, [](World& later) {
                later.part<Rollouts>().begin(
                    later, {hold_request(false), "cluster.released", "default", {}});
            });
        }
        if (granted) world.notify(&Observer::write_acknowledged, *answer.response);
        // A try without an answer may have worked, and its rollout then refuses the repetition.
        const bool done =
            granted || (wish.repeated && has_count(world, wish.scaled_job, wish.count));
        if (done && !wish.scaled_job.empty()) {
            // Answers may overtake each other: the later entry has the last word.
            std::uint64_t& latest = scaled_at_[wish.scaled_job];
            if (!granted || answer.response->index() >= latest) {
                world.part<Workload>().scaled(wish.scaled_job, wish.count);
            }
            if (granted) latest = std::max(latest, answer.response->index());
        }
        open_.erase(number);
        return;
    }
    wish.repeated = true;
    world.after(retry, [number](World& later) { later.part<Rollouts>().ask(later, number); });
}

}  // namespace drover::sim
