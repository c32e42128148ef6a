// Tests the template language against the output of Go's text/template for the same input.
#include <gtest/gtest.h>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {
namespace {

const schema::JsonValue& data() {
    static const schema::JsonValue json = *schema::parse_json(
        R"({"Big":1234567.5,"Count":3,"Enabled":true,"ID":"web","L":["x","y","z"],
            "M":{"a":1,"b":2},"Policy":null,"Share":0.5})");
    return json;
}

Result<std::string> filled(std::string_view text) {
    Options options;
    options.style.nothing = "<no value>";
    options.missing = Options::Missing::null;
    static const Functions functions = language_functions(options.style);
    return render(text, data(), functions, options);
}

struct Row {
    const char* text;
    const char* out;
};

void expect_all(std::initializer_list<Row> rows) {
    for (const auto& [text, out] : rows) {
        const auto got = filled(text);
        ASSERT_TRUE(got) << text << ": " << got.error().message;
        EXPECT_EQ(*got, out) << text;
    }
}

TEST(TemplateLanguage, variables_live_as_long_as_their_block) {
    expect_all({
        {"{{$x := 1}}{{if true}}{{$x := 2}}{{$x}}{{end}}{{$x}}", "21"},
        {"{{$x := 1}}{{if true}}{{$x = 2}}{{$x}}{{end}}{{$x}}", "22"},
        {"{{if $x := .ID}}{{$x}}{{else}}no{{end}}", "web"},
        {"{{if $x := .Nope}}a{{else}}[{{$x}}]{{end}}", "[<no value>]"},
        {"{{with $x := .M}}{{$x.a}}{{.b}}{{end}}", "12"},
        {"{{$a := .L}}{{range $i, $a := $a}}{{$i}}{{end}}{{len $a}}", "0123"},
    });
}

TEST(TemplateLanguage, blocks_follow_each_other) {
    expect_all({
        {"{{with .Nope}}a{{else with .ID}}b{{.}}{{else}}c{{end}}", "bweb"},
        {"{{if .Nope}}a{{else if eq .Count 3}}b{{else}}c{{end}}", "b"},
        {"{{range $k, $v := .M}}{{$k}}={{$v}};{{end}}", "a=1;b=2;"},
        {"{{range $i, $v := .L}}{{if eq $i 1}}{{continue}}{{end}}{{if eq $i 2}}{{break}}{{end}}"
         "{{$v}}{{end}}",
         "x"},
        {"{{range .Nope}}x{{else}}none{{end}}", "none"},
        {"{{if true}}\n{{- range .L}}\n- {{.}}\n{{- end}}\n{{end -}}\n  tail",
         "\n- x\n- y\n- z\ntail"},
    });
}

TEST(TemplateLanguage, templates_stand_within_templates) {
    expect_all({
        {R"({{define "part"}}[{{.}}]{{end}}{{template "part" .ID}}{{template "part"}})",
         "[web][<no value>]"},
        {R"({{block "b" .Count}}<{{.}}>{{end}})", "<3>"},
        {R"({{template "late" 1}}{{define "late"}}{{$}}{{end}})", "1"},
    });
}

TEST(TemplateLanguage, comments_and_markers_leave_no_trace) {
    expect_all({
        {"a  {{- \" b \" -}}  c", "a b c"},
        {"a {{/* it's }} \" */}} b", "a  b"},
        {"a {{- /* comment */ -}} b", "ab"},
        {"{{- .ID}} x", "web x"},
    });
}

TEST(TemplateLanguage, constants_are_written_as_in_go) {
    expect_all({
        {R"({{"a\tb\x41\u00e9\101"}} {{`raw\n`}} {{'a'}} {{'\n'}})", "a\tbA\u00e9A raw\\n 97 10"},
        {"{{0x1F}} {{1_000}} {{-3}} {{0b101}} {{0o17}} {{017}}", "31 1000 -3 5 15 15"},
        {"{{1.5e3}} {{1e6}} {{100000.0}} {{0.0001}} {{0.00001}} {{.Big}}",
         "1500 1e+06 100000 0.0001 1e-05 1.2345675e+06"},
        {"{{true}} {{.Policy}} {{.Nope}} {{.Nope.x}}", "true <no value> <no value> <no value>"},
    });
}

