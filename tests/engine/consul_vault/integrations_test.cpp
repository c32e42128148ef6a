// Drives the engine for Consul and Vault step by step, for the cases that no scenario reaches.
#include "engine/consul_vault/integrations.hpp"

#include <gtest/gtest.h>

#include "engine/client/service_instance.hpp"

namespace drover::consul_vault {
namespace {

using std::chrono::seconds;

Json json_from(const std::string& text) { return schema::parse_json(text).value(); }

class Node {
public:
    explicit Node(SavedRecords records = {}) {
        engine.start(now_, wall_, std::move(records), effects);
        step(AllocationsRestored{});
    }

    void step(const Input& input) { engine.step(now_, wall_, input, effects); }
    void wait(Duration time) {
        now_ += time;
        wall_ = wall_ + time;
        step(TimePassed{});
    }

    // Removes the effects of this type that `matches` accepts, and returns them.
    template <class Type, class Matches>
    std::vector<Type> take(Matches matches) {
        std::vector<Type> found;
        std::erase_if(effects, [&](const Effect& effect) {
            const auto* const one = std::get_if<Type>(&effect);
            if (one == nullptr || !matches(*one)) return false;
            found.push_back(*one);
            return true;
        });
        return found;
    }
    template <class Type>
    std::vector<Type> take() {
        return take<Type>([](const Type&) { return true; });
    }
    std::vector<Send> requests(const std::string& prefix) {
        return take<Send>([&](const Send& one) { return one.call.target.starts_with(prefix); });
    }
    // Answers the oldest request to this path, and returns it.
    Call answer(const std::string& prefix, const std::string& body = "{}", int status = 200) {
        const Send request = requests(prefix).at(0);
        step(Answered{request.id, {status, json_from(body), 0, status == 200 ? "" : "it failed"}});
        return request.call;
    }
    void sign(Result<std::string> jwt = "jwt") {
        step(IdentitySigned{take<SignIdentity>().at(0).id, std::move(jwt)});
    }
    void grant_token(const std::string& secret) {
        sign();
        answer("/v1/auth/jwt/login", R"({"auth":{"client_token":")" + secret +
                                         R"(","lease_duration":100,"renewable":true}})");
    }
    void start_task() {
        step(LogIn{1, task, {.vault = block}});
        grant_token("first");
        step(ProcessStarted{key, block});
        step(ProcessFollowed{key});
    }

    const client::TaskKey key{Uuid{}, "web", 1};
    const TaskName task = name_of_task(key);
    const schema::Vault block = [] {
        schema::Vault named;
        named.set_cluster("default");
        return named;
    }();
    Integrations engine{
        Settings{{{"default", {.token = "agent"}}}, {{"default", {.auth_path = "jwt"}}}}};
    Effects effects;

private:
    Instant now_{seconds{1000}};
    WallTime wall_{};
};

TEST(Integrations, TheAgentsTokenNeverStandsInForAnIdentityThatTheJobDeclares) {
    for (const bool is_declared : {false, true}) {
        Node node;
        node.step(LogIn{1, node.task, {ConsulUse{"default", "", is_declared}}});
        node.sign(fail(Errc::unsupported, "not yet"));
        EXPECT_EQ(node.take<LoginEnded>().size(), is_declared ? 0U : 1U);
        EXPECT_EQ(node.take<LoginDelayed>().size(), is_declared ? 1U : 0U);
    }
}

TEST(Integrations, TheTokenOfASupersededLoginIsRevokedAndNeverReplacesTheTasks) {
    Node node;
    const TokenNeeds needs{ConsulUse{"default", ""}};
    node.step(LogIn{1, node.task, needs});
    node.sign();
    const EffectId slow = node.requests("/v1/acl/login").at(0).id;
    node.step(CancelLogin{1});
    node.step(LogIn{2, node.task, needs});
    node.sign();
    node.answer("/v1/acl/login", R"({"SecretID":"second"})");
    node.step(Answered{slow, {200, json_from(R"({"SecretID":"first"})")}});
    EXPECT_EQ(node.engine.token_of(node.task, Product::consul).value().secret, "second");
    EXPECT_EQ(node.answer("/v1/acl/logout").token, "first");
}

TEST(Integrations, AReplacedTokenIsRevokedWithItsTaskAlsoAfterAnAgentRestart) {
    Node node;
    node.start_task();
    node.wait(seconds{50});
    node.answer("/v1/auth/token/renew-self", "{}", 403);
    node.grant_token("second");
    EXPECT_TRUE(node.requests("/v1/auth/token/revoke-self").empty());

    Node restarted{{{RecordKind::task, {node.take<SaveRecord>().back().record}}}};
    restarted.step(TaskEnded{restarted.take<WatchTaskEnd>().at(0).id});
    const auto revoked = restarted.requests("/v1/auth/token/revoke-self");
    ASSERT_EQ(revoked.size(), 2U);
    EXPECT_EQ(revoked[0].call.token, "first");
    EXPECT_EQ(revoked[1].call.token, "second");
}

