// Tests that templates fail when they exceed a resource limit, and that large templates with linear
// cost still render.
#include <gtest/gtest.h>

#include "agent/go_template/functions/task_functions.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::go_template {
namespace {

Result<std::string> rendered_in_budget(const std::string& text, Options options = {}) {
    TaskInfo info;
    info.read_file = [](const std::string&) -> Result<std::string> { return ""; };
    return render(text, {}, task_functions(std::move(info), options.style), options);
}

std::string times(std::size_t count, const std::string& text) {
    std::string out;
    for (std::size_t i = 0; i < count; ++i) out += text;
    return out;
}

using Cases = std::initializer_list<std::pair<std::string, std::string>>;

void expect_refusals(Cases cases) {
    for (const auto& [text, reason] : cases) {
        const auto got = rendered_in_budget(text);
        EXPECT_FALSE(got) << text.substr(0, 200);
        if (got) continue;
        EXPECT_TRUE(got.error().message.contains(reason)) << got.error().message;
    }
}

// Each template would exceed the budget if a value were copied or searched in every iteration.
TEST(TemplateBudget, large_values_are_shared) {
    const std::string list = "{{$l := loop 100000}}{{$n := 0}}";
    const std::string map =
        R"({{range loop 30000}}{{scratch.MapSet "m" (printf "%06d" .) .}}{{end}})"
        R"({{$m := scratch.Get "m"}}{{$n := 0}})";
    for (const auto& [text, out] : Cases{
             {list + "{{range $i := $l}}{{$n = index $l $i}}{{end}}{{$n}}", "99999"},
             {list + "{{range $l}}{{$n = add (len $l) (sprig_last $l)}}{{end}}{{$n}}", "199999"},
             {list + "{{range $l}}{{with $c := or $l 1}}{{$n = slice . 7 8}}{{end}}{{end}}{{$n}}",
              "[7]"},
             {R"({{define "t"}}{{end}})" + list + R"({{range $l}}{{template "t" $l}}{{end}}.)",
              "."},
             {map +
                  "{{range $k, $v := $m}}{{$n = add (index $m $k) (sprig_get $m $k)}}{{end}}{{$n}}",
              "59998"},
             {R"({{$d := sprig_dict}})"
              R"({{range 30000}}{{$_ := sprig_set $d (printf "%06d" .) .}}{{end}}{{len $d}})",
              "30000"},
         }) {
        const auto got = rendered_in_budget(text);
        ASSERT_TRUE(got) << got.error().message;
        EXPECT_EQ(*got, out) << text;
    }
}

TEST(TemplateBudget, depth_has_limits) {
    expect_refusals({
        {R"({{define "x"}}{{template "x" .}}{{end}}{{template "x" (loop 100000)}})", "too deep"},
        {"{{$l := 1}}{{range loop 200}}{{$l = sprig_list $l}}{{end}}", "128 levels"},
        {"{{" + times(90, "(") + "1" + times(90, times(90, "|not") + ")") + "}}",
         "too many stages"},
        {R"({{define "x"}})" + times(500, "{{$a := 1}}") +
             R"({{template "x"}}{{end}}{{template "x"}})",
         "100,000 variables"},
    });
}

TEST(TemplateBudget, no_function_multiplies_its_arguments_without_limit) {
    const std::string a = R"({{$a := sprig_repeat 1000 (sprig_repeat 100 "a")}})";
    expect_refusals({
        {R"({{define "x"}}{{template "x" (loop 100000)}}{{end}}{{template "x"}})", "160 MiB"},
        {R"({{$s := "a"}}{{range loop 99}}{{$s = print $s $s}}{{end}})", "MiB"},
        {"{{$l := loop 9}}{{range loop 99}}{{$l = sprig_concat $l $l}}{{end}}", "1,000,000"},
        {a + "{{range loop 99999}}{{scratch.Set . $a}}{{end}}", "160 MiB"},
        {a + "{{sprig_list" + times(9999, " $a") + "}}", "too large"},
        {a + R"({{replaceAll "a" $a $a}})", "too large"},
        {a + "{{join $a (loop 99999)}}", "too large"},
        {a + R"({{regexReplaceAll ".+" (sprig_repeat 9999 "$0") $a}})", "too large"},
        {a + R"({{printf (sprig_repeat 9999 "%[1]s") $a}})", "too large"},
        {R"({{printf (sprig_repeat 9999 "%999999[1]d") 1}})", "too large"},
        {R"({{indent 1000 (sprig_repeat 999999 "a\n")}})", "too large"},
        {R"({{split "," (sprig_repeat 9999 (sprig_repeat 999 ","))}})", "too large"},
        {R"({{parseJSON (print "[" (sprig_repeat 9999 (sprig_repeat 199 "0,")) "0]")}})",
         "too large"},
        {R"({{parseYAML (sprig_repeat 9999 (sprig_repeat 199 "["))}})", "too long"},
        {R"({{byTag (sprig_list (sprig_dict "Tags" (loop 99999)))}})", "too large"},
        {a + R"({{toTOML (sprig_dict $a )"
             R"((parseJSON (print "[" (sprig_repeat 9999 "{},") "{}]")))}})",
         "too large"},
        {"{{loop 9223372036854775000 9223372036854775001}}{{loop 500001}}", "{{loop 500001}}"},
    });
}

TEST(TemplateBudget, sequences_and_layouts_have_limits) {
    const std::string a = R"({{$a := sprig_repeat 1000 (sprig_repeat 100 "a")}})";
    expect_refusals({
        {"{{sprig_until 9223372036854775807}}", "too large"},
        {"{{sprig_seq -9223372036854775808 9223372036854775807}}", "too large"},
        {R"({{sprig_nindent 9223372036854775807 "a"}})", "too large"},
        {a + R"({{sprig_indent 99999 (sprig_replace "a" "\n" $a)}})", "too large"},
        {a + R"({{sprig_replace "" $a $a}})", "too large"},
        {a + "{{sprig_wrapWith 1 $a $a}}", "too large"},
        {a + "{{sprig_join $a (loop 99999)}}", "too large"},
        {a + R"({{sprig_regexReplaceAllLiteral "" $a $a}})", "too large"},
        {R"({{printf "%999999d" (loop 999)}})", "too large"},
        {R"({{parseYAML "&a [*a]"}})", "128 levels"},
        {R"({{(sprig_toDate "" "").AddDate 9223372036854775807 0 0}})", "20,000 years"},
        {R"({{sprig_genCAWithKey "a" 1 (sprig_repeat 9999 "a")}})", "8 KiB"},
        {R"({{$d := sprig_dict}}{{range 99}}{{$_ := sprig_set $d (print .) $d}}{{end}})",
         "too large"},
        {R"({{$d := sprig_dict}}{{$at := $d}})"
         R"({{range 99999}}{{$at = (sprig_set $at "a" sprig_dict).a}}{{end}})",
         "128 levels"},
    });
}

TEST(TemplateBudget, keys_and_hashes_are_paid_for_before_they_are_made) {
    // This prefix uses up all but fewer than 100,000 steps of the budget.
    const std::string spent = R"({{$a := sprig_repeat 1000 (sprig_repeat 1000 "a")}})"
                              R"({{range 1270}}{{$_ := eq $a ""}}{{end}})";
    ASSERT_TRUE(rendered_in_budget(spent));
    expect_refusals({
        {spent + R"({{sprig_genPrivateKey "rsa"}})", "10,000,000 steps"},
        {spent + R"({{sprig_genPrivateKey "dsa"}})", "10,000,000 steps"},
        {spent + R"({{sprig_genCA "a" 1}})", "10,000,000 steps"},
        {spent + R"({{sprig_bcrypt "a"}})", "10,000,000 steps"},
        {spent + R"({{sprig_derivePassword 1 "pin" "a" "b" "c"}})", "10,000,000 steps"},
    });
}

TEST(TemplateBudget, the_search_for_a_key_ends_when_it_is_cancelled) {
    int asked = 0;
    Options options;
    options.is_cancelled = [&] { return ++asked >= 4; };
    const auto got = rendered_in_budget(R"({{sprig_genPrivateKey "rsa"}})", options);
    ASSERT_FALSE(got);
    EXPECT_TRUE(got.error().message.contains("cancelled")) << got.error().message;
}

TEST(TemplateBudget, work_has_a_limit) {
    const std::string list = "{{$l := loop 100000}}";
    expect_refusals({
        {list + "{{range $l}}{{range $l}}{{end}}{{end}}", "too long"},
        {list + "{{containsAll $l $l}}", "too long"},
        {R"({{range 9223372036854775807}}{{file "a"}}{{end}})", "too long"},
        {list + R"({{range $l}}{{file "a"}}{{end}})", "too long"},
        {R"({{regexMatch "(a{30}){30}b" (sprig_repeat 9999 (sprig_repeat 999 "a"))}})", "too long"},
        {R"({{regexMatch (sprig_repeat 99999 "\\pL") "a"}})", "32 KiB"},
        {times(400'000, "{{1}}"), "160 MiB"},
    });
}

TEST(TemplateBudget, a_rendering_ends_when_it_is_cancelled) {
    int asked = 0;
    Options options;
    options.is_cancelled = [&] { return ++asked == 3; };
    const auto got = rendered_in_budget("{{range loop 100000}}{{.}}{{end}}", options);
    ASSERT_FALSE(got);
    EXPECT_TRUE(got.error().message.contains("cancelled")) << got.error().message;
    EXPECT_EQ(asked, 3);
}

TEST(TemplateBudget, a_limit_is_named_even_after_a_secret_was_read) {
    Options options;
    options.has_read_secrets = [] { return true; };
    const auto got = rendered_in_budget("{{containsAll (loop 99999) (loop 99999)}}", options);
    ASSERT_FALSE(got);
    EXPECT_TRUE(got.error().message.contains("too long")) << got.error().message;
}

TEST(TemplateBudget, a_message_is_short_and_cut_between_characters) {
    for (const std::string begin : {"{{ env ", "{{ env  ", "{{ \"", "{{  \"", "{{ \"\\"}) {
        for (const std::string end : {"", "}}", "\"}}{{ x"}) {
            const auto got = rendered_in_budget(begin + times(9999, "я") + end);
            ASSERT_FALSE(got);
            EXPECT_TRUE(is_utf8(got.error().message)) << begin;
            EXPECT_LE(got.error().message.size(), 2048U);
        }
    }
}

}  // namespace
}  // namespace drover::agent::go_template
