// When root keys are rotated, re-keyed and removed.
#include "engine/control/keys/key_policy.hpp"

#include <gtest/gtest.h>

namespace drover::control {
namespace {

using std::chrono::hours;
using Kind = KeyAction::Kind;

const WallTime some_day{1'800'000'000'000'000'000};

schema::RootKey key_in(const char* state, const char* id, int made_hour, int published_hour = 0) {
    schema::RootKey key;
    key.set_id(id);
    key.set_state(state);
    key.set_create_time((some_day + hours{made_hour}).value());
    if (published_hour != 0) key.set_publish_time((some_day + hours{published_hour}).value());
    return key;
}

std::vector<KeyAction> key_actions_at(int hour, const std::vector<schema::RootKey>& keys) {
    return due_key_actions(keys, {}, some_day + hours{hour});
}

std::vector<KeyAction> only(Kind kind, const char* id, WallTime published = {}) {
    return std::vector<KeyAction>(1, KeyAction{kind, id, published});
}

TEST(KeyRotationPolicy, PrepublishesAtHalfLifeAndActivatesAtTheEnd) {
    const auto first = key_in("active", "a", 0);
    EXPECT_TRUE(key_actions_at(9999, {}).empty());
    EXPECT_TRUE(key_actions_at(359, {first}).empty());
    EXPECT_EQ(key_actions_at(360, {first}), only(Kind::prepublish, "", some_day + hours{720}));
    EXPECT_EQ(key_actions_at(2000, {first}), only(Kind::prepublish, "", some_day + hours{2000}));

    const std::vector waiting{first, key_in("prepublished", "c", 360, 800),
                              key_in("prepublished", "b", 360, 720)};
    EXPECT_TRUE(key_actions_at(719, waiting).empty());
    EXPECT_EQ(key_actions_at(900, waiting), only(Kind::activate, "b"));
    EXPECT_EQ(time_until_next_action(waiting, {}, some_day + hours{720} + std::chrono::minutes{-1}),
              std::chrono::minutes{1});
    EXPECT_TRUE(key_actions_at(1079, {key_in("active", "b", 360, 720)}).empty());
}

TEST(KeyRotationPolicy, CollectsOldInactiveKeysAndRekeysTheOthers) {
    const auto active = key_in("active", "b", 700);
    EXPECT_TRUE(key_actions_at(721, {active, key_in("inactive", "a", 0)}).empty());
    EXPECT_EQ(key_actions_at(722, {active, key_in("inactive", "a", 0)}), only(Kind::collect, "a"));
    EXPECT_EQ(key_actions_at(722, {active, key_in("rekeying", "a", 0)}), only(Kind::rekey, "a"));
}

TEST(KeyRotationPolicy, CountsTheGcThresholdFromRetirement) {
    const std::vector keys{key_in("inactive", "a", 0), key_in("inactive", "b", 360, 2000),
                           key_in("active", "c", 2001), key_in("prepublished", "d", 1, 9000)};
    EXPECT_EQ(retirement_time(keys[0], keys), some_day + hours{2000});
    EXPECT_TRUE(key_actions_at(2001, keys).empty());
    EXPECT_EQ(key_actions_at(2002, keys), only(Kind::collect, "a"));
}

TEST(KeyRotationPolicy, ReplacesAnUnprotectedActiveKeyFirst) {
    std::vector<schema::RootKey> keys;
    for (const char* state : {"inactive", "rekeying", "active", "prepublished"}) {
        keys.emplace_back().set_id(state);
        keys.back().set_state(state);
    }
    using KeyActions = std::vector<KeyAction>;
    EXPECT_EQ(due_key_file_actions(keys, {}), KeyActions{});
    EXPECT_EQ(due_key_file_actions(keys, {"inactive", "active", "prepublished"}),
              KeyActions(1, KeyAction{Kind::replace, "active"}));
    EXPECT_EQ(due_key_file_actions(keys, {"inactive", "rekeying", "prepublished"}),
              (KeyActions{{Kind::discard, "prepublished"}, {Kind::wrap, "inactive"}}));
}

}  // namespace
}  // namespace drover::control
