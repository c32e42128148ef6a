// Tests that nothing in one namespace changes what a token for another namespace sees.
#include "engine/policy/policy.hpp"
#include "tests/engine/state/random_entries.hpp"
#include "tests/engine/views/fixture.hpp"
#include "tests/long_form.hpp"

namespace drover::views::testing {
namespace {

std::string all_views(const World& world, const acl::Caller* caller) {
    std::string all;
    const auto add = [&](std::string_view name, const Parameters& parameters) {
        all += schema::print_json(read_view(world, name, parameters, "*", caller)) + '\n';
    };
    for (const char* name : {"overview", "nodes", "namespaces"}) add(name, {});
    for (const char* name : {"jobs", "allocations", "deployments", "evaluations", "services",
                             "variables", "node-map"}) {
        add(name, {});
        add(name, {{"job", "a"}});
    }
    add("allocations", {{"node", state::testing::node_id(1).text()}});
    return all;
}

std::vector<std::string> nodes_of(const World& world) {
    std::vector<std::string> nodes;
    for (const auto& facts : world.state.view().node_facts().all())
        nodes.push_back(facts.node->SerializeAsString());
    return nodes;
}

TEST(Isolation, WorkInAnotherNamespaceChangesNoView) {
    const auto policy =
        acl::parse_policy("namespace \"mine\" { policy = \"write\" }\nnode { policy = \"read\" }")
            .value();
    acl::Caller caller;
    caller.kind = acl::Caller::Kind::token;
    caller.permissions = std::make_shared<acl::Permissions>(std::span{&policy, 1});
    std::size_t hidden_changes = 0;
    const unsigned seeds = quick_or_long(3U, 15U);
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        state::testing::Dice dice{seed};
        World world;
        for (int step = 0; step < 200; ++step) {
            const std::string limited = all_views(world, &caller),
                              whole = all_views(world, nullptr);
            const auto nodes = nodes_of(world);
            const schema::Entry entry = state::testing::random_entry(dice, world.state);
            world.apply(entry);
            if (nodes_of(world) != nodes) continue;  // the token may read nodes
            ASSERT_EQ(all_views(world, &caller), limited)
                << "seed " << seed << ": " << entry.ShortDebugString();
            if (all_views(world, nullptr) != whole) ++hidden_changes;
        }
    }
    EXPECT_GT(hidden_changes, 20 * seeds);
}

}  // namespace
}  // namespace drover::views::testing
