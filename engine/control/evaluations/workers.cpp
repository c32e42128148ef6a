// See workers.hpp.
#include "engine/control/evaluations/workers.hpp"

#include <algorithm>
#include <utility>

namespace drover::control {

void Workers::offer(std::set<Worker> workers) {
    offered_.assign(workers.begin(), workers.end());
    std::erase_if(resting_until_, [&](const auto& one) { return !workers.contains(one.first); });
}

std::uint32_t Workers::lanes(std::size_t nodes) const {
    const std::uint64_t worthwhile = nodes / std::max<std::uint64_t>(1, config_.nodes_per_lane);
    return static_cast<std::uint32_t>(
        std::clamp<std::uint64_t>(worthwhile, 1, offered_.size() + 1));
}

std::optional<Workers::Idle> Workers::idle(std::size_t nodes, Instant now) const {
    const std::uint32_t count = lanes(nodes);
    for (std::uint32_t lane = 1; lane < count; ++lane) {
        const Worker& worker = offered_[lane - 1];
        const auto resting = resting_until_.find(worker);
        const bool rests = resting != resting_until_.end() && now < resting->second;
        if (!rests && !busy_.contains(worker)) return Idle{worker, {lane, count}};
    }
    return std::nullopt;
}

scheduler::NodePart Workers::left_to_leader(std::size_t nodes) const {
    return busy_.empty() ? scheduler::NodePart{} : scheduler::NodePart{0, lanes(nodes)};
}

void Workers::give_up(const Worker& worker, Instant now) {
    busy_.erase(worker);
    resting_until_[worker] = now + config_.worker_rest;
}

}  // namespace drover::control
