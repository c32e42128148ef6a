// Tests the `wait` settings of templates and the debouncing of changes.
#include "agent/client/templates/template_wait.hpp"

#include <gtest/gtest.h>

#include "engine/schema/task.pb.h"

namespace drover::agent {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

TEST(TemplateWait, the_job_overrides_the_client_default_within_wait_bounds) {
    constexpr Duration unset{-1};
    struct Row {
        const char* why;
        Duration min, max;            // the job's wait block
        Duration least, most;         // the client's wait_bounds
        Duration then_min, then_max;  // the expected wait
    };
    const Row rows[]{
        {"the node's own", unset, unset, {}, {}, seconds{5}, minutes{4}},
        {"the job's", seconds{2}, seconds{30}, {}, {}, seconds{2}, seconds{30}},
        {"four times min", seconds{2}, unset, {}, {}, seconds{2}, seconds{8}},
        {"at once", seconds{0}, unset, {}, {}, seconds{0}, seconds{0}},
        {"too short", seconds{1}, minutes{9}, seconds{3}, minutes{1}, seconds{3}, minutes{1}},
        {"no longer than max", minutes{5}, minutes{9}, {}, minutes{1}, minutes{1}, minutes{1}},
        {"very long", Duration::max(), unset, {}, {}, Duration::max(), Duration::max()},
    };
    for (const Row& row : rows) {
        SCOPED_TRACE(row.why);
        schema::Template block;
        if (row.min != unset) block.mutable_wait()->set_min(row.min.count());
        if (row.max != unset) block.mutable_wait()->set_max(row.max.count());
        TemplateRules rules;
        rules.wait_min_least = row.least;
        rules.wait_max_most = row.most;
        const TemplateWait wait = wait_of(block, rules);
        EXPECT_EQ(wait.min, row.then_min);
        EXPECT_EQ(wait.max, row.then_max);
    }
}

TEST(TemplateWait, changes_apply_after_min_quiet_time_or_at_max) {
    Debouncer changes{{seconds{5}, seconds{12}}};
    const Debouncer::Clock::time_point start{};
    const auto looks = [&](int second, const std::string& trace) {
        return changes.settled({{"f", "old"}}, {{"f", trace}}, start + seconds{second});
    };
    EXPECT_FALSE(looks(0, "old"));
    EXPECT_FALSE(changes.left(start));
    EXPECT_FALSE(looks(1, "a"));
    EXPECT_EQ(changes.left(start + seconds{1}), seconds{5});
    EXPECT_FALSE(looks(5, "a"));
    EXPECT_TRUE(looks(6, "a")) << "quiet for five seconds";
    EXPECT_FALSE(changes.left(start + seconds{6})) << "the next change begins anew";

    for (int second = 10; second < 22; second += 2)
        EXPECT_FALSE(looks(second, std::to_string(second)));
    EXPECT_TRUE(looks(22, "22")) << "it never settles";

    EXPECT_FALSE(looks(30, "a"));
    EXPECT_FALSE(looks(34, "old")) << "as it was before";
    EXPECT_FALSE(looks(40, "a")) << "a change of its own";
}

}  // namespace
}  // namespace drover::agent
