// Tests /v1/acl as Nomad's clients use it: JSON shapes, statuses, error texts and indexes.
#include <fstream>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/uuid.hpp"
#include "tests/agent/api/acl/acl_agent.hpp"

namespace drover::agent {
namespace {

const std::string unknown_id = "11111111-2222-3333-4444-555555555555";
const std::string reader_token = R"({"Name":"ada","Type":"client","Policies":["reader"]})";

std::string member_names(const schema::JsonValue& json) {
    std::string names;
    if (json.object() == nullptr) return names;
    for (const auto& member : *json.object()) names += (names.empty() ? "" : " ") + member.first;
    return names;
}

std::string printed(const schema::JsonValue& json, std::string_view name) {
    return schema::print_json(cli::at(json, name));
}

TEST(AclBootstrap, gives_one_global_management_token_in_nomads_shape) {
    AclAgent agent;
    const AclAnswer token = agent.bootstrap();
    EXPECT_EQ(member_names(token.json),
              "ExpirationTTL AccessorID SecretID Name Type Policies Roles Global Hash CreateTime "
              "ExpirationTime CreateIndex ModifyIndex");
    EXPECT_TRUE(Uuid::from_text(token.text("SecretID")));
    EXPECT_TRUE(token.body.starts_with(R"({"ExpirationTTL":"",)"));
    EXPECT_TRUE(
        token.body.contains(R"("Name":"Bootstrap Token","Type":"management","Policies":null,)"
                            R"("Roles":null,"Global":true)"));
    EXPECT_EQ(printed(token.json, "ExpirationTime"), "null");
    EXPECT_EQ(printed(token.json, "CreateIndex"), token.index);
    EXPECT_EQ(agent.send("POST", "/v1/acl/bootstrap").line(),
              "400 ACL bootstrap already done (reset index: " + token.index + ")");
}

TEST(AclBootstrap, takes_a_chosen_secret_only_if_it_is_a_uuid) {
    AclAgent agent;
    EXPECT_EQ(agent.send("PUT", "/v1/acl/bootstrap", R"({"BootstrapSecret":"short"})").line(),
              "400 invalid acl token");
    EXPECT_EQ(agent.send("PUT", "/v1/acl/bootstrap", R"({"BootstrapSecret":7})").status, 400U);
    EXPECT_EQ(agent.send("PUT", "/v1/acl/bootstrap", "[]").status, 400U);
    const AclAnswer token =
        agent.must("PUT", "/v1/acl/bootstrap", R"({"BootstrapSecret":")" + unknown_id + "\"}");
    EXPECT_EQ(token.text("SecretID"), unknown_id);
    EXPECT_EQ(agent.send_as(unknown_id, "GET", "/v1/acl/tokens").status, 200U);
}

TEST(AclBootstrap, the_reset_file_allows_one_more_if_it_holds_the_reset_index) {
    AclAgent agent;
    const AclAnswer first = agent.bootstrap();
    std::filesystem::create_directories(agent.server_dir());
    const auto file = agent.server_dir() / "acl-bootstrap-reset";
    std::ofstream{file} << "99999\n";
    EXPECT_EQ(
        agent.send("PUT", "/v1/acl/bootstrap").line(),
        "400 Invalid bootstrap reset index (specified 99999, reset index: " + first.index + ")");
    std::ofstream{file} << first.index << "\r\n";
    const AclAnswer second = agent.bootstrap();
    EXPECT_NE(second.text("SecretID"), first.text("SecretID"));
    EXPECT_EQ(agent.send("PUT", "/v1/acl/bootstrap").status, 400U) << "the file is used up";
    EXPECT_EQ(agent.send_as(first.text("SecretID"), "GET", "/v1/acl/tokens").status, 200U)
        << "a reset revokes nothing";
}

TEST(AclRoutes, report_that_acls_are_disabled) {
    AclAgent agent{[](Config& config) { config.security.acl.enabled = false; }};
    for (const std::string path : {"policies", "policy/a", "policy/self", "tokens", "roles",
                                   "role/name/a", "role/a", "token/a"})
        EXPECT_EQ(agent.send("GET", "/v1/acl/" + path).line(), "400 ACL support disabled") << path;
    for (const std::string path : {"bootstrap", "token", "token/onetime", "role"})
        EXPECT_EQ(agent.send("PUT", "/v1/acl/" + path, "{}").line(), "400 ACL support disabled");
    EXPECT_EQ(agent.must("GET", "/v1/acl/token/self").text("AccessorID"), "acls-disabled");
    EXPECT_EQ(agent.must("GET", "/v1/acl/token/self").text("Type"), "management");
}

TEST(AclRoutes, empty_lists_have_index_one) {
    AclAgent agent;
    agent.bootstrap();
    for (const char* path : {"/v1/acl/policies", "/v1/acl/roles"}) {
        const AclAnswer list = agent.must("GET", path);
        EXPECT_EQ(list.body, "[]");
        EXPECT_EQ(list.index, "1") << path;
    }
}

TEST(AclRoutes, wrong_requests_get_nomads_statuses_and_texts) {
    AclAgent agent;
    agent.bootstrap();
    agent.put_policy("reader");
    agent.must("PUT", "/v1/acl/role", R"({"Name":"taken","Policies":[{"Name":"reader"}]})");
    struct Case {
        std::string method, path, body, beginning;
    };
    const std::string management = R"({"Type":"management",)";
    const std::vector<Case> cases{
        {"GET", "bootstrap", "", "405 Invalid method"},
        {"PUT", "policies", "{}", "405 Invalid method"},
        {"GET", "token", "", "405 Invalid method"},
        {"GET", "token/onetime", "", "405 Invalid method"},
        {"DELETE", "token/self", "", "405 Invalid method"},
        {"GET", "nothing", "", "404 resource not found"},
        {"GET", "policy/", "", "400 Missing Policy Name"},
        {"GET", "policy/none", "", "404 ACL policy not found"},
        {"PUT", "policy/a", "", "400 Request body is empty"},
        {"PUT", "policy/a", R"({"Name":"b"})", "400 ACL policy name does not match request path"},
        {"PUT", "policy/a_b", R"({"Name":"a_b"})", "400 policy 0 invalid: invalid policy name"},
        {"PUT", "policy/a", R"({"Name":"a","Rules":"{"})",
         "400 policy 0 invalid: failed to parse rules"},
        {"PUT", "policy/a", R"({"Name":"a","JobACL":{"JobID":"web"}})", "400 policy 0 invalid"},
        {"PUT", "token/", reader_token, "400 Missing Token Accessor"},
        {"GET", "token/none", "", "404 ACL token not found"},
        {"GET", "token/" + unknown_id, "", "404 ACL token not found"},
        {"DELETE", "token/none", "", "400 Cannot delete nonexistent tokens: none"},
        {"DELETE", "token/" + unknown_id, "", "400 Cannot delete nonexistent tokens: 1111"},
        {"PUT", "token/" + unknown_id, reader_token, "400 ACL token accessor does not match"},
        {"PUT", "token", management + R"("AccessorID":")" + unknown_id + "\"}",
         "400 cannot find token"},
        {"PUT", "token", management + R"("SecretID":"mine"})", "400 token 0 invalid: the servers"},
        {"PUT", "token", R"({"Type":"client"})", "400 token 0 invalid: client token missing"},
        {"PUT", "token", management + R"("Policies":["a"]})", "400 token 0 invalid: management"},
        {"PUT", "token", R"({"Type":"client","Roles":[{"Name":"x"}]})", "400 cannot find role x"},
        {"PUT", "token", R"({"Type":"client","Policies":[")" + std::string(129, 'a') + "\"]}",
         "400 token 0 invalid: invalid policy name"},
        {"PUT", "token", management + R"("ExpirationTTL":"soon"})", "400 the token cannot be read"},
        {"PUT", "token", management + R"("ExpirationTTL":"1s"})", "400 token 0 invalid"},
        {"PUT", "token", management + R"("ExpirationTTL":"25h"})", "400 token 0 invalid"},
        {"PUT", "token", management + R"("ExpirationTime":"2001-01-01T00:00:00Z"})",
         "400 token 0 invalid: expiration time cannot be before create time"},
        {"PUT", "auth-method/", "{}", "400 missing ACL auth-method name"},
        {"PUT", "binding-rule/", "{}", "400 missing ACL binding rule ID"},
        {"PUT", "binding-rule/none", "{}", "400 ACL binding rule ID does not match"},
        {"GET", "role/", "", "400 missing ACL role ID"},
        {"GET", "role/name/", "", "400 missing ACL role name"},
        {"GET", "role/nickname/a", "", "400 invalid URI"},
        {"GET", "role/none", "", "404 ACL role not found"},
        {"GET", "role/name/none", "", "404 ACL role not found"},
        {"PUT", "role", R"({"Name":"a"})", "400 role 0 invalid: at least one policy"},
        {"PUT", "role", R"({"Name":"a","Policies":[{"Name":"x"}]})", "400 cannot find policy x"},
        {"PUT", "role", R"({"Name":"taken","Policies":[{"Name":"reader"}]})",
         "400 role with name taken already exists"},
        {"PUT", "role/" + unknown_id, R"({"Name":"a"})", "400 ACL role ID does not match"},
    };
    for (const Case& one : cases) {
        const std::string line = agent.send(one.method, "/v1/acl/" + one.path, one.body).line();
        EXPECT_TRUE(line.starts_with(one.beginning))
            << one.method << " " << one.path << " " << one.body << "\n"
            << line;
    }
    EXPECT_EQ(cli::elements(agent.must("GET", "/v1/acl/tokens").json).size(), 1U);
}

