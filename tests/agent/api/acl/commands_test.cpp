// Tests the `drover acl` commands against an in-process server.
#include <fstream>
#include <iostream>
#include <sstream>

#include "tests/agent/api/acl/acl_agent.hpp"
#include "tests/agent/cli/typed_command.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

using cli::Outcome;

Outcome type_command(const AclAgent& agent, std::vector<std::string> words) {
    words.push_back("-address=" + agent.address());
    if (!words[words.size() - 2].starts_with("-token="))
        words.push_back("-token=" + agent.management());
    return cli::type(words);
}

Outcome type_acl(const AclAgent& agent, std::vector<std::string> words) {
    words.insert(words.begin(), "acl");
    return type_command(agent, std::move(words));
}

testing::AssertionResult holds(const std::string& text, const std::string& part) {
    if (text.contains(part)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << "\"" << part << "\" is not in:\n" << text;
}

// Returns the value from an output line of the form "Name  = value".
std::string value_in(const std::string& text, const std::string& name) {
    const std::size_t start = text.find("= ", text.find(name)) + 2;
    return text.substr(start, text.find('\n', start) - start);
}

class AclCommands : public testing::Test {
protected:
    std::string file(const std::string& bytes) {
        const auto path = directory_.path() / std::to_string(++file_count_);
        std::ofstream{path, std::ios::binary} << bytes;
        return path.string();
    }

    const std::string chosen_secret = "2b778dd9-0000-4000-8000-9a5fa948757a";

private:
    io::TemporaryDirectory directory_;
    int file_count_{};
};

TEST_F(AclCommands, bootstrap_takes_its_secret_from_a_file_and_never_repeats_a_wrong_one) {
    AclAgent agent;
    for (const char* wrong : {"", "hunter2\n"}) {
        const Outcome refused = type_acl(agent, {"bootstrap", file(wrong)});
        EXPECT_EQ(refused.code, 1);
        EXPECT_TRUE(holds(refused.error, "must hold one UUID"));
        EXPECT_FALSE(holds(refused.error, "hunter2"));
    }
    const Outcome made =
        type_acl(agent, {"bootstrap", file("\xEF\xBB\xBF" + chosen_secret + "\r\n")});
    EXPECT_EQ(made.code, 0) << made.error;
    EXPECT_TRUE(holds(made.out, "\nSecret ID    = " + chosen_secret +
                                    "\nName         = Bootstrap Token\nType         = management\n"
                                    "Global       = true\n"));
    EXPECT_TRUE(holds(made.out, " +0000 UTC\nExpiry Time  = <none>\n"));
    EXPECT_TRUE(made.out.ends_with("Policies     = n/a\nRoles        = n/a\n")) << made.out;
    const Outcome again = type_acl(agent, {"bootstrap"});
    EXPECT_EQ(again.code, 1);
    EXPECT_TRUE(holds(again.error, "ACL bootstrap already done (reset index: "));
    EXPECT_TRUE(holds(again.error, "server/acl-bootstrap-reset"));
}

TEST_F(AclCommands, bootstrap_reads_standard_input_and_a_wrong_template_loses_no_secret) {
    AclAgent agent;
    std::istringstream input{chosen_secret + "\n"};
    auto* const before = std::cin.rdbuf(input.rdbuf());
    const Outcome made = type_acl(agent, {"bootstrap", "-t={{ .SecretID", "-"});
    std::cin.rdbuf(before);
    EXPECT_EQ(made.code, 1);
    EXPECT_EQ(value_in(made.out, "Secret ID"), chosen_secret) << made.error;
}

TEST_F(AclCommands, bootstrap_names_the_step_that_must_come_first) {
    {
        AclAgent agent{[](Config& config) { config.server.supported_feature_level = 2; }};
        const Outcome refused = type_acl(agent, {"bootstrap"});
        EXPECT_EQ(refused.code, 1);
        EXPECT_TRUE(holds(refused.error, "operator upgrade finalize"));
    }
    AclAgent open{[](Config& config) { config.security.acl.enabled = false; }};
    EXPECT_TRUE(holds(type_acl(open, {"bootstrap"}).error, "acl { enabled = true }"));
    EXPECT_TRUE(holds(type_acl(open, {"token", "self"}).error, "acl { enabled = true }"));
}

TEST_F(AclCommands, a_policy_file_may_have_crlf_a_bom_or_utf16) {
    AclAgent agent;
    agent.bootstrap();
    const std::string plain = "node {\n  policy = \"read\"\n}\n";
    const std::string windows = "node {\r\n  policy = \"read\"\r\n}\r\n";
    std::string wide = "\xFF\xFE";
    for (const char c : windows) wide.append(1, c).append(1, '\0');
    for (const std::string& bytes : {plain, windows, "\xEF\xBB\xBF" + windows, wide}) {
        const Outcome applied = type_acl(agent, {"policy", "apply", "nodes", file(bytes)});
        EXPECT_EQ(applied.out, "Successfully wrote \"nodes\" ACL policy!\n") << applied.error;
        EXPECT_EQ(agent.must("GET", "/v1/acl/policy/nodes").text("Rules"), plain);
    }
}

TEST_F(AclCommands, all_policy_errors_are_reported_with_line_numbers) {
    AclAgent agent;
    agent.bootstrap();
    const Outcome refused = type_acl(agent, {"policy", "apply", "bad",
                                             file("namespace \"default\" {\n"
                                                  "  capabilities = [\"read-jobs\"]\n"
                                                  "}\n"
                                                  "nod { policy = \"read\" }\n"
                                                  "agent { policy = \"all\" }\n")});
    EXPECT_EQ(refused.code, 1);
    for (const char* part : {"policy:2", "did you mean \"read-job\"", "policy:4",
                             "did you mean \"node\"", "policy:5", "\"all\" is not known"})
        EXPECT_TRUE(holds(refused.error, part));
    EXPECT_EQ(type_acl(agent, {"policy", "list"}).out, "No policies found\n");
}

TEST_F(AclCommands, a_policy_is_attached_to_a_workload_by_flags_alone) {
    AclAgent agent;
    agent.bootstrap();
    const std::string rules = file("node { policy = \"read\" }");
    const auto info = [&] { return type_acl(agent, {"policy", "info", "web"}).out; };
    ASSERT_EQ(::setenv("NOMAD_NAMESPACE", "default", 1), 0);
    EXPECT_EQ(type_acl(agent, {"policy", "apply", "-description=for web", "web", rules}).code, 0);
    EXPECT_EQ(type_acl(agent, {"policy", "apply", "-job=web", "web", rules}).error,
              "-namespace is required if -job is set\n");
    ::unsetenv("NOMAD_NAMESPACE");
    EXPECT_FALSE(holds(info(), "Associated Workload"));
    EXPECT_TRUE(info().ends_with("\nRules\n\nnode { policy = \"read\" }\n")) << info();
    EXPECT_EQ(type_acl(agent, {"policy", "list"}).out, "Name  Description\nweb   for web\n");

    EXPECT_TRUE(
        holds(type_acl(agent, {"policy", "apply", "-namespace=default", "web", rules}).error,
              "every task in namespace \"default\""));
    type_acl(agent, {"policy", "apply", "-namespace=default", "-job=web", "web", rules});
    EXPECT_TRUE(holds(info(), "Associated Workload\nNamespace = default\nJobID     = web\n"));
    const std::string as_web =
        "-token=" + value_in(type_acl(agent, {"token", "create", "-policy=web"}).out, "Secret ID");
    EXPECT_TRUE(
        holds(type_acl(agent, {"policy", "self", as_web}).out, "web   web     <not specified>"));
    EXPECT_TRUE(holds(type_acl(agent, {"policy", "self"}).out, "This is a management token."));

    EXPECT_TRUE(holds(type_acl(agent, {"policy", "delete", "wbe"}).error, "nothing was deleted"));
    EXPECT_EQ(type_acl(agent, {"policy", "delete", "web"}).out,
              "Successfully deleted web policy!\n");
    EXPECT_EQ(type_acl(agent, {"policy", "info", "web"}).code, 1);
}

TEST_F(AclCommands, a_token_is_created_used_changed_and_revoked) {
    AclAgent agent;
    agent.bootstrap();
    agent.put_policy("reader");
    EXPECT_TRUE(holds(type_acl(agent, {"token", "create", "-policy=reader", "-ttl=1 day"}).error,
                      "-ttl=\"1 day\" is not a duration"));
    const Outcome made = type_acl(
        agent, {"token", "create", "-name=ada", "-policy=reader", "-policy=raeder", "-ttl=1h"});
    ASSERT_EQ(made.code, 0) << made.error;
    EXPECT_TRUE(holds(made.error, "there is no policy \"raeder\""));
    EXPECT_TRUE(made.out.ends_with("Policies     = [reader raeder]\n\nRoles\n<none>\n"));
    const std::string accessor = value_in(made.out, "Accessor ID");
    const std::string as_ada = "-token=" + value_in(made.out, "Secret ID");
    EXPECT_EQ(type_acl(agent, {"token", "info", accessor}).out, made.out);
    EXPECT_EQ(type_acl(agent, {"token", "self", as_ada}).out, made.out);
    EXPECT_EQ(type_acl(agent, {"token", "self", "-t={{.Name}}", as_ada}).out, "ada\n");
    EXPECT_TRUE(holds(type_acl(agent, {"token", "list", as_ada}).error, "Permission denied"));
    EXPECT_TRUE(holds(type_acl(agent, {"token", "list"}).out,
                      "\nada              client      false   " + accessor + "  false\n"));

    const Outcome changed = type_acl(agent, {"token", "update", "-policy=reader", accessor});
    EXPECT_EQ(value_in(changed.out, "Policies"), "[reader]") << changed.error;
    EXPECT_EQ(value_in(changed.out, "Name"), "ada");
    EXPECT_EQ(value_in(changed.out, "Expiry Time"), value_in(made.out, "Expiry Time"));
    EXPECT_EQ(type_acl(agent, {"token", "update", "-global=false", accessor}).code, 0);
    EXPECT_TRUE(holds(type_acl(agent, {"token", "update", "-global", accessor}).error,
                      "cannot toggle global mode"));
    EXPECT_EQ(type_acl(agent, {"token", "update", "-type=management", accessor}).code, 0);
    EXPECT_EQ(type_acl(agent, {"token", "list", as_ada}).code, 0);

    EXPECT_TRUE(holds(type_acl(agent, {"token", "delete", "ada"}).error, "is not an accessor ID"));
    EXPECT_EQ(type_acl(agent, {"token", "delete", accessor}).code, 0);
    EXPECT_EQ(type_acl(agent, {"token", "self", as_ada}).code, 1);
}

TEST_F(AclCommands, auth_methods_and_binding_rules_are_shown_with_nomads_labels) {
    AclAgent agent;
    agent.bootstrap();
    const Outcome method =
        type_acl(agent, {"auth-method", "create", "-name=idp", "-type=OIDC",
                         "-token-locality=local", "-max-token-ttl=1h",
                         R"(-config={"OIDCDiscoveryURL": "https://idp.invalid", "OIDCClientID": "c",
                            "OIDCClientSecret": "s",
                            "OIDCClientAssertion": {"KeySource": "nomad"}})"});
    ASSERT_EQ(method.code, 0) << method.error;
    EXPECT_EQ(value_in(method.out, "OIDC Client Assertion KeySource"), "nomad");
    EXPECT_EQ(value_in(method.out, "OIDC Client Assertion Algorithm"), "RS256");
    EXPECT_TRUE(holds(method.error, "OIDCClientSecret has no effect"));
    const Outcome rule = type_acl(
        agent, {"binding-rule", "create", "-auth-method=idp", "-bind-type=role", "-bind-name=a"});
    EXPECT_TRUE(value_in(rule.out, "Create Time").ends_with(" +0000 UTC")) << rule.out;
}

class NarrowTokens : public testing::Test {
protected:
    void SetUp() override {
        agent.bootstrap();
        agent.must("PUT", "/v1/jobs", R"({"Job": {"ID": "web", "Type": "batch", "TaskGroups": [{
            "Name": "g", "Count": 1, "Scaling": {"Min": 1, "Max": 3},
            "Tasks": [{"Name": "t", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}})");
    }
    std::string secret_that_may(const std::string& capabilities) {
        const std::string name = "policy-" + std::to_string(++policy_count);
        agent.put_policy(name, R"(namespace "default" { capabilities = [)" + capabilities + "] }");
        return agent
            .must("PUT", "/v1/acl/token", R"({"Type":"client","Policies":[")" + name + "\"]}")
            .text("SecretID");
    }

    AclAgent agent;
    int policy_count{};
};

