// Tests how the CLI handles arguments that are not UTF-8, and control characters in its output.
#include <gtest/gtest.h>

#include <fstream>

#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

struct Printed {
    int code{};
    std::string text;

    [[nodiscard]] bool has(std::string_view part) const {
        return text.find(part) != std::string::npos;
    }
};

Printed run_cli(const Machine& machine, std::vector<std::string> words) {
    Printed printed;
    printed.code = machine.command(std::move(words), printed.text);
    return printed;
}

TEST(CommandText, text_that_is_not_utf8_is_rejected_by_name_and_file_names_are_not) {
    const LoneServer machine{""};
    machine.register_jobs(1);
    const std::string file = (machine.directory() / "caf\xe9.txt").string();
    std::ofstream{file} << "secret\xe9";
    const std::vector<std::pair<std::vector<std::string>, std::string>> rejected{
        {{"job", "tag", "apply", "-name", "v\xe9", "job-1"}, "-name is not valid UTF-8"},
        {{"job", "dispatch", "-idempotency-token=\xe9", "job-1"}, "-idempotency-token is not"},
        {{"var", "purge", "caf\xe9"}, "argument 1 is not valid UTF-8 (byte 0xE9 at offset 3)"},
        {{"var", "put", "a", "key=secret\xe9"}, "argument 2 is not valid UTF-8"},
        {{"var", "put", "a", "key=@" + file}, "Items.key is not valid UTF-8"}};
    for (const auto& [words, message] : rejected) {
        const Printed printed = run_cli(machine, words);
        EXPECT_EQ(printed.code, 1) << printed.text;
        EXPECT_TRUE(printed.has(message)) << printed.text;
        EXPECT_FALSE(printed.has("secret")) << printed.text;
    }
    std::ofstream{file} << "valid";
    EXPECT_EQ(run_cli(machine, {"var", "put", "a", "key=@" + file}).code, 0);
    EXPECT_EQ(run_cli(machine, {"operator", "snapshot", "save", file + ".snapshot"}).code, 0);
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
        const Printed printed = run_cli(machine, words);
        EXPECT_FALSE(printed.has("\x1b") || printed.has("\u009b")) << printed.text;
        if (words[1] == "tag") continue;  // `job tag apply` does not print the description
        EXPECT_TRUE(printed.has(words[1] == "status" ? R"(a\x1b[2J)" : escaped)) << printed.text;
    }
    EXPECT_EQ(run_cli(machine, {"var", "get", "-item=key", "a"}).text, value);
    EXPECT_TRUE(run_cli(machine, {"var", "get", "-out=json", "a"}).has(R"(\nb\u009b)"));
    EXPECT_EQ(
        run_cli(machine, {"var", "get", "-out=go-template", "-template={{.Items.key}}", "a"}).text,
        value + "\n");
}

}  // namespace
}  // namespace drover::agent::cluster
