// Templates as people write them for Nomad's -t, and what is said of those that cannot be filled
// in.
#include "agent/cli/text/go_template.hpp"

#include <gtest/gtest.h>

namespace drover::agent::cli {
namespace {

const schema::JsonValue& data() {
    static const schema::JsonValue json = *schema::parse_json(R"({
"ID":"web","Count":3,"Share":0.5,"Enabled":true,"Policy":null,
"Target":{"Group":"g","Job":"web"},"Waits":{"KillTimeout":90000000000,"Count":3},
"Events":[{"Time":1,"Message":"up"},{"Time":2,"Message":"down"}]})");
    return json;
}

TEST(GoTemplate, fills_in_what_go_would) {
    struct Row {
        const char* text;
        const char* out;
    };
    for (const auto& [text, out] : {
             Row{"plain", "plain"},
             Row{"{{.ID | toUpper}} {{.ID | upper}} {{.Target | toJSON}} {{add 1 .Count}}",
                 R"(WEB WEB {"Group":"g","Job":"web"} 4)"},
             Row{"{{.ID}} has {{.Count}}, {{.Share}}, {{.Enabled}}, {{.Policy}}",
                 "web has 3, 0.5, true, <nil>"},
             Row{"{{.Target.Group}} {{.Target}}", "g map[Group:g Job:web]"},
             Row{R"({{range .Events}}{{.Time}}={{.Message}}{{"\n"}}{{end}})", "1=up\n2=down\n"},
             Row{"{{range $i, $e := .Events}}{{$i}}:{{$e.Message}} of {{$.ID}};{{end}}",
                 "0:up of web;1:down of web;"},
             Row{"{{range $k, $v := .Target}}{{$k}}={{$v}} {{end}}", "Group=g Job=web "},
             Row{"{{range .Policy}}x{{else}}none{{end}}", "none"},
             Row{"{{if .Policy}}a{{else if eq .Count 3}}b{{else}}c{{end}}d", "bd"},
             Row{"{{if and .Enabled (gt .Count 2) (not .Policy)}}yes{{end}}", "yes"},
             Row{"{{if or .Enabled .Policy.Name}}yes{{end}}", "yes"},
             Row{"{{if and .Policy .Policy.Name}}yes{{else}}no{{end}}", "no"},
             Row{"{{.Waits.KillTimeout}} {{.Waits}} {{if gt .Waits.KillTimeout 5}}long{{end}}",
                 "1m30s map[KillTimeout:1m30s Count:3] long"},
             Row{"{{with .Target}}{{.Job}}{{end}}{{with .Policy}}no{{end}}", "web"},
             Row{"a {{- .ID -}} b {{/* nothing */}}c", "awebb c"},
             Row{"{{len .Events}} {{index .Events 1}} {{(index .Events 0).Message}}",
                 "2 map[Time:2 Message:down] up"},
             Row{R"({{printf "%-4s|%03d|%q|%.2f|%v%%" .ID .Count .ID .Share .Enabled}})",
                 R"(web |003|"web"|0.50|true%)"},
             Row{R"({{.Count | printf "%d of %s" 7}})", "7 of 3"},
             Row{R"({{$last := ""}}{{range .Events}}{{$last = .Message}}{{end}}{{$last}})", "down"},
             Row{"{{range .Events}}{{if eq .Time 2}}{{break}}{{end}}{{.Time}}{{end}}", "1"},
             Row{"{{range .Events}}{{if eq .Time 1}}{{continue}}{{end}}{{.Time}}{{end}}", "2"},
             Row{R"({{$_ := set .Target "Job" "db"}}{{.Target.Job}})", "db"},
             Row{"{{range .Count}}{{.}}{{end}} {{.Target.Job}}", "012 web"},
             Row{R"({{println "a" 1 `}}`}})", "a 1 }}\n"},
         }) {
        const auto rendered = render_template(text, data());
        ASSERT_TRUE(rendered) << text << ": " << rendered.error().message;
        EXPECT_EQ(*rendered, out) << text;
    }
}

TEST(GoTemplate, names_the_action_that_is_wrong_and_what_there_is) {
    struct Row {
        const char* text;
        const char* part;
    };
    for (const auto& [text, part] : {
             Row{"{{.Id}}", "{{.Id}}: there is no .Id; there is .ID .Count"},
             Row{"{{.ID.Name}}", ".Name cannot be found in a string"},
             Row{"{{.ID", "not closed by }}"},
             Row{"{{if .ID}}a", "{{if .ID}} has no {{end}}"},
             Row{"a{{end}}", "{{end}} does not belong to any block"},
             Row{"{{shout .ID}}", "\"shout\" is neither a value nor a function"},
             Row{"{{.ID .Count}}", "unexpected text after the value"},
             Row{"{{.ID | .Count}}", "only a function can follow a |"},
             Row{"{{index .Events 2}}", "2 is out of range: there are 2"},
             Row{"{{lt .ID 3}}", "numbers and strings"},
             Row{"{{$x}}", "$x was never set"},
             Row{"{{range .ID}}{{end}}", "range needs a list, a map or a whole number"},
             Row{"{{(.ID}}", "parenthesis"},
             Row{"{{eq .ID}}", "at least 2 arguments"},
             Row{"{{}}", "a value is missing"},
             Row{R"({{printf "%999999999d" 1}})", "too wide"},
         }) {
        const auto rendered = render_template(text, data());
        ASSERT_FALSE(rendered) << text << ": " << *rendered;
        EXPECT_NE(rendered.error().message.find(part), std::string::npos)
            << text << ": " << rendered.error().message;
    }
}

}  // namespace
}  // namespace drover::agent::cli