TEST(AclPolicies, a_policy_is_written_read_listed_and_deleted) {
    AclAgent agent;
    agent.bootstrap();
    const AclAnswer written = agent.must(
        "POST", "/v1/acl/policy/web",
        R"({"Name":"web","Description":"d","JobACL":{"Namespace":"default","JobID":"web"},)"
        R"("Rules":"node { policy = \"read\" }\nnode_pool \"a*\" { policy = \"read\" }"})");
    EXPECT_EQ(written.body, "");
    const AclAnswer policy = agent.must("GET", "/v1/acl/policy/web");
    EXPECT_EQ(policy.index, written.index);
    EXPECT_EQ(member_names(policy.json),
              "Name Description Rules RulesJSON JobACL Hash CreateIndex ModifyIndex");
    EXPECT_EQ(printed(policy.json, "JobACL"),
              R"({"Namespace":"default","JobID":"web","Group":"","Task":""})");
    EXPECT_EQ(printed(policy.json, "RulesJSON"),
              R"({"Namespaces":null,"NodePools":[{"Name":"a*","Policy":"read","Capabilities":)"
              R"(["read"]}],"HostVolumes":null,"Agent":null,"Node":{"Policy":"read"},)"
              R"("Operator":null,"Quota":null,"Plugin":null})");

    agent.put_policy("other");
    const AclAnswer list = agent.must("GET", "/v1/acl/policies?prefix=w");
    ASSERT_EQ(cli::elements(list.json).size(), 1U);
    const schema::JsonValue& stub = cli::elements(list.json)[0];
    EXPECT_EQ(member_names(stub), "Name Description JobACL Hash CreateIndex ModifyIndex");
    EXPECT_EQ(cli::text(stub, "Hash"), policy.text("Hash"));

    agent.put_policy("web");
    const AclAnswer replaced = agent.must("GET", "/v1/acl/policy/web");
    EXPECT_NE(replaced.text("Hash"), policy.text("Hash"));
    EXPECT_EQ(printed(replaced.json, "CreateIndex"), written.index);
    EXPECT_EQ(printed(replaced.json, "JobACL"), "null");
    EXPECT_NE(agent.must("DELETE", "/v1/acl/policy/web").index, "0");
    EXPECT_EQ(agent.send("GET", "/v1/acl/policy/web").status, 404U);
}

