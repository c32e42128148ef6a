// Tests small job files that demand a huge amount of work or memory. Each must fail with an error;
// without its guard it would run for minutes or use gigabytes.
#include <gtest/gtest.h>

#include "engine/jobspec/jobspec.hpp"

namespace drover::jobspec {
namespace {

std::string times(int count, const std::string& text) {
    std::string all;
    for (int i = 0; i < count; ++i) all += text;
    return all;
}

// local.text has a million letters, local.lines has 40,000 newlines, and local.list has 1,000
// numbers.
std::string first_error(const std::string& body, const FileInputs& inputs = {}) {
    const std::string text = R"(locals {
      list  = range(1000)
      row   = replace(format("%1000s", ""), " ", "a")
      text  = join("", [for i in local.list : local.row])
      lines = replace(substr(local.text, 0, 40000), "a", "\n")
    }
    job "j" {
    )" + body + "\n}\n";
    const auto parsed = parse_hcl({"job.hcl", text}, {}, inputs);
    return parsed ? "" : parsed.error().front().summary;
}

std::string in_a_loop(const std::string& expression) {
    return "name = length([for a in local.list : [for b in local.list : " + expression + "]])";
}

std::string in_many_groups(const std::string& body) {
    return "dynamic \"group\" {\nfor_each = local.list\nlabels = [\"g\"]\ncontent {\n" + body +
           "\n}\n}";
}

TEST(HclBudget, work_without_a_result_is_charged) {
    const std::string bodies[]{
        in_a_loop("can(indent(1000, local.lines))"),
        in_a_loop("can(local.text + 1)"),
        in_a_loop("can({}[local.text])"),
        in_a_loop("can(setproduct(local.list, range(100), local.list))"),
        in_a_loop("can(range(5000))"),
        in_a_loop("can(local.no_such_local)"),
        in_a_loop(R"(can(regex_replace("a", "(\\pL{100}){9}", "")))"),
        R"(name = format(replace(local.lines, "\n", "%.0[1]s"), local.text))",
        R"(name = replace(join("", [local.text, local.text]), "${local.text}b", ""))",
        // The comparisons spend most of the budget at once, which keeps the test short.
        R"(name = [[for i in range(170) : local.text == ""],
                   regex_replace(local.text, "a*b|a", "")])",
        in_many_groups("meta { a = local.text }"),
        in_many_groups(times(1000, "constraint {}\n")),
        in_many_groups("task \"" + times(100'000, "t") + "\" {}"),
        times(2000, "secret \"s\" {}\n") + in_many_groups("task \"t\" {}"),
    };
    for (const std::string& body : bodies) {
        EXPECT_EQ(first_error(body), "the text asks for too much computation")
            << body.substr(0, 99);
    }
}

TEST(HclBudget, a_result_ends_before_it_is_far_too_large) {
    const std::pair<std::string, std::string> rows[]{
        {R"(name = csvdecode("${local.text}\n${replace(local.lines, "\n", "1\n")}"))",
         "csvdecode: the result is too large"},
        {R"(name = regex_replace(local.text, "a+", replace(local.lines, "\n", "$0")))",
         "regex_replace: the result is too large"},
        {R"(name = split("", join("", [local.text, local.text, local.text])))",
         "split: the result is too large"},
        {"name = convert([for i in local.list : {}], list(object({" + times(100'000, "m") +
             " = optional(any)})))",
         "convert: the converted value is larger than 32 MiB"},
        {"meta {\ndynamic \"x\" {\nfor_each = [1]\nlabels = local.list\ncontent {}\n}\n}",
         "block has too many labels"},
        {"name = [" + times(1'000'000, "0,") + "]", "the text has more than 1000000 parts"},
    };
    for (const auto& [body, error] : rows)
        EXPECT_EQ(first_error(body), error) << body.substr(0, 99);
}

TEST(HclBudget, plain_and_dynamic_blocks_count_together) {
    EXPECT_EQ(first_error(times(20'000, "group \"g\" {}\n")), "");
    EXPECT_EQ(first_error(times(20'001, "group \"g\" {}\n")), "more than 20000 blocks");
    EXPECT_EQ(first_error(in_many_groups("") + "\n" + times(19'001, "group \"g\" {}\n")),
              "more than 20000 blocks");
}

TEST(HclBudget, ordinary_loops_and_fallbacks_fit) {
    const std::string fallbacks = R"(join(",", [for i in range(50) : try(local.none, i)]))";
    EXPECT_EQ(first_error(in_many_groups("meta { a = " + fallbacks + " }")), "");
}

TEST(HclBudget, an_evaluation_can_be_cancelled) {
    int polls = 0;
    FileInputs inputs;
    inputs.cancelled = [&polls] { return ++polls > 100; };
    EXPECT_EQ(first_error(in_a_loop("try(a * b, 0)"), inputs), "the evaluation was cancelled");
    EXPECT_EQ(polls, 101);
}

}  // namespace
}  // namespace drover::jobspec
