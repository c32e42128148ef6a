// Tests the page parser and the comparison of expected and actual output.
#include "tests/docs/page.hpp"

#include <gtest/gtest.h>

#include "engine/base/strings.hpp"
#include "tests/docs/answer.hpp"

namespace drover::docs {
namespace {

TEST(Actions, files_and_commands_come_in_the_order_of_the_page) {
    const auto actions = actions_of(
        "# Title\n```hcl web.hcl node1\na = 1\n```\ntext\n```console node2\n$ one \\\n  two\nout\n"
        "$ three # exits with 2\n```\n```hcl\nnot run\n```\n```console stays\n$ agent\n```\n");
    ASSERT_EQ(actions.size(), 4U);
    const auto& file = std::get<File>(actions[0]);
    EXPECT_EQ(file.path, "web.hcl");
    EXPECT_EQ(file.machine, "node1");
    EXPECT_EQ(file.content, "a = 1\n");
    const auto& first = std::get<Command>(actions[1]);
    EXPECT_EQ(first.text, "one \\\n  two");
    EXPECT_EQ(first.machine, "node2");
    EXPECT_EQ(first.output, std::vector<std::string>{"out"});
    EXPECT_EQ(first.line, 7);
    EXPECT_EQ(std::get<Command>(actions[2]).exit_code, 2);
    EXPECT_TRUE(std::get<Command>(actions[3]).stays);
}

TEST(Actions, a_page_names_the_programs_that_it_needs) {
    EXPECT_EQ(needs_of("# Title\n<!-- needs dockerd busybox -->\ntext that needs nothing\n"),
              (std::vector<std::string>{"dockerd", "busybox"}));
}

TEST(Actions, a_block_for_several_machines_runs_on_each_in_order) {
    const auto actions = actions_of(
        "```hcl a.hcl n1 n2\n```\n"
        "```console n1 n2\n$ a\n$ b\n```\n");
    ASSERT_EQ(actions.size(), 6U);
    EXPECT_EQ(std::get<File>(actions[1]).machine, "n2");
    EXPECT_EQ(std::get<Command>(actions[3]).text, "b");
    EXPECT_EQ(std::get<Command>(actions[3]).machine, "n1");
    EXPECT_EQ(std::get<Command>(actions[4]).machine, "n2");
}

TEST(Actions, a_malformed_block_is_an_error) {
    for (const char* page : {"```console\n$ a\n", "```console\nout\n```\n", "```console\n```\n"}) {
        EXPECT_THROW((void)actions_of(page), std::runtime_error) << page;
    }
}

TEST(Output, comparison_ignores_only_times_ids_and_wildcards) {
    struct Row {
        const char* shown;
        const char* printed;
        bool fits;
    };
    const Row rows[]{
        {"ID = example", "first\nID    = example\nlast", true},
        {"ID = example", "ID = examples", false},
        {"4f00ba12 running 12s ago", "abcdefab  running  3s ago", true},
        {"\"4f00ba12\": on", "\"abcdefab\": on", true},
        {"4f00ba12 running", "4f00ba12 pending", false},
        {"desired 3", "desired 2", false},
        {"at 10.77.0.2:4646", "at 127.0.0.1:4646", true},
        {"ready ... done", "ready and quite done", true},
        {"ready...", "ready: now", true},
        {"...ready", "unready", true},
        {"agent started!", "==> Drover agent started! Log data", true},
        {"agent start", "==> Drover agent started! Log data", false},
        {"a ... b", "a b", true},
        {"one\ntwo", "two\none", false},
        {"one\n...\ntwo", "one\nbetween\ntwo", true},
    };
    for (const auto& row : rows) {
        const auto shown = split<std::string>(row.shown, '\n');
        EXPECT_EQ(missing_line(shown, row.printed).empty(), row.fits)
            << row.shown << " | " << row.printed;
    }
}

}  // namespace
}  // namespace drover::docs