TEST(AclTokens, a_token_reads_the_same_as_it_was_made_and_lists_hide_its_secret) {
    AclAgent agent;
    agent.bootstrap();
    const AclAnswer made = agent.must(
        "PUT", "/v1/acl/token", R"({"Type":"client","Policies":["later"],"ExpirationTTL":"1h"})");
    EXPECT_EQ(made.text("ExpirationTTL"), "1h0m0s");
    EXPECT_NE(made.text("ExpirationTime"), "");
    EXPECT_EQ(agent.must("GET", "/v1/acl/token/" + made.text("AccessorID")).body, made.body);
    EXPECT_EQ(agent.send_as(made.text("SecretID"), "GET", "/v1/acl/token/self").body, made.body);
    EXPECT_EQ(agent.must("PUT", "/v1/acl/token", R"({"type":"management","expirationttl":6e10})")
                  .text("ExpirationTTL"),
              "1m0s");

    const AclAnswer list = agent.must("GET", "/v1/acl/tokens");
    ASSERT_EQ(cli::elements(list.json).size(), 3U);
    EXPECT_EQ(member_names(cli::elements(list.json)[0]),
              "AccessorID Name Type Policies Roles Global Hash CreateTime ExpirationTime "
              "CreateIndex ModifyIndex");
    EXPECT_FALSE(list.body.contains(made.text("SecretID")));
    EXPECT_EQ(cli::elements(agent.must("GET", "/v1/acl/tokens?global=true").json).size(), 1U);
    EXPECT_EQ(cli::elements(agent.must("GET", "/v1/acl/tokens?per_page=2").json).size(), 2U);
    const std::string guess = percent_encoded("SecretID == \"" + made.text("SecretID") + "\"");
    EXPECT_FALSE(
        agent.send("GET", "/v1/acl/tokens?filter=" + guess).body.contains("AccessorID\":"));
}