TEST(TemplateLanguage, printf_knows_the_verbs) {
    expect_all({
        {R"({{printf "%5d|%-5d|%05d|%+d|%x|%X|%o|%b|%c|%q" 42 42 42 42 255 255 8 5 65 "hi"}})",
         R"(   42|42   |00042|+42|ff|FF|10|101|A|"hi")"},
        {R"({{printf "%5.2f|%e|%g|%8.3f|%-8.1f|" 3.14159 1234.5 0.00001 2.5 2.5}})",
         " 3.14|1.234500e+03|1e-05|   2.500|2.5     |"},
        {R"({{printf "%10s|%-10s|%.2s|%v|%v" "abc" "abc" "abc" .M .L}})",
         "       abc|abc       |ab|map[a:1 b:2]|[x y z]"},
        {R"({{printf "%d" "x"}} {{printf "%s"}} {{printf "%d %d" 1}} {{printf "a" 1 "b"}})",
         "%!d(string=x) %!s(MISSING) 1 %!d(MISSING) a%!(EXTRA int=1, string=b)"},
        {R"({{printf "%[2]d %[1]d" 1 2}} {{printf "%*d" 5 42}})", "2 1    42"},
        {R"({{printf "%06d %+06d %.3d %8.3d" -42 42 7 7}})", "-00042 +00042 007      007"},
        {R"({{printf "%08.3f|%+.1e|%#x" 3.14159 12345.678 255}})", "0003.142|+1.2e+04|0xff"},
        {R"({{printf "%x %X" "hi" "hi"}} {{printf "%%"}}{{printf "%"}})", "6869 6869 %%!(NOVERB)"},
    });
}

TEST(TemplateLanguage, functions_of_the_language) {
    expect_all({
        {R"({{index .M "zz"}} {{slice .ID 1 2}} {{slice .L 1}})", "<no value> e [y z]"},
        {R"({{and 1 0 2}} {{or 0 "" "x"}} {{not 0}})", "0 x true"},
        {R"({{eq .ID "a" "web"}} {{ne 1 2}} {{le 2 2}} {{gt 1 2}} {{eq .Policy nil}})",
         "true true true false true"},
        {R"({{html "<a&'\">"}} {{urlquery "a b&c/ü"}})",
         "&lt;a&amp;&#39;&#34;&gt; a+b%26c%2F%C3%BC"},
    });
}

TEST(TemplateLanguage, mistakes_name_the_place) {
    for (const auto& [text, part] : std::initializer_list<Row>{
             {"a\nb {{if}}", "line 2: {{if}}: a value is missing"},
             {"{{break}}", "no range"},
             {R"({{template "nope"}})", "no template of that name"},
             {R"({{if .ID}}{{define "x"}}{{end}}{{end}})", "outside of all blocks"},
             {"{{eq .ID 3}}", "never equal"},
             {"{{/* open", "comment is not closed"},
             {R"({{"\q"}})", "not a valid escape"},
             {"{{index .L 7}}", "out of range"},
             {"{{indxe .L 7}}", "did you mean index?"},
         }) {
        const auto got = filled(text);
        ASSERT_FALSE(got) << text << ": " << *got;
        EXPECT_TRUE(got.error().message.contains(part)) << text << ": " << got.error().message;
    }
}

TEST(TemplateLanguage, no_template_takes_all_time_or_memory) {
    std::string blocks;
    for (int i = 0; i < 100'000; ++i) blocks += "{{if true}}";
    EXPECT_FALSE(filled(blocks));
    EXPECT_FALSE(filled("{{" + std::string(100'000, '(') + "1"));
    EXPECT_FALSE(filled(R"({{define "x"}}{{template "x"}}{{end}}{{template "x"}})"));
    std::string doubled = R"({{$x := "0123456789"}})";
    for (int i = 0; i < 64; ++i) doubled += R"({{$x = printf "%s%s" $x $x}})";
    EXPECT_FALSE(filled(doubled));
    std::string nested;
    for (int i = 0; i < 20; ++i) nested += "{{range $.L}}{{range $.M}}";
    for (int i = 0; i < 40; ++i) nested += "{{end}}";
    EXPECT_FALSE(filled(nested));
}

}  // namespace
}  // namespace drover::agent::go_template
