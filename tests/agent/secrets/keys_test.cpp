// Root keys, sealed items, the claims of identities and the leader's chores, without a server.
#include <gtest/gtest.h>

#include "agent/secrets/identity_claims.hpp"
#include "agent/secrets/key_chores.hpp"
#include "agent/secrets/sealed_items.hpp"

namespace drover::agent::secrets {
namespace {

using std::chrono::hours;
using Kind = KeyChore::Kind;

const WallTime some_day{1'800'000'000'000'000'000};

KeySet keys_of(std::string_view algorithm) {
    const auto stored = generate_root_key(algorithm, "").value();
    KeySet keys;
    keys.active_id = stored.id();
    keys.unwrapped.emplace(stored.id(), unwrap_root_key(stored, ""));
    return keys;
}

TEST(SealedItems, OpenOnlyUnchangedAndAtTheirOwnPlace) {
    const KeySet keys = keys_of(with_eddsa);
    schema::Variable variable;
    variable.set_namespace_("default");
    variable.set_path("a");
    variable.add_items()->set_value("marked");
    ASSERT_TRUE(seal_items(keys, variable));
    EXPECT_EQ(variable.SerializeAsString().find("marked"), std::string::npos);

    std::vector<schema::Variable> wrong(4, variable);
    wrong[0].set_path("b");
    wrong[1].set_namespace_("other");
    (*wrong[2].mutable_sealed())[14] ^= 1;
    wrong[3].mutable_sealed()->resize(5);
    for (schema::Variable& one : wrong) EXPECT_FALSE(open_items(keys, one));
    ASSERT_TRUE(open_items(keys, variable));
    EXPECT_EQ(variable.items(0).value(), "marked");
}

schema::JsonValue claims_with_ttl(const std::string& audience) {
    schema::Allocation allocation;
    allocation.set_id(random_id().raw());
    allocation.mutable_job()->set_id("batch/dispatch-1");
    allocation.mutable_job()->set_parent_id("batch");
    schema::Task& task = *allocation.mutable_job()->add_task_groups()->add_tasks();
    task.set_name("t");
    schema::WorkloadIdentity& identity = *task.add_identities();
    identity.set_name("short");
    identity.add_audience(audience);
    identity.set_ttl(Duration{hours{1}}.count());
    return workload_claims({"global", "", some_day}, allocation, "t", "short").value();
}

TEST(Identities, AreBelievedOnlyWithSignatureTimeAndAudience) {
    for (const std::string_view algorithm : {with_rsa, with_eddsa}) {
        const KeySet keys = keys_of(algorithm);
        schema::JsonValue claims = claims_with_ttl("nomadproject.io");
        EXPECT_EQ(*claims.find("nomad_job_id")->text(), "batch");
        const std::string token = sign_claims(keys, claims).value();
        EXPECT_EQ(verify_identity(keys, token, some_day).value().workload().task(), "t");

        EXPECT_FALSE(verify_identity(keys, token, some_day + hours{1}));
        EXPECT_FALSE(verify_identity(keys, token, some_day + hours{-1}));
        EXPECT_FALSE(verify_identity(keys_of(with_eddsa), token, some_day));
        EXPECT_FALSE(
            verify_identity(keys, sign_claims(keys, claims_with_ttl("db")).value(), some_day));
        EXPECT_FALSE(verify_identity(
            keys, sign_claims(keys, node_claims({"global", "", some_day}, {})).value(), some_day));

        claims.set("nomad_task", "another");
        const std::string tampered = token.substr(0, token.find('.') + 1) +
                                     jwt::to_base64url(schema::print_json(claims)) +
                                     token.substr(token.rfind('.'));
        EXPECT_FALSE(verify_identity(keys, tampered, some_day));
        EXPECT_FALSE(verify_identity(keys, token.substr(0, token.rfind('.') + 1), some_day));
    }
}

schema::RootKey key_in(const char* state, const char* id, int made_hour, int published_hour = 0) {
    schema::RootKey key;
    key.set_id(id);
    key.set_state(state);
    key.set_create_time((some_day + hours{made_hour}).value());
    if (published_hour != 0) key.set_publish_time((some_day + hours{published_hour}).value());
    return key;
}

std::vector<KeyChore> chores_at(int hour, const std::vector<schema::RootKey>& keys) {
    return due_key_chores(keys, {}, some_day + hours{hour});
}

std::vector<KeyChore> only(Kind kind, const char* id, WallTime published = {}) {
    return std::vector<KeyChore>(1, KeyChore{kind, id, published});
}

TEST(KeyChores, PublishTheNextKeyAtHalfLifeAndActivateItAtTheEnd) {
    const auto first = key_in("active", "a", 0);
    EXPECT_TRUE(chores_at(9999, {}).empty());
    EXPECT_TRUE(chores_at(359, {first}).empty());
    EXPECT_EQ(chores_at(360, {first}), only(Kind::prepublish, "", some_day + hours{720}));
    EXPECT_EQ(chores_at(2000, {first}), only(Kind::prepublish, "", some_day + hours{2000}));

    const std::vector waiting{first, key_in("prepublished", "c", 360, 800),
                              key_in("prepublished", "b", 360, 720)};
    EXPECT_TRUE(chores_at(719, waiting).empty());
    EXPECT_EQ(chores_at(900, waiting), only(Kind::activate, "b"));
    EXPECT_EQ(pause_of_key_chores(waiting, {}, some_day + hours{720} + std::chrono::minutes{-1}),
              std::chrono::minutes{1});
    EXPECT_TRUE(chores_at(1079, {key_in("active", "b", 360, 720)}).empty());
}

TEST(KeyChores, CollectOldInactiveKeysAndRekeyTheOthers) {
    const auto active = key_in("active", "b", 700);
    EXPECT_TRUE(chores_at(721, {active, key_in("inactive", "a", 0)}).empty());
    EXPECT_EQ(chores_at(722, {active, key_in("inactive", "a", 0)}), only(Kind::collect, "a"));
    EXPECT_EQ(chores_at(722, {active, key_in("rekeying", "a", 0)}), only(Kind::rekey, "a"));
}

}  // namespace
}  // namespace drover::agent::secrets
