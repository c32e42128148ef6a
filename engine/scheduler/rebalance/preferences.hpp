// Measures what a move does to a group's spreads and affinities. Nodes that are equal for all of
// them share a bucket. A move is better only if it helps one preference and harms none, so no
// sequence of such moves returns to its start.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/scheduler/feasible/group_shape.hpp"

namespace drover::scheduler {

class Preferences {
public:
    enum class Effect : std::uint8_t { worse, equal, better_affinity, better_spread };

    // `shape` must outlive this object.
    explicit Preferences(const GroupShape& shape);

    [[nodiscard]] bool empty() const { return shape_.spreads.empty() && shape_.affinities.empty(); }
    // Whether nodes of one class may be in different buckets.
    [[nodiscard]] bool tells_nodes_apart() const { return tells_nodes_apart_; }
    [[nodiscard]] std::uint32_t bucket_of(const schema::Node& node);
    void count(std::uint32_t bucket, int delta);

    // A move can only be better if it lowers the pressure by at least least_relief().
    [[nodiscard]] std::int64_t pressure(std::uint32_t bucket) const;
    [[nodiscard]] std::int64_t least_relief() const {
        return shape_.affinities.empty() ? per_allocation * score_one + 1 : 1;
    }
    [[nodiscard]] Score affinity(std::uint32_t bucket) const { return buckets_[bucket].affinity; }
    [[nodiscard]] Effect effect(std::uint32_t from, std::uint32_t to) const;
    // Describes the move, before it is counted.
    [[nodiscard]] std::string gain(std::uint32_t from, std::uint32_t to) const;

private:
    static constexpr std::int64_t per_allocation = 100;  // shares are percentages

    // A value of a spread's attribute, or all values without a target together.
    struct Share {
        std::string name;
        std::int64_t wanted{};  // in hundredths of an allocation; negative if none is wanted
        std::int64_t allocations{};
        [[nodiscard]] std::int64_t surplus() const;
    };
    struct Bucket {
        std::vector<std::uint32_t> shares;  // one for each spread
        Score affinity{};
        friend auto operator<=>(const Bucket&, const Bucket&) = default;
    };

    [[nodiscard]] Share share_of(const SpreadRule& rule, const schema::Node& node) const;

    const GroupShape& shape_;
    bool tells_nodes_apart_;
    std::vector<Share> shares_;
    std::map<std::pair<std::size_t, std::string>, std::uint32_t>
        share_numbers_;  // by spread and name
    std::vector<Bucket> buckets_;
    std::map<Bucket, std::uint32_t> bucket_numbers_;
};

}  // namespace drover::scheduler
