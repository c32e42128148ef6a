// Tests order, search, paging and errors of windows.
#include <algorithm>

#include "tests/engine/state/random_entries.hpp"
#include "tests/engine/views/fixture.hpp"

namespace drover::views::testing {
namespace {

TEST(Windows, PagesAddUpToTheSortedMatches) {
    for (std::uint64_t seed = 1; seed <= 50; ++seed) {
        state::testing::Dice dice{seed};
        World world;
        std::vector<std::string> expected;
        for (std::uint32_t i = dice.below(60); i > 0; --i) {
            const std::string id = dice.one_of({"shop-", "workshop-", "mail-"}) + std::to_string(i);
            world.register_job(state::testing::make_job(id));
            if (!id.starts_with("mail")) expected.push_back(id);
        }
        std::ranges::sort(expected, std::greater{});
        const std::size_t limit = 1 + dice.below(9);
        std::vector<std::string> ids;
        for (std::size_t offset = 0; offset < expected.size() + limit; offset += limit) {
            const Json page = read_view(world, "jobs",
                                        {{"search", "SHOP"},
                                         {"order", "-ID"},
                                         {"offset", std::to_string(offset)},
                                         {"limit", std::to_string(limit)}});
            ASSERT_NE(page.find("Total"), nullptr) << schema::print_json(page);
            EXPECT_EQ(*page.find("Total"), Json{std::uint64_t{expected.size()}});
            std::ranges::copy(column(page, "Rows", "ID"), std::back_inserter(ids));
        }
        EXPECT_EQ(ids, expected) << "seed " << seed;
    }
}

TEST(Windows, CountsFollowTheFilterButNotTheState) {
    World world;
    world.register_job(state::testing::make_job("shop", 3));
    for (const std::uint32_t i : {1U, 2U, 3U})
        world.place(state::testing::make_allocation(i, "shop", i == 3 ? 2 : 1));
    world.report(1, "running");
    const std::string filter = "NodeID == \"" + state::testing::node_id(1).text() + '"';
    EXPECT_EQ(
        schema::print_json(read_view(
            world, "allocations", {{"filter", filter}, {"state", "running"}, {"fields", "State"}})),
        R"({"Total":1,"Offset":0,"Counts":{"pending":1,"running":1},)"
        R"("Rows":[{"State":"running"}]})");
}

TEST(Windows, AnErrorNamesTheParameterAndItsValue) {
    const World world;
    for (const std::string name : {"order", "state", "fields", "limit", "offset"}) {
        const Json error = read_view(world, "jobs", {{name, "bogus"}});
        ASSERT_NE(error.text(), nullptr) << name;
        EXPECT_TRUE(error.text()->starts_with(name + " is \"bogus\"; ")) << *error.text();
    }
    EXPECT_EQ(*read_view(world, "overview", {{"limit", "1"}}).text(),
              R"(the view "overview" has no parameter "limit"; it has namespace)");
}

TEST(Windows, DeclaredColumnsAreSearchedAndSorted) {
    World world;
    schema::Entry method;
    method.mutable_change_acl()->mutable_put_auth_method()->set_name("idp");
    world.apply(method);
    for (std::uint32_t number = 0; const char* name : {"ops", "dev", "devops"}) {
        schema::Entry entry;
        schema::AclBindingRule& rule = *entry.mutable_change_acl()->mutable_put_binding_rule();
        rule.set_id(state::testing::node_id(number++).raw());
        rule.set_auth_method("idp");
        rule.set_bind_name(name);
        world.apply(entry);
    }
    const auto names = [&](const Parameters& parameters) {
        return column(read_view(world, "binding-rules", parameters), "Rows", "BindName");
    };
    using Names = std::vector<std::string>;
    EXPECT_EQ(names({{"order", "BindName"}}), (Names{"dev", "devops", "ops"}));
    EXPECT_EQ(names({{"search", "ops"}}), (Names{"ops", "devops"}));
    EXPECT_EQ(names({{"id", state::testing::node_id(1).text()}}), Names{"dev"});
    const std::string refusal{*read_view(world, "bogus").text()};
    EXPECT_TRUE(refusal.contains("auth-methods, binding-rules")) << refusal;
}

}  // namespace
}  // namespace drover::views::testing
