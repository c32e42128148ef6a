#include "sim/script/workloads/waits/interference.hpp"

#include <algorithm>

#include "engine/state/view.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// It exceeds the time between a command and its verdict.
constexpr Duration change_memory = std::chrono::hours{1};

// Returns the job on which the request may impose a wait again, or an empty text for any job.
std::optional<std::string> job_changed_by(const World& world, const schema::Request& request) {
    switch (request.body_case()) {
        case schema::Request::kRegisterJob:
            return request.register_job().job().id();
        case schema::Request::kDeregisterJob:
            return request.deregister_job().job_id();
        case schema::Request::kScaleJob:
            return request.scale_job().job_id();
        case schema::Request::kRevertJob:
            return request.revert_job().job_id();
        case schema::Request::kUpdateDeployment: {
            const ServerProcess* const server = world.most_advanced();
            const Uuid id = state::to_uuid(request.update_deployment().deployment_id());
            const auto deployment = server != nullptr ? server->view().deployment(id) : nullptr;
            return deployment ? deployment->job_id() : "";
        }
        case schema::Request::kUpdateNodeDrain:
        case schema::Request::kSetSchedulerConfiguration:
        case schema::Request::kUpsertQuota:
        case schema::Request::kDeleteEvaluations:
        case schema::Request::kCollectGarbage:
        case schema::Request::kRestoreSnapshot:
            return "";
        default:
            return std::nullopt;
    }
}

}  // namespace

void Interference::step_performed(World& world, const Step& step,
                                  std::optional<std::uint32_t> machine) {
    if (step.verb->impact == Impact::task_pause) tasks_paused_at_ = world.now();
    if (step.verb->impact != Impact::slowdown) return;
    Instant& until = slowed_until_[machine];
    until = std::max(until, world.now() + step.lasting.value_or(world.scenario.phases.chaos));
}

void Interference::swarm_struck(World& world, const std::string&) {
    Instant& until = slowed_until_[std::nullopt];
    until = std::max(until, world.now() + world.scenario.swarm.stability_max);
}

void Interference::request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                                std::uint32_t, const schema::Request& request) {
    auto job = from ? std::nullopt : job_changed_by(world, request);
    if (!job) return;
    while (!changes_.empty() && changes_.begin()->second.ended_at < world.now() - change_memory)
        changes_.erase(changes_.begin());
    changes_[id] = {std::move(*job), sender_};
}

void Interference::request_closed(World& world, std::uint64_t id, const schema::Response*) {
    if (const auto change = changes_.find(id); change != changes_.end())
        change->second.ended_at = world.now();
}

bool Interference::is_slowed(const World& world, std::uint32_t machine) const {
    return std::ranges::any_of(slowed_until_, [&](const auto& one) {
        return one.first.value_or(machine) == machine && world.now() < one.second;
    });
}

bool Interference::hinders_leader(const World& world) const {
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr || leader->paused(world.now())) return true;
    const auto is_in_touch = [&](const ServerProcess& other) {
        return other.runs() && !other.paused(world.now()) && !is_slowed(world, other.number()) &&
               !world.network.cut_either_way(leader->number(), other.number());
    };
    return !is_in_touch(*leader) ||
           2 * std::ranges::count_if(world.servers, is_in_touch) <= std::ssize(world.servers);
}

// A node talks to any server, so a fault of each may delay it.
bool Interference::hinders_node(const World& world, const Uuid& node) const {
    const auto machine = std::ranges::find(world.nodes, node, &NodeProcess::id);
    if (machine == world.nodes.end()) return false;
    const Endpoint self = world.endpoint_of_node(machine->number());
    const auto is_cut_off = [&](const ServerProcess& server) {
        return server.runs() &&
               (server.paused(world.now()) || world.network.cut_either_way(self, server.number()));
    };
    return !machine->agent_runs() || world.now() < machine->resumes_at() ||
           is_slowed(world, self) || std::ranges::any_of(world.servers, is_cut_off);
}

bool Interference::has_crossed(std::uint64_t remedy, const std::string& job, Instant since) const {
    return tasks_paused_at_ >= since || std::ranges::any_of(changes_, [&](const auto& one) {
               const Change& change = one.second;
               return change.sender != remedy && change.ended_at >= since &&
                      (change.job.empty() || change.job == job);
           });
}

}  // namespace drover::sim
