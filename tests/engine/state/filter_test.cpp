// Filter expressions as tables: what they match, and what is wrong with those that cannot be read.
#include "engine/state/query/filter.hpp"

#include <gtest/gtest.h>

#include "engine/schema/json.hpp"
#include "engine/schema/node.pb.h"
#include "engine/state/query/filter_reader.hpp"

namespace drover::state {
namespace {

schema::Node make_node() {
    schema::Node node;
    node.set_name("edge-7");
    node.set_datacenter("dc1");
    node.set_status("ready");
    node.set_secret_id("hunter2");
    node.set_modify_index(42);
    auto& meta = *node.add_meta();
    meta.set_key("the owner");
    meta.set_value("ops");
    auto& rack = *node.add_meta();
    rack.set_key("rack");
    rack.set_value("r1");
    auto& version = *node.add_attributes();
    version.set_key("version");
    version.set_value("1.5");
    EXPECT_TRUE(schema::from_json(R"({"Drivers":{"exec":{"Healthy":true}}})", node));
    node.add_events()->set_message("Node registered");
    return node;
}

Result<bool> ask(std::string_view text) {
    QueryBudget budget;
    const auto filter = Filter::parse(text, *schema::Node::descriptor(), budget);
    if (!filter) return tl::unexpected{filter.error()};
    const bool matches = filter->matches(make_node());
    if (budget.is_over()) return tl::unexpected{budget.error()};
    return matches;
}

TEST(Filter, says_what_its_words_say) {
    struct Row {
        const char* text;
        bool matches;
    };
    const Row rows[]{
        {R"(Status == "ready")", true},
        {"Status == `ready`", true},
        {"Status == ready", true},
        {R"(Status != "ready")", false},
        {R"("edge" in Name)", true},
        {R"("core" not in Name)", true},
        {R"(Name contains "core")", false},
        {R"(Name not contains "core")", true},
        {R"(Name matches "^edge-[0-9]+$")", true},
        {R"(Name not matches "7")", false},
        {"Meta.rack == r1", true},
        {R"(Meta["the owner"] == "ops")", true},
        {"Meta contains rack", true},
        {"shelf in Meta", false},
        {"Meta.shelf is empty", true},
        {"Meta is not empty", true},
        {"DrainStrategy is empty", true},
        {"Links is empty", true},
        {"ModifyIndex == 42", true},
        {R"(Events.0.Message == "Node registered")", true},
        {R"(Events.1.Message == "Node registered")", false},
        {R"("/Events/0/Message" matches "^Node")", true},
        {R"("/Meta/the owner" not matches "^dev")", true},
        {"any Events as event { event.Message contains registered }", true},
        {"all Events as event { event.Message is empty }", false},
        {"any Links as link { link == x }", false},
        {"all Links as link { link == x }", true},
        {"any Meta as key { key == rack }", true},
        {"any Meta as key, value { key == rack and value == r1 }", true},
        {"any Meta as _, value { value == rack }", false},
        {"any Events as place, _ { place == 0 and Status == ready }", true},
        {"not any Events as a { any Meta as b { b == Name } }", true},
        {"DrainStrategy is nil and HostVolumes is nil and Meta.shelf is nil", true},
        {R"(Meta is not nil and "/Events/0" is not nil)", true},
        {"LastDrain is not nil", false},
        {R"(Meta.shelf == "")", false},
        {R"(Meta.shelf != "" and NodeClass == "")", true},
        {R"(Name == "\x65d\147\u0065-\U00000037")", true},
        {R"(Name matches "-\\d$" and Name matches "-\d$" and Name matches `-\d$`)", true},
        {R"(Name not matches "^edge\.7" and "\n" not in Name)", true},
        {R"(ModifyIndex == "0x2a" and ModifyIndex == "+4_2" and ModifyIndex == 052)", true},
        {"ModifyIndex == -42", false},
        {"Drivers.exec.Healthy == 1 and Drivers.exec.Detected == False", true},
        {"Attributes.version == 1.5 and 1.5 in Attributes.version and a.b not in Name", true},
        {R"(rack in "/Meta" and any "/Meta" as key { key == rack })", true},
        {"all not in Meta and any Events as any { any.Message is not empty }", true},
        {"not Status == ready", false},
        {"Status == down or Datacenter == dc1 and Name contains 7", true},
        {"(Status == down or Datacenter == dc1) and Name contains 8", false},
        {"not (Status == down) and not not Datacenter == dc1", true},
    };
    for (const Row& row : rows) {
        const auto matches = ask(row.text);
        ASSERT_TRUE(matches) << row.text << ": " << matches.error().message;
        EXPECT_EQ(*matches, row.matches) << row.text;
    }
}

TEST(Filter, tells_no_secrets) {
    EXPECT_FALSE(*ask(R"(SecretID matches "h")"));
    EXPECT_FALSE(*ask("SecretID == hunter2"));
}

TEST(Filter, that_cannot_be_read_says_what_is_wrong_and_where) {
    struct Row {
        const char* text;
        const char* problem;
    };
    const Row rows[]{
        {"", "expected a selector or a value at character 1, found the end"},
        {"Status", "expected ==, !=, in, contains, matches or is at character 7"},
        {"Status is null", "expected empty or nil at character 11"},
        {"Status is nil", "Status is never nil"},
        {"ModifyIndex == many", "compare it with a whole number"},
        {"Drivers.exec.Healthy != no", "compare it with true or false"},
        {R"(Name == "\xff")", "is not UTF-8"},
        {"Status \u00e9 x", "found \"\u00e9\""},
        {"Status ==", "expected a value at character 10, found the end"},
        {"Status = ready", "at character 8, found \"=\""},
        {"Status == ready Name == x", "expected and, or, or the end at character 17"},
        {"(Status == ready", "expected a closing parenthesis"},
        {"Status == \"ready", "the text at character 11 has no end"},
        {"Name matches \"(\"", "is no regular expression"},
        {"\"a\" == Name", "expected in at character 5"},
        {"Name not == x", "expected in, contains or matches"},
        {"Colour == red", "\"Colour\" is no member of Node"},
        {"Events.0.Colour == red", "\"Colour\" is no member of NodeEvent"},
        {"Events.Message == x", "Events, which is a list: name a place in it, as in Events.0"},
        {"Status.Message == x", "\"Message\" cannot follow Status"},
        {"any Status as s { s == x }", "any and all are for lists and maps, and Status is none"},
        {"any Events { Message == x }", "expected as, and a name for each of them"},
        {"any Events as e { x.Message == y }", "\"x\" is no member of Node"},
        {"any Events as e { e.Message == y", "expected } at character"},
    };
    for (const Row& row : rows) {
        const auto matches = ask(row.text);
        ASSERT_FALSE(matches) << row.text;
        EXPECT_EQ(matches.error().code, Errc::invalid_argument);
        EXPECT_NE(matches.error().message.find(row.problem), std::string::npos)
            << row.text << ": " << matches.error().message;
    }
    const std::string deep(100, '(');
    EXPECT_NE(ask(deep).error().message.find("nested deeper than 64 levels"), std::string::npos);
}

std::string repeated_text(const std::string& part, std::size_t times) {
    std::string text;
    for (std::size_t i = 0; i < times; ++i) text += part;
    return text;
}

// Meta has two entries, so this compares 2^40 times.
const std::string endless_filter =
    repeated_text("any Meta as m { ", 40) + "m == x" + repeated_text(" }", 40);

TEST(Filter, that_multiplies_work_is_refused_with_its_limit) {
    for (const auto& [text, limit] : std::vector<std::pair<std::string, const char*>>{
             {endless_filter, "limit of 10000000 steps"},
             {"Name matches `" + repeated_text("\\pL", 1000) + "`", "limit of 1 MiB"},
             {"Name matches `\\pL{1000}`", "limit of 1 MiB"},
             {repeated_text("Name matches a or ", 100) + "Name matches a", "more than 100"},
             {"Name == " + std::string(70'000, 'x'), "limit is 65536"}}) {
        const auto matches = ask(text);
        ASSERT_FALSE(matches) << limit;
        EXPECT_NE(matches.error().message.find(limit), std::string::npos)
            << matches.error().message;
    }
}

TEST(Filter, ends_when_it_is_cancelled) {
    int looks = 0;
    QueryBudget budget{UINT64_MAX, [&looks] { return ++looks == 3; }};
    const auto filter = Filter::parse("not " + endless_filter, *schema::Node::descriptor(), budget);
    EXPECT_FALSE(filter.value().matches(make_node()));
    EXPECT_EQ(looks, 3);
    EXPECT_EQ(budget.error().code, Errc::overloaded);
}

TEST(Filter, that_is_usual_fits_any_number_of_rows) {
    QueryBudget budget;
    const auto filter = Filter::parse(R"(Name matches "^edge-" and any Meta as k, v { v == r1 })",
                                      *schema::Node::descriptor(), budget);
    ASSERT_TRUE(budget.spend(QueryBudget::steps_max - 10'000));
    const schema::Node node = make_node();
    for (int row = 0; row < 2000; ++row) ASSERT_TRUE(budget.begin_row() && filter->matches(node));
}

// A binding rule's selector is evaluated so, and a cut-off negation must select nobody.
TEST(Filter, over_json_fails_where_it_exceeds_the_budget) {
    QueryBudget budget;
    const auto root = read_filter("not " + endless_filter, budget);
    EXPECT_FALSE(holds_for_json(*root.value(), *schema::parse_json(R"({"Meta":[1,2]})")));
}

}  // namespace
}  // namespace drover::state
