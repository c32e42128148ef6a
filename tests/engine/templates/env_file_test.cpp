// Tests the parser of the NAME=value lines that a template with `env = true` renders.
#include "engine/templates/env_file.hpp"

#include <gtest/gtest.h>

namespace drover::templates {
namespace {

TEST(EnvFile, handles_encodings_and_line_endings) {
    using namespace std::string_literals;
    const std::map<std::string, std::string> expected{{"X", "1"}, {"Y", "2"}};
    for (const std::string& text :
         {"\xEF\xBB\xBFX=1\n\xEF\xBB\xBFY=2\n"s, "# Settings\rX=1\rY=2\r"s,
          "# it's gr\xfcn\rX=1\rexport\tY=2\n"s, "\xFF\xFEX\0=\0001\0\n\0Y\0=\0002\0"s}) {
        EXPECT_EQ(parse_env(text).value(), expected) << text;
    }
    EXPECT_EQ(parse_env("X='a\rb'\n").value().at("X"), "a\rb");
    for (const char* text : {"X=1\r\nY=gr\xfcn", "X=1\rY=\"gr\xfcn\"\n"})
        EXPECT_EQ(parse_env(text).error().message, "line 2 is not UTF-8; save the file as UTF-8");
    EXPECT_FALSE(parse_env(R"(X="a\u0000b")"));
}

TEST(EnvFile, parses_quotes_comments_and_export) {
    const auto read = parse_env(
        "# comment\n\nA=1\nexport B = two words \nC='a \"b\" \\n'\nD=\"a\\n\\\"b\\\"\" # why\n"
        "E=x # why\nF=\nG=a#b\r\nH=k=v\nI.j-k=\"a\\u0026b\"  c 'd ' # why\n");
    ASSERT_TRUE(read) << read.error().message;
    const std::map<std::string, std::string> expected{
        {"A", "1"}, {"B", "two words"}, {"C", "a \"b\" \\n"}, {"D", "a\n\"b\""},     {"E", "x"},
        {"F", ""},  {"G", "a"},         {"H", "k=v"},         {"I.j-k", "a&b  c d "}};
    EXPECT_EQ(*read, expected);
    for (const std::string text :
         {"A=1\nsecret", "1A=2", "A='x", "A=\"C:\\Windows\"", "=x", "a b=x"}) {
        const auto wrong = parse_env(text);
        ASSERT_FALSE(wrong) << text;
        EXPECT_FALSE(wrong.error().message.contains("secret"));
        EXPECT_TRUE(wrong.error().message.starts_with("line ")) << wrong.error().message;
    }
}

}  // namespace
}  // namespace drover::templates