TEST_F(NarrowTokens, status_finds_a_job_by_its_whole_id_without_the_right_to_list) {
    const std::string reader = "-token=" + secret_that_may(R"("read-job")");
    EXPECT_TRUE(holds(type_command(agent, {"status", "web", reader}).out, "batch"));
    EXPECT_TRUE(holds(type_command(agent, {"status", "we", reader}).error, "Unable to resolve"));
    EXPECT_EQ(agent
                  .send_as(secret_that_may(R"("read-logs")"), "PUT", "/v1/search",
                           R"({"Prefix": "web", "Context": "jobs"})")
                  .line(),
              "403 Permission denied");
}

TEST_F(NarrowTokens, job_scale_finds_the_only_group_without_the_right_to_read_the_job) {
    const auto scale_with = [&](const std::string& capabilities) {
        return type_command(agent, {"job", "scale", "-detach", "web", "2",
                                    "-token=" + secret_that_may(capabilities)});
    };
    EXPECT_TRUE(holds(scale_with(R"("scale-job")").error, "read-job-scaling"));
    EXPECT_TRUE(holds(scale_with(R"("scale-job", "read-job-scaling")").out, "Evaluation ID"));
}

TEST_F(NarrowTokens, only_a_token_that_may_register_the_job_scales_it_beyond_its_limits) {
    const auto scale = [&](const std::string& secret, int count) {
        return agent
            .send_as(secret, "PUT", "/v1/job/web/scale",
                     R"({"Target": {"Group": "g"}, "PolicyOverride": true, "Count": )" +
                         std::to_string(count) + "}")
            .status;
    };
    const std::string scaler = secret_that_may(R"("scale-job")");
    EXPECT_EQ(scale(scaler, 3), 200U);
    EXPECT_EQ(scale(scaler, 4), 403U);
    EXPECT_EQ(scale(scaler, 0), 403U);
    EXPECT_EQ(scale(secret_that_may(R"("submit-job")"), 4), 200U);
}

