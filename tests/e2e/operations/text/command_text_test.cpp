// Tests how the CLI handles arguments that are not UTF-8, and control characters in its output.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

TEST(CommandText, text_that_is_not_utf8_is_rejected_by_name_and_file_names_are_not) {
    const LoneServer machine{""};
    machine.register_jobs(1);
    const std::string file = machine.write("caf\xe9.txt", "secret\xe9");
    const std::vector<std::pair<std::vector<std::string>, std::string>> rejected{
        {{"job", "tag", "apply", "-name", "v\xe9", "job-1"}, "-name is not valid UTF-8"},
        {{"job", "dispatch", "-idempotency-token=\xe9", "job-1"}, "-idempotency-token is not"},
        {{"var", "purge", "caf\xe9"}, "argument 1 is not valid UTF-8 (byte 0xE9 at offset 3)"},
        {{"var", "put", "a", "key=secret\xe9"}, "argument 2 is not valid UTF-8"},
        {{"var", "put", "a", "key=@" + file}, "Items.key is not valid UTF-8"}};
    for (const auto& [words, message] : rejected) {
        std::string printed;
        EXPECT_EQ(machine.command(words, printed), 1) << printed;
        EXPECT_TRUE(mentions(printed, message)) << printed;
        EXPECT_FALSE(mentions(printed, "secret")) << printed;
    }
    std::ofstream{file} << "valid";
    machine.cli({"var", "put", "a", "key=@" + file});
    machine.cli({"operator", "snapshot", "save", file + ".snapshot"}, 0, 3);
}

TEST(CommandText, control_characters_are_escaped_unless_raw_output_is_asked_for) {
    const LoneServer machine{""};
    machine.register_jobs(1);
    const std::string value = "a\x1b[2J\nb\u009b";
    const std::string escaped = R"(a\x1b[2J\nb\u009b)";
    const std::vector<std::vector<std::string>> escaping{
        {"var", "put", "-out=table", "a", "key=" + value},
        {"job", "tag", "apply", "-name", "one", "-description", value, "job-1"},
        {"job", "history", "job-1"},
        {"job", "status", value}};
    for (const auto& words : escaping) {
        std::string printed;
        (void)machine.command(words, printed);
        EXPECT_FALSE(mentions(printed, "\x1b") || mentions(printed, "\u009b")) << printed;
        if (words[1] == "tag") continue;  // `job tag apply` does not print the description
        EXPECT_TRUE(mentions(printed, words[1] == "status" ? R"(a\x1b[2J)" : escaped)) << printed;
    }
    EXPECT_EQ(machine.cli({"var", "get", "-item=key", "a"}), value);
    EXPECT_TRUE(mentions(machine.cli({"var", "get", "-out=json", "a"}), R"(\nb\u009b)"));
    EXPECT_EQ(machine.cli({"var", "get", "-out=go-template", "-template={{.Items.key}}", "a"}),
              value + "\n");
}

}  // namespace
}  // namespace drover::agent::cluster