TEST(Integrations, ARecoveredTaskWithoutARecordLogsInOnlyIfItUsesVault) {
    Node node;
    node.step(ProcessStarted{node.key, vault_block_of({})});
    node.step(ProcessFollowed{node.key});
    EXPECT_TRUE(node.take<SignIdentity>().empty());

    node.step(ProcessStarted{node.key, node.block});
    node.step(ProcessFollowed{node.key});
    node.sign(fail(Errc::timed_out, "no server answers"));
    node.wait(seconds{15});
    node.grant_token("new");
    EXPECT_EQ(node.take<WriteToken>().at(0).token.secret, "new");
}

TEST(Integrations, FetchesOfOneSecretShareOneCredential) {
    Node node;
    node.start_task();
    node.step(FetchSecret{2, node.task, {.path = "db/creds/a"}, true});
    node.step(FetchSecret{3, node.task, {.path = "db/creds/a"}, true});
    node.answer("/v1/sys/internal/ui/mounts/");
    node.answer("/v1/db/creds/a", R"({"lease_id":"one","lease_duration":60})");
    const auto fetched = node.take<SecretFetched>();
    ASSERT_EQ(fetched.size(), 2U);
    EXPECT_EQ(text_in(fetched[1].secret->answer, "lease_id"), "one");
}

TEST(Integrations, AFailedSaveIsRetriedUntilTheRecordIsRemoved) {
    Node node;
    node.start_task();
    for (int failures = 0; failures < 2; ++failures) {
        const SaveRecord save = node.take<SaveRecord>().at(0);
        EXPECT_EQ(text_in(member(save.record, "Vault"), "Secret"), "first");
        node.step(RecordSaved{save.id, fail(Errc::internal, "no space left on device")});
        if (failures == 0) node.wait(seconds{5});
    }
    node.step(Leave{});
    node.wait(seconds{5});
    for (const SaveRecord& save : node.take<SaveRecord>()) EXPECT_NE(save.kind, RecordKind::task);
}

TEST(Integrations, ACopyIsIndependentOfTheOriginal) {
    Node original;
    original.step(LogIn{1, original.task, {.vault = original.block}});
    Node copy = original;
    copy.grant_token("copied");
    EXPECT_FALSE(original.engine.token_of(original.task, Product::vault));
    original.grant_token("original");
    EXPECT_EQ(copy.engine.token_of(copy.task, Product::vault).value().secret, "copied");
}

TEST(Integrations, AScriptResultWaitsForTheRegistrationAndLeavingRemovesTheService) {
    Node node;
    auto check = std::make_shared<client::CheckTarget>();
    check->id = "c";
    check->instance_id = "s";
    check->consul_cluster = "default";
    auto service = std::make_shared<client::ServiceInstance>();
    service->id = "s";
    service->service.set_cluster("default");
    node.step(client::AnnounceServices{Uuid{}, {service}});
    node.step(ScriptCheckEnded{check, {client::ProbeResult::Outcome::passing}});
    node.sign(fail(Errc::not_found, "no identity"));
    node.answer("/v1/agent/services");
    node.answer("/v1/agent/checks");
    EXPECT_TRUE(node.requests("/v1/agent/check/update/").empty());
    EXPECT_EQ(node.answer("/v1/agent/service/register").token, "agent");
    EXPECT_EQ(text_in(node.answer("/v1/agent/check/update/_nomad-check-c").body, "Status"),
              "passing");

    node.step(Leave{});
    node.answer("/v1/agent/services");
    node.answer("/v1/agent/checks");
    EXPECT_FALSE(node.engine.has_left());
    node.answer("/v1/agent/service/deregister/s");
    EXPECT_TRUE(node.engine.has_left());
}

TEST(Integrations, AServiceIsDeregisteredAgainIfItsRegistrationMayHaveArrivedLate) {
    Node node;
    auto service = std::make_shared<client::ServiceInstance>();
    service->id = "s";
    service->service.set_cluster("default");
    node.step(client::AnnounceServices{Uuid{}, {service}});
    node.sign(fail(Errc::not_found, "no identity"));
    const auto pass = [](Node& one, const std::string& write, int status) {
        one.answer("/v1/agent/services");
        one.answer("/v1/agent/checks");
        one.answer("/v1/agent/service/" + write, "{}", status);
    };
    pass(node, "register", 0);
    Node restarted{{{RecordKind::service, {node.take<SaveRecord>().back().record}}}};
    node.step(client::AnnounceServices{Uuid{}, {}});

    for (Node* const one : {&node, &restarted}) {
        pass(*one, "deregister/s", 404);
        EXPECT_TRUE(one->take<RemoveRecord>().empty());
        one->wait(seconds{15});
        pass(*one, "deregister/s", 200);
        EXPECT_EQ(one->take<RemoveRecord>().size(), 1U);
    }
}

}  // namespace
}  // namespace drover::consul_vault