TEST_F(AclCommands, role_update_merges_policies_unless_no_merge_is_set) {
    AclAgent agent;
    agent.bootstrap();
    agent.put_policy("a");
    agent.put_policy("b");
    EXPECT_EQ(type_acl(agent, {"role", "create", "-name=staff"}).code, 1);
    const Outcome made =
        type_acl(agent, {"role", "create", "-name=staff", "-description=all of us", "-policy=b"});
    ASSERT_EQ(made.code, 0) << made.error;
    const std::string id = value_in(made.out, "ID");
    EXPECT_EQ(type_acl(agent, {"role", "info", id}).out, made.out);
    EXPECT_EQ(type_acl(agent, {"role", "info", "-by-name", "staff"}).out, made.out);
    EXPECT_TRUE(holds(type_acl(agent, {"token", "create", "-role-name=staff"}).out,
                      "Policies     = []\n\nRoles\nID                                    Name\n" +
                          id + "  staff\n"));

    EXPECT_EQ(type_acl(agent, {"role", "update", id}).code, 1);
    EXPECT_EQ(type_acl(agent, {"role", "update", "-policy=a", "-policy=b", id}).code, 0);
    EXPECT_TRUE(holds(type_acl(agent, {"role", "list"}).out, id + "  staff  all of us    a,b\n"));
    const Outcome whole =
        type_acl(agent, {"role", "update", "-no-merge", "-name=crew", "-policy=a", id});
    EXPECT_TRUE(holds(whole.out, "= crew\nDescription  = <none>\nPolicies     = a\n"));

    EXPECT_EQ(type_acl(agent, {"role", "delete", id}).code, 0);
    EXPECT_EQ(type_acl(agent, {"role", "list"}).out, "No ACL roles found\n");
}

}  // namespace
}  // namespace drover::agent
