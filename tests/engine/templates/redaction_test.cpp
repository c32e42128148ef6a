// Tests that the values of a task's variables are redacted from messages, in every spelling.
#include "engine/templates/redaction.hpp"

#include <gtest/gtest.h>

#include "engine/base/quoted.hpp"

namespace drover::templates {
namespace {

// Redacts `message` for a task whose config refers to the variable `name`, which has `value`.
std::string redacted_with(const std::string& name, const std::string& value,
                          const std::string& message) {
    schema::Task task;
    task.add_config()->mutable_value()->mutable_list()->add_items()->set_text("-${" + name + "}");
    Redaction redaction;
    redaction.hide_references(task, [&](const std::string&) { return value; });
    return redaction.apply(message);
}

TEST(Redaction, a_value_is_replaced_by_its_name_in_every_spelling) {
    EXPECT_EQ(redacted_with("S", "hunter2", "no /bin/hunter2x"), "no /bin/${S}x");
    EXPECT_EQ(redacted_with("S", "Hunter2", "image hunter2"), "image ${S}");
    EXPECT_EQ(redacted_with("S", "a\"b\\c", R"(exec: "a\"b\\c")"), "exec: \"${S}\"");
    EXPECT_EQ(redacted_with("S", "a b/c", "GET /a%20b%2Fc"), "GET /${S}");
    EXPECT_EQ(redacted_with("S", "user:long-password@db", "port long-password"), "port ${S}");
    const std::string key = "BEGIN\n" + std::string(200, 'k');
    EXPECT_EQ(redacted_with("S", key, drover::quoted(key)), "\"${S}...\"");
}

TEST(Redaction, the_rest_of_a_message_is_unchanged) {
    EXPECT_EQ(redacted_with("S", "e", "file e is there"), "file ${S} is there");
    EXPECT_EQ(redacted_with("NOMAD_TASK_DIR", "/local", "no /local/a"), "no /local/a");
    EXPECT_EQ(redacted_with("NOMAD_TOKEN", "abcd", "no abcd"), "no ${NOMAD_TOKEN}");
}

}  // namespace
}  // namespace drover::templates
