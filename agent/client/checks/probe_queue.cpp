// See probe_queue.hpp.
#include "agent/client/checks/probe_queue.hpp"

namespace drover::agent {
namespace {

constexpr Duration longest_wait = std::chrono::seconds{30};  // as in engine/client/check.cpp

}  // namespace

void ProbeQueue::line_up(Lane& lane) {
    if (lane.has_turn || lane.waiting.empty() || lane.in_flight >= limits_.per_lane) return;
    lane.has_turn = true;
    turns_.push_back(&lane);
}

std::optional<ProbeQueue::Waiting> ProbeQueue::add(Waiting probe) {
    Lane& lane = lanes_[probe.lane];
    std::optional<Waiting> overdue;
    if (!lane.waiting.empty() && probe.since - lane.waiting.front().since > longest_wait) {
        overdue = std::move(lane.waiting.front());
        lane.waiting.pop_front();
    }
    lane.waiting.push_back(std::move(probe));
    line_up(lane);
    return overdue;
}

std::optional<ProbeQueue::Waiting> ProbeQueue::take() {
    if (turns_.empty() || in_flight_ >= limits_.all) return std::nullopt;
    Lane& lane = *turns_.front();
    turns_.pop_front();
    lane.has_turn = false;
    Waiting next = std::move(lane.waiting.front());
    lane.waiting.pop_front();
    ++lane.in_flight;
    ++in_flight_;
    line_up(lane);
    return next;
}

void ProbeQueue::release(const std::string& name) {
    const auto found = lanes_.find(name);
    Lane& lane = found->second;
    --in_flight_;
    if (--lane.in_flight == 0 && lane.waiting.empty()) {
        lanes_.erase(found);
    } else {
        line_up(lane);
    }
}

}  // namespace drover::agent
