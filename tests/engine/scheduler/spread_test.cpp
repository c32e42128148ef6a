// A spread holds through updates and scaling.
#include <gtest/gtest.h>

#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

schema::Job spread_job(int count, int canaries = 0) {
    auto job = make_job("api", count);
    auto& spread = *job.add_spreads();
    spread.set_attribute("${meta.rack}");
    spread.set_weight(100);
    set_update(job, count, canaries);
    return job;
}

// Rack 0 has the nodes 1 to 4.
void add_rack(Harness& harness, std::uint32_t rack) {
    for (std::uint32_t number = 1; number <= 4; ++number) {
        auto node = make_node(4 * rack + number);
        set_meta(node, "rack", std::to_string(rack));
        harness.add(std::move(node));
    }
}

std::array<int, 2> by_rack(const Harness& harness) {
    std::array<int, 2> counts{};
    for (const auto& row : harness.live("api")) ++counts.at(row->node_id <= node_id(4) ? 0 : 1);
    return counts;
}

TEST(Spread, a_blue_green_update_ends_evenly) {
    Harness harness;
    add_rack(harness, 0);
    auto job = spread_job(4, 4);
    harness.deploy(job);
    add_rack(harness, 1);
    group_of(job).mutable_tasks(0)->set_user("other");
    harness.deploy(job);
    harness.promote("api");
    harness.evaluate("api");
    EXPECT_EQ(by_rack(harness), (std::array{2, 2}));
}

TEST(Spread, scaling_down_leaves_every_rack_its_share) {
    Harness harness;
    add_rack(harness, 0);
    harness.deploy(spread_job(2));
    add_rack(harness, 1);
    harness.deploy(spread_job(4));
    ASSERT_EQ(by_rack(harness), (std::array{2, 2}));
    harness.deploy(spread_job(2));
    EXPECT_EQ(by_rack(harness), (std::array{1, 1}));
}

}  // namespace
}  // namespace drover::scheduler::testing
