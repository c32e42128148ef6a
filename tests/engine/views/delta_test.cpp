// Tests deltas with a decoder that follows docs/reference/views.md.
#include "engine/views/delta.hpp"

#include <gtest/gtest.h>

#include "tests/engine/state/random_entries.hpp"

namespace drover::views {
namespace {

using schema::JsonValue;

void apply_delta(JsonValue& document, const std::string& delta) {
    if (delta.empty()) return;
    const JsonValue message = schema::parse_json('{' + delta + '}').value();
    for (const auto& [name, value] : *message.find("Set")->object()) document.set(name, value);
    for (const auto& [name, steps] : *message.find("Splice")->object()) {
        JsonValue::Array items;
        for (const JsonValue& step : *steps.array()) {
            if (const auto* const run = step.array()) {
                const auto first = document.find(name)->array()->begin() + *run->at(0).integer();
                items.insert(items.end(), first, first + *run->at(1).integer());
            } else {
                items.push_back(step);
            }
        }
        document.set(name, std::move(items));
    }
}

JsonValue random_item(state::testing::Dice& dice) {
    const JsonValue number{std::int64_t{dice.below(5)}};
    if (dice.below(50) == 0) return JsonValue::Array{number, number};
    return dice.below(2) == 0 ? number : JsonValue::Object{{"Restarts", number}};
}

TEST(Deltas, RebuildEveryResult) {
    for (std::uint64_t seed = 1; seed <= 100; ++seed) {
        state::testing::Dice dice{seed};
        JsonValue::Array rows;
        JsonValue received = JsonValue::Object{};
        Document sent{JsonValue::Object{}};
        for (int step = 0; step < 60; ++step) {
            const auto at = rows.begin() + dice.below(static_cast<std::uint32_t>(rows.size()) + 1);
            if (const auto choice = dice.below(4); choice == 0) {
                std::rotate(rows.begin(), at, rows.end());
            } else if (choice == 1 && at != rows.end()) {
                rows.erase(at);
            } else {
                rows.insert(at, random_item(dice));
            }
            const JsonValue::Object result{{"Rows", rows}, {"Other", random_item(dice)}};
            apply_delta(received, Document{result}.delta_from(&sent));
            sent = Document{result};
            ASSERT_EQ(schema::print_json(received), schema::print_json(result)) << "seed " << seed;
        }
    }
}

TEST(Deltas, HoldOnlyTheChangedRow) {
    JsonValue::Array rows;
    for (int i = 0; i < 50; ++i) rows.emplace_back(JsonValue::Object{{"Restarts", i}});
    const Document before{JsonValue::Object{{"Rows", rows}}};
    EXPECT_EQ(before.delta_from(&before), "");
    rows[7].set("Restarts", 99);
    const Document after{JsonValue::Object{{"Rows", rows}}};
    EXPECT_EQ(after.delta_from(&before),
              R"("Set":{},"Splice":{"Rows":[[0,7],{"Restarts":99},[8,42]]})");
}

}  // namespace
}  // namespace drover::views
