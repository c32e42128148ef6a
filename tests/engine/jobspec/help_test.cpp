// Tests that errors tell users what to write when they use shell, HCL1 or other foreign syntax.
#include <gtest/gtest.h>

#include "engine/hcl/encoding.hpp"
#include "engine/jobspec/jobspec.hpp"

namespace drover::jobspec {
namespace {

using namespace std::string_literals;

std::string job_of(const std::string& task) {
    return "job \"a\" {\n  group \"g\" {\n    task \"t\" {\n" + task + "\n    }\n  }\n}\n";
}

std::string errors_of(const std::string& text) {
    const auto parsed = parse_hcl(Source{"job.hcl", text});
    return parsed ? std::string{} : hcl::to_text(parsed.error());
}

TEST(Help, a_message_says_what_to_write) {
    struct Row {
        const char* task;
        const char* words;
    };
    const Row rows[]{
        {"env {\n \"LOG_LEVEL\" = \"debug\"\n}",
         "the names in a block are not quoted; write LOG_LEVEL = ..."},
        {"env {\n \"log.level\" = \"debug\"\n}", "env = { \"log.level\" = ... }"},
        {"driver = \"${TOKEN:-none}\"", "write $${ for a plain ${"},
        {"driver = <<EOT\necho ${TOKEN:-none}\nEOT\n", "write $${ for a plain ${"},
        {"driver = <<EOT\necho ${TOKEN%.*}\nEOT\n", "write $${ for a plain ${"},
        {"driver = <<EOT\necho ${TOKEN//a/b}\nEOT\n", "write $${ for a plain ${"},
        {"driver = <<EOT\necho ${#TOKEN}\nEOT\n", "write $${ for a plain ${"},
        {"driver = <<EOT\necho ${TOKEN+3}\nEOT\n", "write $${ for a plain ${"},
        {"driver = var.driver",
         "variable \"driver\" is not declared; declare it beside the job: variable \"driver\" { "
         "type "
         "= string }"},
        {"driver = \"${var.driver}\"", "variable \"driver\" is not declared"},
        {"driver = local.driver", "declare it beside the job: locals { driver = ... }"},
    };
    for (const Row& row : rows) {
        const std::string errors = errors_of(job_of(row.task));
        EXPECT_TRUE(errors.contains(row.words)) << row.task << "\n" << errors;
    }
    const std::string near =
        errors_of("variable \"driver\" { default = \"x\" }\n" + job_of("driver = var.drivers"));
    EXPECT_TRUE(near.contains("did you mean \"driver\"?")) << near;
}

TEST(Help, json_that_is_no_job_of_the_api_is_named) {
    const auto job = parse_json(R"({"job": {"web": {"group": {"g": {}}}}})");
    ASSERT_FALSE(job);
    EXPECT_TRUE(job.error().message.contains("HCL in JSON notation"));
}

TEST(Help, unknown_json_members_cause_a_warning) {
    const auto job = parse_json(R"({"Job": {"ID": "web", "TaskGroups": [{"Cuont": 3}]}})");
    ASSERT_TRUE(job) << job.error().message;
    ASSERT_EQ(job->warnings.size(), 1U);
    EXPECT_TRUE(job->warnings[0].starts_with("TaskGroups[0].Cuont is not known"));
}

std::string utf16(std::u16string_view text, bool big_end_first) {
    std::string bytes;
    for (const char16_t c : text) {
        const char high = static_cast<char>(c >> 8U);
        const char low = static_cast<char>(c & 0xFFU);
        bytes += big_end_first ? high : low;
        bytes += big_end_first ? low : high;
    }
    return bytes;
}

TEST(Encoding, every_editor_s_file_is_the_same_text) {
    const std::string text = "job \"é😀\" {}\r\n";
    const std::u16string wide = u"job \"é😀\" {}\r\n";
    for (const std::string& bytes :
         {text, "\xEF\xBB\xBF" + text, "\xFF\xFE" + utf16(wide, false),
          "\xFE\xFF" + utf16(wide, true), utf16(wide, false), utf16(wide, true)}) {
        EXPECT_EQ(hcl::utf8_text(bytes).value_or("error"), text);
    }
    EXPECT_EQ(hcl::utf8_text("").value_or("error"), "");
    EXPECT_EQ(hcl::utf8_text("a = 1\rb = 2\r").value_or("error"), "a = 1\nb = 2\n");
    for (const std::string& bytes : {"\xFF\xFE\0\0j\0\0\0"s, "\xFF\xFEj"s, "\xFF\xFE\0\xD8j\0"s}) {
        const auto read = hcl::utf8_text(bytes);
        ASSERT_FALSE(read);
        EXPECT_TRUE(read.error().contains("save the file as UTF-8")) << read.error();
    }
}

TEST(Encoding, a_byte_order_mark_is_ignored) {
    EXPECT_EQ(errors_of("\xEF\xBB\xBF" + job_of("driver = \"x\"")), "");
    EXPECT_EQ(parse_json("\xEF\xBB\xBF{\"ID\": \"a\"}").value().job.id(), "a");
}

TEST(Encoding, variables_are_read_by_what_their_file_holds) {
    const Source job{"job.hcl", "variable \"x\" {}\njob \"a\" { name = var.x }\n"};
    for (const char* text : {"x = \"b\"", " {\"x\": \"b\"}"}) {
        for (const char* name : {"vars.hcl", "vars"}) {
            VariableInputs variables;
            variables.files.push_back({name, text});
            const auto parsed = parse_hcl(job, variables);
            ASSERT_TRUE(parsed) << name << ": " << text;
            EXPECT_EQ(parsed->job.name(), "b") << name << ": " << text;
        }
    }
}

}  // namespace
}  // namespace drover::jobspec
