// See refusals.hpp.
#include "engine/control/evaluations/refusals.hpp"

#include <algorithm>

namespace drover::control {
namespace {

constexpr std::size_t nodes_max = 50;  // that are remembered
// Five nodes in half an hour, ten of them at once.
constexpr Duration price = std::chrono::minutes{6};
constexpr Duration borrowed_max = 10 * price;

}  // namespace

bool Refusals::note(const Uuid& node, Instant now) {
    if (!config_.leaves_out_refusing_nodes) return false;
    auto& times = nodes_[node];
    times.push_back(now);
    while (times.front() + config_.refusal_window < now) times.pop_front();
    const bool broken = times.size() >= config_.refusals_max;
    if (nodes_.size() > nodes_max) forget_the_quietest();
    if (!broken) return false;
    const Instant borrowed = std::max(borrowed_until_, now) + price;
    if (borrowed > now + borrowed_max) return false;
    borrowed_until_ = borrowed;
    nodes_.erase(node);
    return true;
}

void Refusals::forget_the_quietest() {
    nodes_.erase(
        std::ranges::min_element(nodes_, {}, [](const auto& node) { return node.second.back(); }));
}

}  // namespace drover::control
