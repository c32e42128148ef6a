// Unit tests for root keys, variable encryption, identity claims, and requests that wait for keys.
#include <gtest/gtest.h>

#include <future>

#include "agent/rpc/identity_calls.hpp"
#include "agent/server/keyring/identity_tokens.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "io/runtime/clock.hpp"
#include "tests/agent/support.hpp"

namespace drover::agent::secrets {
namespace {

using std::chrono::hours;

const WallTime some_day{1'800'000'000'000'000'000};

KeySet keys_of(std::string_view algorithm) {
    const auto stored = generate_root_key(algorithm, {}).value();
    KeySet keys;
    keys.active_id = stored.id();
    keys.unwrapped.emplace(stored.id(), unwrap_root_key(stored, {}));
    return keys;
}

TEST(VariableEncryption, DetectsTamperingAndAChangedPath) {
    const KeySet keys = keys_of(with_eddsa);
    schema::Variable variable;
    variable.set_namespace_("default");
    variable.set_path("a");
    variable.add_items()->set_value("marked");
    ASSERT_TRUE(seal_items(keys, variable));
    EXPECT_FALSE(variable.SerializeAsString().contains("marked"));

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
    return identity::workload_claims({"global", "", some_day}, allocation, "t", "short").value();
}

TEST(Identities, NeedAValidSignatureTimeAndAudience) {
    for (const std::string_view algorithm : {with_rsa, with_eddsa}) {
        const KeySet keys = keys_of(algorithm);
        schema::JsonValue claims = claims_with_ttl("nomadproject.io");
        EXPECT_EQ(*claims.find("nomad_job_id")->text(), "batch");
        const std::string token = sign_claims(keys, claims).value();
        EXPECT_EQ(verify_identity(keys, token, some_day).value().workload().task(), "t");

        EXPECT_FALSE(verify_identity(keys, token, some_day + hours{1}));
        EXPECT_TRUE(verify_identity(keys, token, some_day + hours{-1})) << "the clock was set back";
        EXPECT_FALSE(verify_identity(keys_of(with_eddsa), token, some_day));
        EXPECT_FALSE(
            verify_identity(keys, sign_claims(keys, claims_with_ttl("db")).value(), some_day));
        schema::Node node;
        node.set_id(random_id().raw());
        const std::string of_node =
            sign_claims(keys, identity::node_claims({"global", "", some_day}, node, hours{1}))
                .value();
        EXPECT_EQ(verify_identity(keys, of_node, some_day).value().node_id(), node.id());
        EXPECT_FALSE(verify_identity(keys, of_node, some_day).value().has_workload());
        EXPECT_FALSE(verify_identity(keys, of_node, some_day + hours{1}));

        claims.set("nomad_task", "another");
        const std::string tampered = token.substr(0, token.find('.') + 1) +
                                     jwt::to_base64url(schema::print_json(claims)) +
                                     token.substr(token.rfind('.'));
        EXPECT_FALSE(verify_identity(keys, tampered, some_day));
        EXPECT_FALSE(verify_identity(keys, token.substr(0, token.rfind('.') + 1), some_day));
    }
}

// A FrontEnd with a fake engine. The engine lists the root keys only after the test allows it, and
// never answers a member query.
class HeldRequests : public testing::Test {
protected:
    static constexpr RequestHandle waiting_ticket = 77;

    static Config closed() {
        Config config{};
        config.security.acl.enabled = true;
        config.security.identity.oidc_issuer = "https://id.example.com";
        return config;
    }
    ~HeldRequests() override {
        if (!is_listing) list_keys();
    }
    void list_keys() {
        is_listing = true;
        may_list.set_value();
    }
    RequestHandle answer(const schema::Request& request, const OnResponse& reply) {
        if (request.query().has_members()) return waiting_ticket;
        if (request.query().has_list_root_keys()) listing.wait();
        if (request.query().has_node()) seen = request.authentication();
        auto response = std::make_shared<schema::Response>();
        if (request.query().has_list_root_keys()) *response->mutable_root_keys()->add_keys() = own;
        reply(response);
        return 1;
    }
    [[nodiscard]] std::shared_ptr<schema::Request> signed_by(const KeySet& keys) const {
        schema::Node node;
        node.set_id(std::string(16, 'a'));
        auto request = std::make_shared<schema::Request>();
        request->mutable_authentication()->set_token(
            sign_claims(keys, identity::node_claims({"global", "", io::wall_now()}, node, hours{1}))
                .value());
        return request;
    }

    const Config config = closed();
    const schema::RootKey own = generate_root_key(with_eddsa, {}).value();
    const KeySet foreign = keys_of(with_eddsa);
    std::promise<void> may_list;
    const std::shared_future<void> listing = may_list.get_future();
    bool is_listing = false;
    schema::Authentication seen;
    std::atomic<RequestHandle> abandoned{0};
    std::atomic<int> answered{0}, refused{0};
    const OnResponse count = [this](const server::ResponsePtr& response) {
        ++(response->failure().code() == static_cast<std::uint32_t>(Errc::overloaded) ? refused
                                                                                      : answered);
    };
    FrontEnd front_end{config,
                       {[this](const server::RequestPtr& request, const OnResponse& reply,
                               io::Wake) { return answer(*request, reply); },
                        [this](RequestHandle asked) { abandoned = asked; }}};
};

TEST_F(HeldRequests, AreBoundedAndDoNotHoldUpTheCallsAboutIdentities) {
    constexpr int sent = 100;
    const auto large = signed_by(foreign);
    large->mutable_query()->set_variable(std::string(std::size_t{1} << 20U, 'x'));
    for (int i = 0; i < sent; ++i) front_end.ask(large, count);
    EXPECT_GT(refused, 0);
    EXPECT_EQ(answered, 0);

    auto call = std::make_shared<schema::Request>();
    call->mutable_host_call()->set_name(issuer_call);
    front_end.ask(call, count);
    EXPECT_TRUE(cluster::eventually([&] { return answered == 1; }));
    list_keys();
    EXPECT_TRUE(cluster::eventually([&] { return answered + refused == sent + 1; }));
    EXPECT_GT(answered, 1);
}

TEST_F(HeldRequests, AreAbandonedInTheEngineIfTheCallerLeft) {
    const auto request = signed_by(foreign);
    request->mutable_query()->mutable_members();
    front_end.abandon(front_end.ask(request, count));
    EXPECT_EQ(abandoned, 0U);
    list_keys();
    EXPECT_TRUE(cluster::eventually([&] { return abandoned == waiting_ticket; }));
}

TEST_F(HeldRequests, LoseTheUncheckedSecretBesideANodesIdentity) {
    KeySet keys;
    keys.active_id = own.id();
    keys.unwrapped.emplace(own.id(), unwrap_root_key(own, {}));
    const auto request = signed_by(keys);
    request->mutable_query()->set_node(std::string(16, 'b'));
    request->mutable_authentication()->set_node_id(std::string(16, 'b'));
    request->mutable_authentication()->set_node_secret("unchecked");
    list_keys();
    front_end.ask(request, count);
    ASSERT_TRUE(cluster::eventually([&] { return answered == 1; }));
    EXPECT_EQ(seen.vouched().node_id(), std::string(16, 'a'));
    EXPECT_EQ(seen.node_id() + seen.node_secret(), "");
}

}  // namespace
}  // namespace drover::agent::secrets
