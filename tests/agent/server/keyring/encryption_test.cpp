// Unit tests for the secrets of auth methods, and for the retry of a write that a lagging server
// encrypted with an outdated key.
#include <gtest/gtest.h>

#include <future>
#include <mutex>

#include "agent/server/keyring/method_secrets.hpp"
#include "agent/server/keyring/variable_encryption.hpp"
#include "engine/control/keys/key_policy.hpp"
#include "engine/state/features.hpp"
#include "engine/state/sealed_secrets.hpp"

namespace drover::agent::secrets {
namespace {

KeySet with_only(const schema::RootKey& stored) {
    KeySet keys;
    keys.active_id = stored.id();
    keys.unwrapped.emplace(stored.id(), unwrap_root_key(stored, {}));
    return keys;
}

schema::AclAuthMethod method_with_secrets() {
    schema::AclAuthMethod method;
    method.set_name("idp");
    schema::AclAuthMethodConfig& config = *method.mutable_config();
    config.set_oidc_client_secret("marked secret");
    config.mutable_oidc_client_assertion()->mutable_private_key()->set_pem_key("marked key");
    return method;
}

TEST(MethodSecrets, DecryptOnlyInTheirOwnMethodAndField) {
    const KeySet keys = with_only(generate_root_key(with_eddsa, {}).value());
    schema::AclAuthMethod method = method_with_secrets();
    ASSERT_TRUE(seal_secrets(keys, method));
    EXPECT_FALSE(method.SerializeAsString().contains("marked"));
    EXPECT_FALSE(control::has_plain_secrets(method));

    std::vector<schema::AclAuthMethod> wrong(2, method);
    wrong[0].set_name("other");
    *wrong[1].mutable_config()->mutable_sealed_client_secret() = method.config().sealed_pem_key();
    for (schema::AclAuthMethod& one : wrong) EXPECT_FALSE(open_secrets(keys, one));
    ASSERT_TRUE(open_secrets(keys, method));
    EXPECT_EQ(method.SerializeAsString(), method_with_secrets().SerializeAsString());
}

TEST(MethodSecrets, NeedFeatureLevelFourOnlyWhenEncrypted) {
    schema::Entry entry;
    entry.set_type(schema::Entry::kChangeAcl);
    schema::AclAuthMethod& method = *entry.mutable_change_acl()->mutable_put_auth_method();
    method = method_with_secrets();
    EXPECT_EQ(state::level_of_contents(entry), 3U);
    ASSERT_TRUE(seal_secrets(with_only(generate_root_key(with_eddsa, {}).value()), method));
    EXPECT_EQ(state::level_of_contents(entry), 4U);
    entry.mutable_change_root_key()->mutable_rewrap();
    EXPECT_EQ(state::level_of_contents(entry), 4U);
}

// A FrontEnd with a fake leader. It learns of a key rotation only when it refreshes its keyring.
class LaggingServer : public testing::Test {
protected:
    void rotate() {
        const std::lock_guard lock{mutex};
        active = generate_root_key(with_eddsa, {}).value();
        active.set_state("active");
        ++index;
    }
    server::ResponsePtr lead(const schema::Request& request) {
        auto response = std::make_shared<schema::Response>();
        if (request.has_change_variable() && rotates_before_each_write) rotate();
        const std::lock_guard lock{mutex};
        response->set_index(index);
        if (request.query().has_list_root_keys())
            *response->mutable_root_keys()->add_keys() = active;
        const schema::Variable& variable = request.change_variable().variable();
        if (variable.sealed().empty()) return response;
        if (variable.key_id() == active.id()) {
            committed = variable;
            return response;
        }
        ++refusals;
        response->mutable_failure()->set_code(static_cast<std::uint32_t>(Errc::overloaded));
        response->mutable_failure()->set_message("outdated" + std::string{state::seal_again_text});
        return response;
    }
    server::ResponsePtr put(const std::string& value) {
        auto request = std::make_shared<schema::Request>();
        schema::Variable& variable = *request->mutable_change_variable()->mutable_variable();
        variable.set_path("db");
        variable.add_items()->set_key("password");
        variable.mutable_items(0)->set_value(value);
        const auto answer = std::make_shared<std::promise<server::ResponsePtr>>();
        front_end.ask(request, [answer](server::ResponsePtr one) { answer->set_value(one); });
        return answer->get_future().get();
    }

    const Config config{};
    std::mutex mutex;
    schema::RootKey active;
    std::uint64_t index{};
    schema::Variable committed;
    int refusals{};
    bool rotates_before_each_write{};
    FrontEnd front_end{
        config,
        {[this](const server::RequestPtr& request, const OnResponse& reply, io::Wake) {
             reply(lead(*request));
             return RequestHandle{1};
         },
         [](RequestHandle) {}}};
};

TEST_F(LaggingServer, ReencryptsARejectedWriteWithTheActiveKey) {
    rotate();
    ASSERT_FALSE(put("first")->has_failure());
    rotate();
    EXPECT_EQ(put("second")->failure().message(), "");
    EXPECT_EQ(refusals, 1);
    ASSERT_TRUE(open_items(with_only(active), committed));
    EXPECT_EQ(committed.items(0).value(), "second");

    rotates_before_each_write = true;
    EXPECT_TRUE(put("third")->has_failure()) << "the attempts are limited";
}

}  // namespace
}  // namespace drover::agent::secrets
