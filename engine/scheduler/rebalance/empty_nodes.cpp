// The goal "empty". A node is emptied wholly or not at all, and no preference gets worse.
#include <algorithm>

#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/rebalance/layout.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rows.hpp"

namespace drover::scheduler {
namespace {

// Returns all but the system jobs, the largest first.
std::vector<Layout::Instance*> workload_of(const Layout::Node& node) {
    std::vector<Layout::Instance*> workload = node.residents;
    std::erase_if(workload,
                  [](const auto* one) { return one->row && runs_on_every_node(*one->row->job); });
    std::ranges::stable_sort(workload, std::greater{}, [](const auto* one) {
        return std::pair{one->at.usage.memory_mb, one->at.usage.cpu_mhz};
    });
    return workload;
}

class NodeEmptier {
public:
    explicit NodeEmptier(Layout& layout) : layout_{layout}, is_emptied_(layout.nodes().size()) {
        for (std::uint32_t node = 0; node < layout.nodes().size(); ++node) {
            const auto workload = workload_of(layout.nodes()[node]);
            const bool can_leave = std::ranges::all_of(
                workload, [&](const auto* one) { return layout.may_move(*one); });
            if (!workload.empty()) nodes_.emplace_back(can_leave ? workload.size() : stays, node);
        }
        std::ranges::sort(nodes_, std::greater{});
    }

    // The nodes that need the fewest moves go first, and fill those that need the most.
    void run() {
        for (auto one = nodes_.rbegin();
             one != nodes_.rend() && one->first != stays && layout_.spend(1); ++one) {
            const Layout::Node& node = layout_.nodes()[one->second];
            const std::string reason = "empties " + node.facts->node->name();
            const std::size_t turn = layout_.turn();
            is_emptied_[one->second] = std::ranges::all_of(
                workload_of(node), [&](auto* instance) { return move_away(*instance, reason); });
            if (is_emptied_[one->second] || layout_.turn() == turn) continue;
            layout_.undo_since(turn);
            first_with_room_.clear();
        }
    }

private:
    static constexpr std::size_t stays = SIZE_MAX;

    bool move_away(Layout::Instance& instance, const std::string& reason) {
        Layout::Group& group = *instance.group;
        const std::uint32_t from = layout_.bucket(group, instance.at.node);
        std::size_t& first = first_with_room_[group.shape.ask];
        for (std::size_t i = first; i < nodes_.size() && layout_.spend(1); ++i) {
            const std::uint32_t node = nodes_[i].second;
            state::Usage used = layout_.nodes()[node].used;
            if (is_emptied_[node] || exceeded(layout_.nodes()[node].facts->capacity,
                                              used += group.shape.ask) != nullptr) {
                if (i == first) ++first;
            } else if (group.preferences.effect(from, layout_.bucket(group, node)) !=
                           Preferences::Effect::worse &&
                       layout_.try_move(instance, node, reason)) {
                return true;
            }
        }
        return false;
    }

    Layout& layout_;
    // The moves that empty a node, and its number.
    std::vector<std::pair<std::size_t, std::uint32_t>> nodes_;
    std::vector<bool> is_emptied_;
    std::map<state::Usage, std::size_t> first_with_room_;  // a position in `nodes_`, by size
};

}  // namespace

void empty_nodes(Layout& layout) {
    for (std::size_t turn = SIZE_MAX; std::exchange(turn, layout.turn()) != layout.turn();)
        NodeEmptier{layout}.run();
}

}  // namespace drover::scheduler
