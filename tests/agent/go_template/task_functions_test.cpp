// Tests the functions that task templates can call.
#include "agent/go_template/functions/task_functions.hpp"

#include <gtest/gtest.h>
#include <openssl/x509v3.h>
#include <rapidcheck/gtest.h>

#include "io/tls/openssl.hpp"

namespace drover::agent::go_template {
namespace {

Result<std::string> filled(std::string_view text, std::set<std::string> denied = {}) {
    Options options;
    options.style.nothing = "<no value>";
    options.missing = Options::Missing::null;
    TaskInfo info;
    info.variable = [](const std::string& name) -> std::optional<std::string> {
        if (name == "PORT") return "8080";
        return std::nullopt;
    };
    info.read_file = [](const std::string& path) -> Result<std::string> {
        if (path == "local/list") return "a\nb\n";
        return fail(Errc::not_found, path + ": is not there");
    };
    info.find_addresses = [](const std::string& query) -> Result<std::string> {
        if (query.starts_with("GetPrivateIP")) return "10.0.0.7";
        return fail(Errc::invalid_argument, "no such function");
    };
    info.now = WallTime{1'700'000'000'000'000'000};
    info.denied = std::move(denied);
    return render(text, {}, task_functions(std::move(info), options.style), options);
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

TEST(TaskFunctions, task_info) {
    expect_all({
        {R"({{env "PORT"}}|{{env "NOPE"}}|{{envOrDefault "NOPE" "x"}}|{{mustEnv "PORT"}})",
         "8080||x|8080"},
        {R"({{range file "local/list" | trimSpace | split "\n"}}<{{.}}>{{end}})", "<a><b>"},
        {R"({{timestamp}} {{timestamp "unix"}} {{timestamp "Mon Jan _2 15:04:05 2006"}})",
         "2023-11-14T22:13:20Z 1700000000 Tue Nov 14 22:13:20 2023"},
        {R"({{scratch.Set "a" 1}}{{scratch.MapSet "m" "k" 2}})"
         R"({{scratch.Get "a"}}{{(scratch.Get "m").k}}
{{- scratch.Key "b"}})",
         "12false"},
    });
}

TEST(TaskFunctions, strings) {
    expect_all({
        {R"({{toUpper "aé"}} {{toLower "AÉ"}} {{toTitle "hello big world"}})",
         "AÉ aé Hello Big World"},
        {R"({{trim "!" "!!a!"}}{{trimPrefix "a" "ab"}})"
         R"({{trimSuffix "b" "ab"}}{{" x\n" | trimSpace}})",
         "abax"},
        {R"({{"foo.bar" | replaceAll "." "_"}} {{"a,b" | split "," | join ";"}})", "foo_bar a;b"},
        {R"t({{"foo.bar" | regexReplaceAll "foo([.a-z]+)" "$1"}} )t"
         R"t({{regexReplaceAll "a*" "-" "baac"}})t",
         ".bar -b-c-"},
        {R"t({{regexReplaceAll "(?P<n>x)" "${n}${n}$$" "axb"}} )t"
         R"t({{"foo.bar" | regexMatch "foo([.a-z]+)"}})t",
         "axx$b true"},
        {R"({{base64Encode "hello"}} {{base64Decode "aGVsbG8="}} {{base64URLEncode "??>"}})",
         "aGVsbG8= hello Pz8-"},
        {R"({{md5sum "a"}} {{sha256Hex "bladibla"}})",
         "0cc175b9c0f1b6a831c399e269772661 "
         "54cf4c66bcabb5c20e25331c01dd600b73369e97a947861bd8d3a0e0b8b3d70b"},
        {R"({{hmacSHA256Hex "what do ya want for nothing?" "Jefe"}})",
         "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"},
        {R"({{"a\n\nb" | indent 2}})", "  a\n\n  b"},
        {R"({{(splitToMap "," "=" "a=1,b=2").b}})", "2"},
    });
}

TEST(TaskFunctions, numbers) {
    expect_all({
        {"{{add 1 2}} {{10 | divide 2}} {{subtract 2 5}} {{multiply 2 2.5}} {{modulo 2 5}}",
         "3 5 3 5 1"},
        {"{{minimum 2 5}} {{maximum 2 5}} {{range loop 3}}{{.}}{{end}} {{range $i := loop 5 8}}"
         "{{$i}}{{end}}",
         "2 5 012 567"},
        {R"({{parseInt "-7" | add 1}} {{parseBool "true"}} {{parseFloat "1.25"}} {{parseInt ""}})",
         "-6 true 1.25 0"},
    });
}

TEST(TaskFunctions, data) {
    expect_all({
        {R"({{$d := parseJSON "{\"b\":[1,2],\"a\":1000000}"}})"
         R"({{$d.a}} {{index $d.b 1}} {{$d | toJSON}})",
         R"(1e+06 2 {"a":1000000,"b":[1,2]})"},
        {R"({{parseYAML "a: [x, z]\nb: yes" | toJSONPretty}})",
         "{\n  \"a\": [\n    \"x\",\n    \"z\"\n  ],\n  \"b\": true\n}"},
        {R"({{parseJSON "{\"a\":{\"b\":\"1\",\"c\":[\"x: y\",true]},\"d\":\"p\\nq\"}" | toYAML}})",
         "a:\n  b: \"1\"\n  c:\n  - 'x: y'\n  - true\nd: |-\n  p\n  q"},
        {R"({{parseJSON "{\"max\":\"5\",\"admin\":{\"port\":1}}" | toTOML}})",
         "max = \"5\"\n\n[admin]\n  port = 1.0"},
        {R"({{toJSON "<a>"}} {{toUnescapedJSON "<a>"}})", R"("\u003ca\u003e" "<a>")"},
        {R"({{$l := split "," "a,b"}}{{in $l "b"}} {{$l | contains "c"}} {{containsAll $l $l}})",
         "true false true"},
        {R"({{mergeMap (parseJSON "{\"a\":1}") (parseJSON "{\"a\":2,\"b\":3}") | toJSON}})",
         R"({"a":1,"b":3})"},
        {R"({{parseJSON "{\"a/b\":1}" | explodeMap | toJSON}})", R"({"a":{"b":1}})"},
        {R"({{"" | sprig_default "x"}} {{sprig_list 1 2 | toJSON}} {{sprig_dict "a" 1 | toJSON}})",
         R"(x [1,2] {"a":1})"},
    });
}

