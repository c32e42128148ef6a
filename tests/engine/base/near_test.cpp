// Tests the "did you mean" suggestions.
#include "engine/base/near.hpp"

#include <gtest/gtest.h>

namespace drover {
namespace {

using Names = std::vector<std::string>;

TEST(Near, two_swapped_letters_are_one_mistake) {
    EXPECT_EQ(edit_distance("jbo", "job"), 1U);
    EXPECT_EQ(edit_distance("job", "job"), 0U);
    EXPECT_EQ(edit_distance("", "job"), 3U);
    EXPECT_EQ(edit_distance("stats", "status"), 1U);
    EXPECT_EQ(edit_distance("adress", "address"), 1U);
}

TEST(Near, the_nearest_are_named_and_nothing_far) {
    const Names names{"status", "stop", "scale", "deployments", "run"};
    EXPECT_EQ(near_names("stats", names), Names{"status"});
    EXPECT_EQ(near_names("deploy", names), Names{"deployments"}) << "it begins so";
    EXPECT_EQ(near_names("xyzzy", names), Names{});
    EXPECT_EQ(near_names("seed", Names{"seeds", "need"}), (Names{"seeds", "need"}));
    EXPECT_EQ(near_names(std::string(1'000'000, 'a'), names), Names{});
}

TEST(Near, closest_ignores_prefix_matches) {
    EXPECT_EQ(closest("prioritty", {"priority"}), "priority");
    EXPECT_EQ(closest("deploy", {"deployments"}), std::nullopt);
}

}  // namespace
}  // namespace drover
