#include "engine/client/services/probe_queue.hpp"

#include <utility>

namespace drover::client {

void ProbeQueue::line_up(const std::string& name, Lane& lane) {
    if (lane.has_turn || lane.waiting.empty() || lane.in_flight >= limits_.per_lane) return;
    lane.has_turn = true;
    turns_.push_back(name);
}

std::optional<ProbeQueue::Id> ProbeQueue::add(Instant now, const std::string& name, Id probe) {
    constexpr Duration longest_wait = std::chrono::seconds{30};  // as in check.cpp
    Lane& lane = lanes_[name];
    std::optional<Id> overdue;
    if (!lane.waiting.empty() && now - lane.waiting.front().since > longest_wait) {
        overdue = lane.waiting.front().probe;
        lane.waiting.pop_front();
    }
    lane.waiting.push_back({probe, now});
    line_up(name, lane);
    return overdue;
}

std::optional<ProbeQueue::Id> ProbeQueue::take() {
    if (turns_.empty() || in_flight_ >= limits_.all) return std::nullopt;
    const std::string name = std::move(turns_.front());
    turns_.pop_front();
    Lane& lane = lanes_.at(name);
    lane.has_turn = false;
    const Id next = lane.waiting.front().probe;
    lane.waiting.pop_front();
    ++lane.in_flight;
    ++in_flight_;
    line_up(name, lane);
    return next;
}

void ProbeQueue::release(const std::string& name) {
    const auto found = lanes_.find(name);
    Lane& lane = found->second;
    --in_flight_;
    if (--lane.in_flight == 0 && lane.waiting.empty()) {
        lanes_.erase(found);
    } else {
        line_up(name, lane);
    }
}

}  // namespace drover::client
