// Tests the HCL functions on strings, dates and encodings, including corner cases.
#include "tests/engine/hcl/evaluated.hpp"

namespace drover::hcl {
namespace {

TEST(Text, words) {
    expect_values({
        {R"(title("hello-world"))", R"("Hello-World")"},
        {R"(title("hello world_foo"))", R"("Hello World_foo")"},
        {R"(title("a.b/c:d"))", R"("A.B/C:D")"},
        {R"(title("HELLO wORLD"))", R"("HELLO WORLD")"},
        {R"(title("1st place"))", R"("1st Place")"},
        {R"(title("élan vital"))", R"("Élan Vital")"},
    });
}

TEST(Text, letters_beyond_ascii) {
    expect_values({
        {R"(upper("éßñ"))", R"("ÉßÑ")"},
        {R"(lower("ÉÑΣДЯ"))", R"("éñσдя")"},
        {R"(upper("straße"))", R"("STRAßE")"},
        {R"(lower("İ"))", R"("i")"},
        {R"(upper(lower("ЖЁЛТЫЙ")))", R"("ЖЁЛТЫЙ")"},
        {R"(strlen("héllo"))", "5"},
        {R"(strlen("👨‍👩‍👧"))", "1"},
        {R"(strlen("🇫🇷🇩🇪"))", "2"},
        {R"(strlen("e\u0301"))", "1"},
        {R"(strrev("a👍🏽b"))", R"("b👍🏽a")"},
        {R"(substr("héllo", 1, 2))", R"("él")"},
        {R"(length("héé"))", "3"},
    });
}

TEST(Text, parts) {
    expect_values({
        {R"(substr("hello", 1, -2))", R"("ello")"},
        {R"(substr("hello", 1, -1))", R"("ello")"},
        {R"(substr("hello", -3, 2))", R"("ll")"},
        {R"(substr("hello", -10, 2))", R"("he")"},
        {R"(substr("hello", 5, 2))", R"("")"},
        {R"(substr("hello", 4, 20))", R"("o")"},
        {R"(substr("hello", 1, 0))", R"("")"},
        {R"(split(",", ""))", R"([""])"},
        {R"(split("", "añb"))", R"(["a","ñ","b"])"},
        {R"(split("", ""))", "[]"},
    });
}

TEST(Text, blanks) {
    expect_values({
        {R"(trimspace("\u00a0 a \u2003\n"))", R"("a")"},
        {R"(trim("xxhixx", "x"))", R"("hi")"},
        {R"(chomp("hello\r\n\n"))", R"("hello")"},
        {R"(chomp("hello \n"))", R"("hello ")"},
        {R"(indent(2, "a\nb\n\nc"))", R"("a\n  b\n  \n  c")"},
    });
}

TEST(Text, replacing) {
    expect_values({
        {R"(replace("hello", "l", "L"))", R"("heLLo")"},
        {R"(replace("hé", "", "-"))", R"("-h-é-")"},
        {R"(replace("a.b.c", ".", ""))", R"("abc")"},
        {R"(regex_replace("baaac", "a*", "-"))", R"("-b-c-")"},
        {R"(regex_replace("abc", "x*", "-"))", R"("-a-b-c-")"},
        {R"(regex_replace("aaa", "^a", "b"))", R"("baa")"},
        {R"~(regex_replace("abc", "(b)", "[$1]"))~", R"("a[b]c")"},
        {R"~(regex_replace("abc", "(b)", "[$1x]"))~", R"("a[]c")"},
        {R"(regex_replace("abc", "(", "-"))",
         "error: regex_replace: argument 2 is no regular expression: missing ): ("},
    });
}

TEST(Text, reversing) {
    expect_values({
        {R"(reverse("abc"))", R"("cba")"},
        {"reverse([1, 2, 3])", "[3,2,1]"},
    });
}

TEST(Text, tables) {
    expect_values({
        {R"(csvdecode("a,b\n1,\"x,\"\"y\"\n"))", R"([{"a":"1","b":"x,\"y"}])"},
        {R"(csvdecode("a,b\r\n1,\r\n"))", R"([{"a":"1","b":""}])"},
        {R"(csvdecode("a\n\n\"x\ny\""))", R"([{"a":"x\ny"}])"},
        {R"(csvdecode("a\n"))", "[]"},
        {R"(csvdecode(""))", "error: csvdecode: argument 1 has no header line"},
        {R"(csvdecode("a,a\n1,2\n"))",
         "error: csvdecode: argument 1 names a column twice in its header"},
        {R"(csvdecode("a,b\n1\n"))",
         "error: csvdecode: argument 1 has another number of fields in line 2 (1) than in its "
         "header (2)"},
        {R"(csvdecode("a,b\n1,x\"y\n"))",
         "error: csvdecode: argument 1 has a quote inside an unquoted field in line 2"},
        {R"(csvdecode("a,b\n\"x\"y,1\n"))",
         "error: csvdecode: argument 1 has text after a closing quote in line 2"},
        {R"(csvdecode("a\n\"x"))",
         "error: csvdecode: argument 1 has a quote that is never closed in line 2"},
    });
}

TEST(Text, json_and_yaml) {
    expect_values({
        {R"(jsonencode("\u2028"))", R"("\"\\u2028\"")"},
        {"jsonencode({b = 0.1 + 0.2, a = 1e21})", R"("{\"a\":1000000000000000000000,\"b\":0.3}")"},
        {R"(yamlencode({a = 1, b = ["x", null, true]}))",
         R"("\"a\": 1\n\"b\":\n- \"x\"\n- null\n- true\n")"},
        {"yamlencode([[1, 2], [{a = 1, b = {}}]])",
         R"("- - 1\n  - 2\n- - \"a\": 1\n    \"b\": {}\n")"},
        {R"(yamlencode({a = "two\nlines"}))", R"("\"a\": |-\n  two\n  lines\n")"},
        {R"(yamlencode({a = {b = "x\n y\n"}}))", R"("\"a\":\n  \"b\": |\n    x\n     y\n")"},
        {R"(yamlencode(" a\nb\n\n"))", R"("|2+\n   a\n  b\n\n")"},
        {R"(yamlencode("a \nb"))", R"("\"a \\nb\"\n")"},
        {R"(yamlencode("<&>\t\""))", R"("\"\u003c\u0026\u003e\\t\\\"\"\n")"},
        {"yamlencode(1.5)", R"("1.5\n...\n")"},
    });
}

TEST(Text, dates) {
    expect_values({
        {R"(formatdate("h 'o''clock'", "2018-01-02T23:12:01Z"))", R"("23 o'clock")"},
        {R"(formatdate("hh''mm", "2018-01-02T23:12:01Z"))", R"("23'12")"},
        {R"(formatdate("H:mmaa", "2018-01-02T00:02:01Z"))", R"("12:02am")"},
        {R"(formatdate("ZZZZ ZZZZZ Z", "2018-01-02T23:12:01+01:30"))", R"("+0130 +01:30 +01:30")"},
        {R"(formatdate("'x", "2018-01-02T23:12:01Z"))",
         "error: formatdate: argument 1 has a quote that is never closed"},
        {R"(timeadd("2017-11-22T00:00:00.5Z", "600ms"))", R"("2017-11-22T00:00:01Z")"},
    });
}

}  // namespace
}  // namespace drover::hcl
