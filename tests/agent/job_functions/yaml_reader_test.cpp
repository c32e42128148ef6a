// Tests which YAML yamldecode() accepts and rejects.
#include "agent/job_functions/yaml_reader.hpp"

#include <gtest/gtest.h>

#include "engine/hcl/hcl.hpp"

namespace drover::agent {
namespace {

std::string json_of(const std::string& yaml) {
    const auto value = read_yaml(yaml);
    return value ? hcl::to_json(*value) : "error: " + value.error();
}

struct Row {
    const char* yaml;
    const char* json;
};

TEST(Yaml, values) {
    const Row rows[]{
        {"a: 1\nb: [x, 2]", R"({"a":1,"b":["x",2]})"},
        {"hello", R"("hello")"},
        {"[yes, no, on, off, True, tRUE, ~, null, '']",
         R"([true,false,true,false,true,"tRUE",null,null,""])"},
        {"[0x10, 010, 0o10, 1_000, 0b11, +5, -5, 1.5e3, .5, 1:30]",
         R"([16,10,8,1000,"0b11",5,-5,1500,0.5,"1:30"])"},
        {"a:\nb: 1", R"({"a":null,"b":1})"},
        {"- a\n- - b\n  - c", R"(["a",["b","c"]])"},
        {"\"a\\tb\\u00e9\"", R"("a\tbé")"},
        {"'it''s'", R"("it's")"},
        {"a: b # comment\nc: 'd # e'", R"({"a":"b","c":"d # e"})"},
        {"a: >-\n  x\n  y\n\n  z\nb: |+\n  t\n\n", R"({"a":"x y\nz","b":"t\n\n"})"},
        {"%YAML 1.1\n---\na: 1\n...\n", R"({"a":1})"},
        {"2001-01-01", R"("2001-01-01T00:00:00Z")"},
        {"a: &x [1]\nb: *x", R"({"a":[1],"b":[1]})"},
        {"<<: {a: 1, b: 3}\nb: 2", R"({"a":1,"b":2})"},
        {"1: a\ntrue: b", R"({"1":"a","true":"b"})"},
        {"a: !!str 5\nb: !!float 1", R"({"a":"5","b":1})"},
        {"version: 0.1.1", R"({"version":"0.1.1"})"},
        {"version: 1.10", R"({"version":1.1})"},
        {"- {name: web, port: 80}\n- {name: db, port: 5432}\n",
         R"([{"name":"web","port":80},{"name":"db","port":5432}])"},
        {"{a: 1, a: 2}", R"({"a":2})"},
        {"123456789012345678901234567890", R"(123456789012345678901234567890)"},
        {"<<: [{a: 1}, {a: 2, c: 3}]\nb: 2", R"({"a":1,"b":2,"c":3})"},
    };
    for (const Row& row : rows) EXPECT_EQ(json_of(row.yaml), row.json) << row.yaml;
}

TEST(Yaml, what_is_refused_has_its_place) {
    const Row rows[]{
        {"", "there is no document in it"}, {"a: 1\n---\nb: 2\n", "more than one document"},
        {"a: [", "line 1, column"},         {"a: *x", "line 1, column 4"},
        {"&a [*a]", "inside itself"},       {"? [a]\n: b", "a key must be text"},
        {"~: b", "a key must be text"},     {"a: !foo 1", "tag !foo is not supported"},
        {"a: .nan", "outside the range"},   {"<<: 5", "needs a map"},
    };
    for (const Row& row : rows) {
        const std::string result = json_of(row.yaml);
        EXPECT_TRUE(result.starts_with("error: ")) << row.yaml << "\n" << result;
        EXPECT_TRUE(result.contains(row.json)) << row.yaml << "\n" << result;
    }
}

// A "billion laughs" document: each line refers to the previous line nine times.
TEST(Yaml, anchors_do_not_multiply_without_end) {
    std::string text = "- &a0 [x, x, x, x, x, x, x, x, x]\n";
    for (int i = 1; i < 12; ++i) {
        text += "- &a" + std::to_string(i) + " [";
        for (int n = 0; n < 9; ++n) text += (n == 0 ? "*a" : ", *a") + std::to_string(i - 1);
        text += "]\n";
    }
    EXPECT_TRUE(json_of(text).contains("the value is too large"));
    EXPECT_NE(json_of(std::string(100'000, '[')).find("error: "), std::string::npos);
}

}  // namespace
}  // namespace drover::agent
