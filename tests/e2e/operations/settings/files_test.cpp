// Tests two kinds of file that an agent reads at startup: its configuration, and the markers of
// interrupted plans.
#include <gtest/gtest.h>

#include <fstream>

#include "agent/config/config.hpp"
#include "agent/server/plan_markers.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

TEST(ConfigFile, an_oversized_file_is_rejected_and_not_truncated) {
    const io::TemporaryDirectory directory;
    const std::string file = directory.path() / "agent.hcl";
    const std::string acl = "\nacl { enabled = true }\n";
    Config config;
    std::ofstream{file} << std::string((4 << 20) - acl.size(), '#') << acl;
    ASSERT_TRUE(merge_path(config, file));
    EXPECT_TRUE(config.security.acl.enabled);

    std::ofstream{file} << std::string(4 << 20, '#') << acl;
    const auto merged = merge_path(config, file);
    ASSERT_FALSE(merged);
    EXPECT_EQ(merged.error().message,
              file + ": the file has 4194328 bytes, and the limit is 4194304 (4 MiB)");
}

TEST(PlanMarkers, only_an_interrupted_plan_counts_and_only_once) {
    using Ids = std::vector<std::string>;
    const io::TemporaryDirectory directory;
    const std::string crashing(16, 'c'), healthy(16, 'h');
    {
        PlanMarkers first;
        EXPECT_EQ(first.open(directory.path()), Ids{});
        first.begin(0, healthy);
        first.end(0, healthy, true);
        first.begin(3, crashing);
    }
    EXPECT_EQ(PlanMarkers{}.open(directory.path()), Ids{crashing});
    {
        PlanMarkers stopped_in_order;
        EXPECT_EQ(stopped_in_order.open(directory.path()), Ids{crashing});
        stopped_in_order.begin(0, crashing);
        stopped_in_order.end(0, crashing, false);
    }
    {
        PlanMarkers second;
        EXPECT_EQ(second.open(directory.path()), Ids{crashing});
        second.begin(0, crashing);
    }
    PlanMarkers third;
    EXPECT_EQ(third.open(directory.path()), (Ids{crashing, crashing}));
    third.begin(0, crashing);
    third.end(0, crashing, true);
    EXPECT_EQ(PlanMarkers{}.open(directory.path()), Ids{});
}

}  // namespace
}  // namespace drover::agent
