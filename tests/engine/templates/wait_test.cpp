// Tests the `wait` settings of templates and the debouncing of changes.
#include "engine/templates/wait.hpp"

#include <gtest/gtest.h>

#include "engine/schema/task.pb.h"

namespace drover::templates {
namespace {

using std::chrono::milliseconds;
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
        WaitRules rules;
        rules.wait_min_least = row.least;
        rules.wait_max_most = row.most;
        const Wait wait = wait_of(block, rules);
        EXPECT_EQ(wait.min, row.then_min);
        EXPECT_EQ(wait.max, row.then_max);
    }
}

TEST(DataWait, it_is_short_unless_the_job_or_the_node_says_otherwise) {
    schema::Template block;
    WaitRules rules;
    EXPECT_EQ(data_wait_of(block, rules).min, milliseconds{100});
    EXPECT_EQ(data_wait_of(block, rules).max, seconds{1});
    rules.wait_min_least = seconds{2};
    EXPECT_EQ(data_wait_of(block, rules).min, seconds{2});
    rules.has_wait_block = true;
    EXPECT_EQ(data_wait_of(block, rules).min, seconds{5});
    block.mutable_wait()->set_min(Duration{seconds{3}}.count());
    EXPECT_EQ(data_wait_of(block, rules).min, seconds{3});
}

TEST(Debouncer, changes_apply_after_min_quiet_time_or_at_max) {
    Debouncer changes{{seconds{5}, seconds{12}}};
    const Instant start{};
    EXPECT_FALSE(changes.is_due(start + minutes{1}));
    changes.note_change(start + seconds{1});
    EXPECT_FALSE(changes.is_due(start + seconds{5}));
    EXPECT_TRUE(changes.is_due(start + seconds{6}));

    changes.reset();
    for (int second = 10; second < 22; second += 2) changes.note_change(start + seconds{second});
    EXPECT_EQ(changes.deadline(), start + seconds{22});

    Debouncer endless{{Duration::max(), Duration::max()}};
    endless.note_change(start + seconds{1});
    EXPECT_EQ(endless.deadline(), Instant::max());
}

}  // namespace
}  // namespace drover::templates