TEST(TaskFunctions, sprig_calculates_from_left_to_right_and_knows_the_time) {
    expect_all({
        {R"({{sprig_sub "7" 2}} {{sprig_mul 2 3 4}} {{sprig_div 7 2}} {{sprig_mod 7 4}})",
         "5 24 3 3"},
        {R"({{sprig_max 1 9 3}} {{sprig_min 4 2 3}})", "9 2"},
        {R"({{sprig_substr 1 3 "abcd"}} {{sprig_substr 2 -1 "abcd"}} {{sprig_cat "a" 1}})",
         "bc cd a 1"},
        {R"({{sprig_regexReplaceAll "a+" "baac" "-"}} {{sprig_regexMatch "^b" "ba"}})", "b-c true"},
        {R"({{sprig_kindIs "string" "a"}} {{sprig_kindOf (sprig_list)}})", "true slice"},
        {R"({{sprig_concat (sprig_list 1 "") (sprig_list 2) | sprig_compact | sprig_reverse}})",
         "[2 1]"},
        {R"({{sprig_without (sprig_list 1 2 3) 2}})", "[1 3]"},
        {R"({{sprig_now | sprig_date "2006-01-02"}} {{sprig_date "2006" 0}})", "2023-11-14 1970"},
        {R"({{sprig_now | sprig_unixEpoch}} {{sockaddr "GetPrivateIP"}})", "1700000000 10.0.0.7"},
    });
}

TEST(TaskFunctions, instances_and_pairs_are_put_into_groups) {
    expect_all({
        {R"({{range $t, $l := parseJSON `[{"Tags":["b","a"]},{"Tags":["b"]}]` | byTag}})"
         R"({{$t}}{{len $l}}{{end}})",
         "a1b2"},
        {R"({{range $p, $l := parseJSON `[{"Port":10},{"Port":9}]` | byPort}}{{$p}} {{end}})",
         "9 10 "},
        {R"({{range $m, $l := parseJSON `[{"ServiceMeta":{"n":"7"}}]` | byMeta "n|int,x"}})"
         R"({{$m}}{{end}})",
         "00007__no_x_"},
        {R"({{parseJSON `[{"Key":"a/b","Value":"1"},{"Key":"c","Value":""}]` | byKey | toJSON}})",
         R"({"a":{"b":{"Key":"b","Value":"1"}}})"},
        {R"({{parseJSON `[{"Key":"a/b","Value":"1"}]` | explode | toJSON}})", R"({"a":{"b":"1"}})"},
        {R"({{with parseJSON `{"Tags":["a"]}`}}{{.Tags.Contains "a"}}{{end}})", "true"},
    });
}

TEST(TaskFunctions, ports_are_numbers_and_groups_have_plain_names) {
    expect_all({
        {R"({{$g := parseJSON `[{"Port":80}]` | byPort}}{{range $p, $l := $g}}{{add 1 $p}}{{end}})"
         R"( {{len (index $g 80)}})",
         "81 1"},
        {R"({{range $m, $l := parseJSON `[{"ServiceMeta":{"v":"1.2"}}]` | byMeta "v"}})"
         R"({{$m}}{{end}})",
         "1_2"},
    });
}