TEST(AclTokens, an_update_cannot_change_immutable_fields) {
    AclAgent agent;
    agent.bootstrap();
    const AclAnswer made = agent.must("PUT", "/v1/acl/token", reader_token);
    const std::string path = "/v1/acl/token/" + made.text("AccessorID");
    const auto update = [&](std::string_view name, schema::JsonValue value) {
        schema::JsonValue token = made.json;
        token.set(name, std::move(value));
        return agent.send("PUT", path, schema::print_json(token));
    };
    const AclAnswer renamed = update("Name", "grace");
    EXPECT_EQ(renamed.text("Name"), "grace");
    EXPECT_EQ(renamed.text("SecretID"), made.text("SecretID"));
    EXPECT_EQ(renamed.text("CreateTime"), made.text("CreateTime"));
    EXPECT_EQ(printed(renamed.json, "CreateIndex"), made.index);
    EXPECT_EQ(update("ExpirationTTL", "10m0s").status, 400U);
    EXPECT_EQ(update("Global", true).status, 400U);
    EXPECT_EQ(update("SecretID", unknown_id).status, 400U);
    agent.must("DELETE", path);
    EXPECT_EQ(update("Name", "again").status, 400U) << "an update revives no token";
    EXPECT_EQ(agent.send_as(made.text("SecretID"), "GET", "/v1/acl/token/self").status, 403U);
}

TEST(AclTokens, a_token_is_refused_once_it_has_expired) {
    AclAgent agent{[](Config& config) {
        config.security.acl.token_lifetime.shortest = std::chrono::milliseconds{1};
    }};
    agent.bootstrap();
    const AclAnswer made =
        agent.must("PUT", "/v1/acl/token", R"({"Type":"management","ExpirationTTL":"200ms"})");
    const auto ask = [&] { return agent.send_as(made.text("SecretID"), "GET", "/v1/jobs"); };
    ASSERT_TRUE(cluster::eventually([&] { return ask().status != 200; }));
    EXPECT_EQ(ask().line(), "403 Permission denied (ACL token expired)");
    EXPECT_EQ(agent.send("GET", "/v1/acl/token/" + made.text("AccessorID")).status, 200U);
}

TEST(AclTokens, a_client_token_sees_only_what_is_its_own_and_changes_nothing) {
    AclAgent agent;
    const std::string first = "token/" + agent.bootstrap().text("AccessorID");
    agent.put_policy("reader");
    agent.put_policy("other");
    agent.put_policy("anonymous");
    agent.must("PUT", "/v1/acl/role", R"({"Name":"other","Policies":[{"Name":"other"}]})");
    const AclAnswer token = agent.must("PUT", "/v1/acl/token", reader_token);
    const std::string own = "token/" + token.text("AccessorID");
    const auto ask = [&](const char* method, const std::string& path, const std::string& body) {
        return agent.send_as(token.text("SecretID"), method, "/v1/acl/" + path, body);
    };
    for (const char* path : {"policies", "policy/self"}) {
        const AclAnswer list = ask("GET", path, "");
        ASSERT_EQ(cli::elements(list.json).size(), 1U) << list.body;
        EXPECT_EQ(cli::text(cli::elements(list.json)[0], "Name"), "reader");
    }
    EXPECT_EQ(ask("GET", "roles", "").body, "[]");
    EXPECT_EQ(ask("GET", own, "").status, 200U);
    for (const std::string& path : std::vector<std::string>{
             first, "tokens", "token/none", "policy/other", "policy/none", "role/name/other"})
        EXPECT_EQ(ask("GET", path, "").status, 403U) << path;
    for (const std::string& path :
         std::vector<std::string>{first, own, "token/none", "policy/reader", "role/none"})
        EXPECT_EQ(ask("DELETE", path, "").status, 403U) << path;
    EXPECT_EQ(ask("PUT", own, token.body).status, 403U);
    EXPECT_EQ(ask("PUT", "token", reader_token).status, 403U);
    EXPECT_EQ(agent.send_as("", "GET", "/v1/acl/token/self").line(), "403 Permission denied");
}

