#include "engine/scheduler/rebalance/preferences.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"

namespace drover::scheduler {

Preferences::Preferences(const GroupShape& shape)
    : shape_{shape},
      tells_nodes_apart_{std::ranges::any_of(shape.spreads, escapes_class, &SpreadRule::target) ||
                         std::ranges::any_of(shape.affinities, &Condition::escapes,
                                             &WeightedAffinity::condition)} {}

std::int64_t Preferences::Share::surplus() const {
    constexpr std::int64_t above_all = 500'000 * per_allocation;
    return wanted < 0 ? above_all
                      : std::clamp(allocations * per_allocation - wanted, -above_all, above_all);
}

Preferences::Share Preferences::share_of(const SpreadRule& rule, const schema::Node& node) const {
    const auto value = resolve_target(rule.target, node);
    if (value && rule.targets.empty()) return {*value, 0};
    const auto target = std::ranges::find(rule.targets, value.value_or(""), &SpreadTarget::value);
    const bool is_target = target != rule.targets.end();
    std::int64_t rest = 100;
    for (const SpreadTarget& one : rule.targets) rest -= one.percent;
    const std::int64_t percent = is_target ? target->percent : rest;
    if (!value || percent <= 0) return {"(unwanted)", -1};
    return {is_target ? *value : "(others)", percent * shape_.count};
}

std::uint32_t Preferences::bucket_of(const schema::Node& node) {
    Bucket bucket{{}, affinity_of(shape_, node)};
    for (const SpreadRule& rule : shape_.spreads) {
        Share share = share_of(rule, node);
        const auto [known, is_new] = share_numbers_.try_emplace(
            {bucket.shares.size(), share.name}, static_cast<std::uint32_t>(shares_.size()));
        if (is_new) shares_.push_back(std::move(share));
        bucket.shares.push_back(known->second);
    }
    const auto [known, is_new] =
        bucket_numbers_.try_emplace(bucket, static_cast<std::uint32_t>(buckets_.size()));
    if (is_new) buckets_.push_back(std::move(bucket));
    return known->second;
}

void Preferences::count(std::uint32_t bucket, int delta) {
    for (const std::uint32_t share : buckets_[bucket].shares) shares_[share].allocations += delta;
}

std::int64_t Preferences::pressure(std::uint32_t bucket) const {
    std::int64_t surplus = 0;
    for (const std::uint32_t share : buckets_[bucket].shares) surplus += shares_[share].surplus();
    return surplus * score_one - buckets_[bucket].affinity;
}

Preferences::Effect Preferences::effect(std::uint32_t from, std::uint32_t to) const {
    if (affinity(to) < affinity(from)) return Effect::worse;
    Effect effect = affinity(to) > affinity(from) ? Effect::better_affinity : Effect::equal;
    for (std::size_t i = 0; i < shape_.spreads.size(); ++i) {
        const std::uint32_t left = buckets_[from].shares[i], joined = buckets_[to].shares[i];
        if (left == joined) continue;
        const std::int64_t gap = shares_[left].surplus() - shares_[joined].surplus();
        if (gap < per_allocation) return Effect::worse;
        if (gap > per_allocation) effect = Effect::better_spread;
    }
    return effect;
}

std::string Preferences::gain(std::uint32_t from, std::uint32_t to) const {
    const auto step = [](const std::string& name, std::int64_t before, std::int64_t after) {
        return name + " " + std::to_string(before) + " -> " + std::to_string(after);
    };
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < shape_.spreads.size(); ++i) {
        const Share& left = shares_[buckets_[from].shares[i]];
        const Share& entered = shares_[buckets_[to].shares[i]];
        if (&left == &entered) continue;
        parts.push_back("spread " + shape_.spreads[i].target + ": " +
                        step(left.name, left.allocations, left.allocations - 1) + ", " +
                        step(entered.name, entered.allocations, entered.allocations + 1));
    }
    if (affinity(from) != affinity(to))
        parts.push_back(
            step("affinity", affinity(from) * 100 / score_one, affinity(to) * 100 / score_one) +
            " %");
    return parts.empty() ? "makes room for another move" : joined(parts, "; ");
}

}  // namespace drover::scheduler
