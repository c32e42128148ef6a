// The goal "preferences". See layout.hpp.
#include <algorithm>
#include <tuple>

#include "engine/scheduler/rebalance/layout.hpp"

namespace drover::scheduler {
namespace {

// Moves one group's allocations from the buckets with the most pressure to those with the least.
class Restorer {
public:
    Restorer(Layout& layout, Layout::Group& group) : layout_{layout}, group_{group} {
        std::map<std::uint32_t, std::int64_t> seen;
        for (Layout::Instance* const one : group.movable) {
            const std::uint32_t node = one->at.node;
            if (layout.may_move(*one))
                buckets_[layout.bucket(group, node)].sources.emplace(++seen[node], one);
        }
        for (std::uint32_t node = 0; node < layout.nodes().size(); ++node) {
            if (layout.suits(group, node))
                buckets_[layout.bucket(group, node)].nodes.push_back(node);
        }
    }

    // Returns false if no move is better.
    bool make_best_move() {
        std::vector<std::pair<std::int64_t, std::uint32_t>> ranked;
        ranked.reserve(buckets_.size());
        for (const auto& [number, bucket] : buckets_)
            ranked.emplace_back(preferences_.pressure(number), number);
        std::ranges::sort(ranked);
        if (!layout_.spend(ranked.size())) return false;
        for (auto from = ranked.rbegin(); from != ranked.rend(); ++from) {
            if (buckets_[from->second].sources.empty()) continue;
            for (const auto& [pressure, to] : ranked) {
                if (from->first - pressure < preferences_.least_relief() || !layout_.spend(1))
                    break;
                if (try_between(from->second, to)) return true;
            }
        }
        return false;
    }

private:
    // The group's allocations on the node, the node's use of memory, and its number.
    using Target = std::tuple<std::int64_t, std::int64_t, std::uint32_t>;
    struct Bucket {
        // The most crowded come first.
        std::multimap<std::int64_t, Layout::Instance*, std::greater<>> sources;
        std::vector<std::uint32_t> nodes;  // until the bucket is first tried
        std::vector<Target> targets;       // a heap with the least on top
    };

    [[nodiscard]] Target target_of(std::uint32_t node) const {
        return {group_.own.on(node), layout_.nodes()[node].used.memory_mb, node};
    }

    // The scheduler's penalty for sharing a node with so many others of the group.
    [[nodiscard]] Score crowding(std::int64_t others) const {
        return others > 0 ? ratio(others + 1, group_.shape.count) : 0;
    }

    [[nodiscard]] bool crowding_outweighs(std::uint32_t from, std::uint32_t to,
                                          const Layout::Instance& mover, std::uint32_t node) const {
        return preferences_.effect(from, to) == Preferences::Effect::better_affinity &&
               crowding(group_.own.on(node)) - crowding(group_.own.on(mover.at.node) - 1) >=
                   preferences_.affinity(to) - preferences_.affinity(from);
    }

    // A node at the limit of a distinct_property still takes an allocation that has its value.
    bool try_within_property(std::uint32_t to, std::uint32_t node) {
        if (group_.shape.distinct_properties.empty() || !layout_.room(group_, node)) return false;
        for (auto& [from, bucket] : buckets_) {
            if (!layout_.spend(1 + bucket.sources.size())) return false;
            if (preferences_.effect(from, to) <= Preferences::Effect::equal) continue;
            for (auto one = bucket.sources.begin(); one != bucket.sources.end(); ++one) {
                Layout::Instance& mover = *one->second;
                if (!layout_.stays_distinct(group_, node, &mover) ||
                    crowding_outweighs(from, to, mover, node) || !layout_.try_move(mover, node))
                    continue;
                bucket.sources.erase(one);
                return true;
            }
        }
        return false;
    }

    bool try_between(std::uint32_t from, std::uint32_t to) {
        if (preferences_.effect(from, to) <= Preferences::Effect::equal) return false;
        auto& sources = buckets_[from].sources;
        Layout::Instance& mover = *sources.begin()->second;
        std::vector<Target>& targets = buckets_[to].targets;
        if (targets.empty()) {
            for (const std::uint32_t node : std::exchange(buckets_[to].nodes, {}))
                targets.push_back(target_of(node));
            std::ranges::make_heap(targets, std::greater{});
        }
        for (; !targets.empty(); targets.pop_back()) {
            const std::uint32_t node = std::get<std::uint32_t>(targets.front());
            if (crowding_outweighs(from, to, mover, node)) return false;
            std::ranges::pop_heap(targets, std::greater{});
            if (layout_.try_move(mover, node)) {
                sources.erase(sources.begin());
            } else if (!try_within_property(to, node)) {
                continue;
            }
            targets.back() = target_of(node);
            std::ranges::push_heap(targets, std::greater{});
            return true;
        }
        return false;
    }

    Layout& layout_;
    Layout::Group& group_;
    const Preferences& preferences_ = group_.preferences;
    std::map<std::uint32_t, Bucket> buckets_;
};

}  // namespace

// One group's moves may make room for another's, so the passes repeat until nothing moves.
void restore_preferences(Layout& layout) {
    for (bool has_moved = true; std::exchange(has_moved, false);) {
        for (Layout::Group& group : layout.groups()) {
            if (group.preferences.empty() || group.movable.empty()) continue;
            if (!layout.spend(layout.nodes().size() * steps_per_node(group.shape))) return;
            Restorer restorer{layout, group};
            while (restorer.make_best_move()) has_moved = true;
        }
    }
}

}  // namespace drover::scheduler
