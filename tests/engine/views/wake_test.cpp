// Tests that a blocking query returns whenever its view changes.
#include <algorithm>

#include "tests/engine/state/random_entries.hpp"
#include "tests/engine/views/fixture.hpp"

namespace drover::views::testing {
namespace {

std::vector<schema::Query> queries_of_all_views() {
    using View = schema::ViewQuery;
    std::vector<schema::Query> queries;
    for (int kind = View::Kind_MIN; kind <= View::Kind_MAX; ++kind) {
        if (!View::Kind_IsValid(kind)) continue;
        View& view = *queries.emplace_back().mutable_view();
        view.set_kind(static_cast<View::Kind>(kind));
        if (kind == View::JOB) view.set_id("a");
        if (kind == View::ALLOCATION) view.set_id(state::testing::allocation_id(1).text());
        if (kind == View::NODE) view.set_id(state::testing::node_id(1).text());
    }
    return queries;
}

TEST(BlockingViews, EveryChangeRaisesTheIndexAndWakesTheQuery) {
    const auto queries = queries_of_all_views();
    for (std::uint64_t seed = 1; seed <= 15; ++seed) {
        state::testing::Dice dice{seed};
        World world;
        for (int step = 0; step < 200; ++step) {
            const state::StateView before = world.state.view();
            const schema::Entry entry = state::testing::entry_of_any_kind(dice, world.state);
            const auto touched = world.apply(entry).changes.keys();
            for (const schema::Query& query : queries) {
                schema::Response first, second;
                answer({before, "default", query}, first);
                answer({world.state.view(), "default", query}, second);
                if (first.view().json() == second.view().json()) continue;
                const bool wakes =
                    std::ranges::any_of(state::watch_keys(before, "default", query),
                                        [&](const auto& key) { return touched.contains(key); });
                ASSERT_TRUE(wakes && second.index() > first.index())
                    << query.ShortDebugString() << " misses " << entry.ShortDebugString();
            }
        }
    }
}

}  // namespace
}  // namespace drover::views::testing