TEST(AclTokens, a_one_time_token_is_exchanged_once_while_its_token_exists) {
    AclAgent agent;
    agent.bootstrap();
    const AclAnswer token = agent.must("PUT", "/v1/acl/token", reader_token);
    const auto make = [&] {
        const AclAnswer made =
            agent.send_as(token.text("SecretID"), "PUT", "/v1/acl/token/onetime");
        const schema::JsonValue& one_time = cli::at(made.json, "OneTimeToken");
        EXPECT_EQ(member_names(one_time),
                  "OneTimeSecretID AccessorID ExpiresAt CreateIndex ModifyIndex");
        EXPECT_EQ(printed(made.json, "Index"), made.index);
        return R"({"OneTimeSecretID":")" + cli::text(one_time, "OneTimeSecretID") + "\"}";
    };
    const auto redeem = [&](const std::string& body) {
        return agent.send_as("", "POST", "/v1/acl/token/onetime/exchange", body);
    };
    const std::string replaced = make();
    const std::string latest = make();
    EXPECT_EQ(redeem(replaced).status, 403U);
    EXPECT_EQ(printed(redeem(latest).json, "Token"), token.body);
    EXPECT_EQ(redeem(latest).line(), "403 Permission denied");
    EXPECT_EQ(redeem("{}").status, 403U);
    const std::string orphan = make();
    agent.must("DELETE", "/v1/acl/token/" + token.text("AccessorID"));
    EXPECT_EQ(redeem(orphan).status, 403U);
    EXPECT_EQ(agent.send_as("", "PUT", "/v1/acl/token/onetime").status, 403U);
}

TEST(AclRoles, a_token_follows_the_rename_and_deletion_of_its_role) {
    AclAgent agent;
    agent.bootstrap();
    agent.put_policy("reader");
    const AclAnswer role =
        agent.must("PUT", "/v1/acl/role", R"({"Name":"staff","Policies":[{"Name":"reader"}]})");
    EXPECT_EQ(member_names(role.json), "ID Name Description Policies Hash CreateIndex ModifyIndex");
    const std::string path = "/v1/acl/role/" + role.text("ID");
    EXPECT_EQ(agent.must("GET", path).body, role.body);
    EXPECT_EQ(agent.must("GET", "/v1/acl/role/name/staff").body, role.body);
    EXPECT_EQ(agent.must("GET", "/v1/acl/roles").body, "[" + role.body + "]");

    const AclAnswer token = agent.must("PUT", "/v1/acl/token",
                                       R"({"Type":"client","Roles":[{"ID":"","Name":"staff"}]})");
    EXPECT_EQ(printed(token.json, "Roles"),
              R"([{"ID":")" + role.text("ID") + R"(","Name":"staff"}])");
    EXPECT_EQ(printed(token.json, "Policies"), "[]");
    const auto list_jobs = [&] { return agent.send_as(token.text("SecretID"), "GET", "/v1/jobs"); };
    EXPECT_EQ(list_jobs().status, 200U);

    // The agent caches this list, and must not serve the cached copy after the role has changed.
    EXPECT_TRUE(agent.must("GET", "/v1/acl/tokens").body.contains("staff"));
    schema::JsonValue renamed = role.json;
    renamed.set("Name", "crew");
    EXPECT_EQ(agent.must("PUT", path, schema::print_json(renamed)).text("ID"), role.text("ID"));
    EXPECT_TRUE(agent.must("GET", "/v1/acl/tokens").body.contains("crew"));
    EXPECT_EQ(list_jobs().status, 200U);

    agent.must("DELETE", path);
    EXPECT_EQ(list_jobs().status, 403U);
    EXPECT_EQ(agent.must("GET", "/v1/acl/roles").body, "[]");
}

}  // namespace
}  // namespace drover::agent