TEST(TaskFunctions, a_signed_certificate_is_valid_for_its_names) {
    const auto got =
        filled(R"({{$ca := sprig_genCAWithKey "ca" 9 (sprig_genPrivateKey "ecdsa")}})"
               R"({{$key := sprig_genPrivateKey "ed25519"}})"
               R"({{$own := sprig_genSignedCertWithKey "web" (sprig_list "10.0.0.1" "fd00::1"))"
               R"( (sprig_list "web.example") 2 $ca $key}}{{$own.Cert}}{{$ca.Cert}}{{$own.Key}})");
    ASSERT_TRUE(got) << got.error().message;
    const auto chain = io::openssl::certificates_in(*got);
    ASSERT_EQ(chain.size(), 2U);
    X509 *const own = chain[0].get(), *const authority = chain[1].get();
    EXPECT_EQ(::X509_check_issued(authority, own), X509_V_OK);
    EXPECT_EQ(::X509_verify(own, ::X509_get0_pubkey(authority)), 1);
    EXPECT_EQ(::X509_check_private_key(own, io::openssl::key_in(*got).get()), 1);
    EXPECT_EQ(::X509_check_ca(authority), 1);
    EXPECT_EQ(::X509_check_ca(own), 0);
    EXPECT_EQ(::X509_check_host(own, "web.example", 0, 0, nullptr), 1);
    EXPECT_EQ(::X509_check_ip_asc(own, "fd00::1", 0), 1);
    EXPECT_EQ(::X509_check_ip_asc(own, "10.0.0.2", 0), 0);
    EXPECT_EQ(::ASN1_TIME_cmp_time_t(::X509_get0_notAfter(own), 1'700'000'000 + 2 * 86'400), 0);
}

// Inserting or removing a key may move a map's entries in memory.
RC_GTEST_PROP(TaskFunctions, variables_keep_their_members_while_a_map_changes, ()) {
    std::map<char, int> map;
    std::string text = "{{$d := sprig_dict}}", reads, expected;
    const int changes = *rc::gen::inRange(0, 60);
    for (int i = 0; i < changes; ++i) {
        const char key = *rc::gen::elementOf(std::string{"abcdefghijkl"});
        const std::string quoted{'"', key, '"'}, number = std::to_string(i);
        if (*rc::gen::inRange(0, 3) == 0) {
            map.erase(key);
            text += "{{$_ := sprig_unset $d " + quoted + "}}";
            continue;
        }
        map[key] = i;
        text += "{{$_ := sprig_set $d " + quoted + " (sprig_list " + number + ")}}{{$l" + number +
                " := index $d " + quoted + "}}{{$e" + number + " := index $l" + number + " 0}}";
        reads += "{{$l" + number + "}}{{$e" + number + "}}";
        expected += "[" + number + "]" + number;
    }
    for (const auto& [key, value] : map) expected += key + ("[" + std::to_string(value) + "]");
    const auto got = filled(text + reads + "{{range $k, $v := $d}}{{$k}}{{$v}}{{end}}");
    RC_ASSERT(got.has_value());
    RC_ASSERT(*got == expected);
}

TEST(TaskFunctions, those_that_are_not_there_say_why) {
    for (const auto& [text, part] : std::initializer_list<Row>{
             {R"({{key "a"}})", "key comes with Consul"},
             {R"({{with secret "a"}}{{end}})", "secret comes with Vault"},
             {R"({{nomadVar "a"}})", "nomadVar comes with"},
             {R"({{sockaddr "GetNothing"}})", "sockaddr: no such function"},
             {R"({{plugin "a"}})", "plugin is refused on every node"},
             {R"({{env "PORT"}})", "function_denylist"},
             {R"({{file "x"}})", "file: x: is not there"},
             {R"({{divide 0 1}})", "divided by 0"},
             {R"({{range loop 99999999}}{{end}})", "too many"},
         }) {
        const auto got = filled(text, {"env", "plugin"});
        ASSERT_FALSE(got) << text << ": " << *got;
        EXPECT_TRUE(got.error().message.contains(part)) << text << ": " << got.error().message;
    }
}

// Any string must survive a round trip through toYAML and toJSON. A second key follows the string,
// because toYAML trims the end of its output.
RC_GTEST_PROP(TaskFunctions, yaml_and_json_keep_every_string, ()) {
    const auto letters = *rc::gen::container<std::string>(
        rc::gen::elementOf(std::string{"ab: #-'\"\n\\{}[]1.0yes~|>&*!%@`,?=<"}));
    const std::string quoted = schema::print_json(schema::JsonValue{letters});
    const std::string source =
        schema::print_json(schema::JsonValue{"{\"k\":" + quoted + ",\"z\":1}"});
    const auto yaml = filled("{{(parseJSON " + source + " | toYAML | parseYAML).k}}");
    const auto json = filled("{{(parseJSON " + source + " | toJSON | parseJSON).k}}");
    RC_ASSERT(yaml.has_value());
    RC_ASSERT(json.has_value());
    RC_ASSERT(*yaml == letters);
    RC_ASSERT(*json == letters);
}

}  // namespace
}  // namespace drover::agent::go_template
