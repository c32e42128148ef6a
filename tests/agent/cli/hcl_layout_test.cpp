// Tests how `fmt` formats HCL, and that formatting preserves the meaning.
#include "agent/cli/files/hcl_layout.hpp"

#include <gtest/gtest.h>

#include <random>

#include "engine/hcl/hcl.hpp"

namespace drover::agent::cli {
namespace {

std::string layout_of(const std::string& source) {
    const auto result = lay_out_hcl(source, "a.hcl");
    return result ? *result : "error: " + result.error().message;
}

TEST(HclLayout, indents_spaces_and_aligns) {
    EXPECT_EQ(layout_of("   # c\njob   \"a\"{\na=1   # x\n bbb = [1 , -3,a -1,f (b...)] // y\n"
                        "d = {a=1}\n\tlong = [\n{\nk = !x?y [0] .z:2\n}]\n e { }\n}  \n"),
              "# c\njob \"a\" {\n  a   = 1                       # x\n"
              "  bbb = [1, -3, a - 1, f(b...)] // y\n  d   = { a = 1 }\n  long = [\n    {\n"
              "      k = !x ? y[0].z : 2\n  }]\n  e {}\n}\n");
}

TEST(HclLayout, keeps_strings_heredocs_comments_line_ends_and_the_mark) {
    for (const std::string same :
         {"a = \"${ f(\"}\" ,1) }  $${ # \\\" \"\n", "a = <<-EOF\n   x  =  1  \n\t EOF\nb = 2",
          "/* a\n     b */\n", "\uFEFFa  = 1 # x\r\nbb = 2\r\n", "\"key\" = \"${ a b\"\n",
          "a = b.0 .1\n", "a = 1 # b\r\r\n# c\r", ""})
        EXPECT_EQ(layout_of(same), same);
}

TEST(HclLayout, names_the_place_of_a_mistake) {
    EXPECT_TRUE(layout_of("a = 1\nb = [\n}").starts_with("error: a.hcl:3,1"));
}

std::string meaning_of(const std::string& source) {
    const auto file = hcl::parse(source, "a.hcl");
    if (!file) return "no HCL2";
    const auto value = hcl::to_value(*file);
    std::string json = value ? hcl::to_json(*value) : "no value";
    // A runtime interpolation keeps its source text, including whitespace, so it cannot be
    // compared.
    if (json.contains("${")) return "a name for the node";
    return json;
}

TEST(HclLayout, of_any_valid_text_is_final_and_means_the_same) {
    const std::vector<std::string> pieces{
        " ",   "\t", "\n",  "\r\n", "\r",   "# c ", "/* c\n*/", "-",  "!",       "1",   ".0",
        "(1)", ",",  "[0]", "\"",   "${1}", "\\",   " + 2",     "{}", "x = 1\n", "EOF", "\xC3\xA9"};
    const std::string start =
        "a = [1, -2, 3 - 4]\nb \"c\" {\n  d = { e = \"f${1 + 2}\" } # g\n  h = <<EOF\n i\nEOF\n"
        "  j = [for k in [[1]] : k.0 if !false]\n}\n";
    std::mt19937 random{1};
    int valid = 0;
    for (int round = 0; round < 3000; ++round) {
        std::string source = start;
        for (auto count = random() % 4; count-- > 0;)
            source.insert(random() % source.size(), pieces[random() % pieces.size()]);
        const std::string meaning = meaning_of(source);
        if (meaning == "no HCL2") continue;
        ++valid;
        const std::string once = layout_of(source);
        ASSERT_EQ(meaning_of(once), meaning) << source << "\n" << once;
        ASSERT_EQ(layout_of(once), once) << source;
    }
    EXPECT_GT(valid, 1000);
}

}  // namespace
}  // namespace drover::agent::cli
