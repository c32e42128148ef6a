// Tests the Consul and Vault configuration and the HTTP client, without an agent.
#include <gtest/gtest.h>
#include <unistd.h>

#include "agent/client/consul_vault/consul_query.hpp"
#include "engine/base/percent_encoding.hpp"
#include "tests/agent/client/consul_vault/stand_ins.hpp"

namespace drover::agent::external {
namespace {

ReadVariable variables(std::map<std::string, std::string> all) {
    return [all](const char* name) mutable { return all[name]; };
}

std::string error_of(const std::string& text) {
    Config config;
    if (auto merged = merge_text(config, "a.hcl", text); !merged) return merged.error().message;
    const auto usable = usable_clusters(config, variables({}));
    return usable ? "" : usable.error().message;
}

TEST(Clusters, AnAgentWithoutABlockHasNoneUnlessConsulsAddressIsInItsEnvironment) {
    const auto none = usable_clusters({}, variables({{"VAULT_ADDR", "http://v"}}));
    EXPECT_TRUE(none->consul.empty() && none->vault.empty());
    const auto one =
        usable_clusters({}, variables({{"CONSUL_HTTP_ADDR", "c:1"}, {"CONSUL_HTTP_SSL", "true"}}));
    EXPECT_EQ(one->consul.at("default").endpoint.address, "https://c:1");
}

TEST(Clusters, BlocksAreMergedByNameAndIgnoredKeysGetAWarning) {
    Config config;
    ASSERT_TRUE(merge_text(config, "a.hcl", R"(
        consul {
          token          = "t"
          allow_unauthenticated = false
        }
        consul {
          name    = "b"
          address = "unix:///b.sock"
        }
        vault { enabled = true })"));
    ASSERT_TRUE(
        merge_text(config, "b.json", R"({"consul":[{"address":"a:1"}],"vault":{"name":"off"}})"));
    const auto all = usable_clusters(
        config, variables({{"VAULT_ADDR", "http://v/"}, {"CONSUL_HTTP_TOKEN", "other"}}));
    EXPECT_EQ(all->consul.at("default").endpoint.address, "http://a:1");
    EXPECT_EQ(all->consul.at("default").token, "t");
    EXPECT_EQ(all->consul.at("b").token, "");
    ASSERT_EQ(all->vault.size(), 1U);
    EXPECT_EQ(all->vault.at("default").endpoint.address, "http://v");
    ASSERT_EQ(config.warnings.size(), 1U);
    EXPECT_TRUE(config.warnings[0].contains("consul.allow_unauthenticated"));
}

TEST(Clusters, AnAddressMayBeATemplateThatGivesOneHost) {
    const auto address_of = [](const std::string& network) {
        const std::string text = R"({{ GetAllInterfaces | include "network" ")" + network +
                                 R"(" | limit 1 | attr "address" }}:8500)";
        const auto all = usable_clusters({}, variables({{"CONSUL_HTTP_ADDR", text}}));
        return all ? all->consul.at("default").endpoint.address : all.error().message;
    };
    EXPECT_EQ(address_of("127.0.0.1/32"), "http://127.0.0.1:8500");
    EXPECT_TRUE(address_of("240.0.0.1/32").contains("no address of this machine"));
    EXPECT_TRUE(error_of(R"(consul { address = "{{ GetNothing }}:1" })").contains("GetNothing"));
}

TEST(Clusters, MaxStaleIsKeptOverFilesAndIsTenYearsByDefault) {
    Config config;
    const auto max_stale = [&] { return usable_clusters(config, variables({}))->max_stale; };
    EXPECT_EQ(max_stale(), std::chrono::hours{87'600});
    ASSERT_TRUE(merge_text(config, "a.json", R"({"client":{"template":{"max_stale":"0s"}}})"));
    ASSERT_TRUE(merge_text(config, "b.hcl", "consul {}"));
    EXPECT_EQ(max_stale(), Duration{});
}

TEST(Clusters, MistakesAreRefusedByName) {
    for (const auto& [text, part] : std::map<std::string, std::string>{
             {R"(consul { adress = "a" })", "did you mean \"address\""},
             {R"(consul { address = "ftp://a" })", "must be HOST:PORT"},
             {R"(consul { address = "http://u:p@a" })", "must not hold a user"},
             {R"(consul { cert_file = "a" })", "both cert_file and key_file"},
             {"vault {\n default_identity { ttl = \"1h\" }\n}", "aud is missing"}}) {
        EXPECT_TRUE(error_of(text).contains(part)) << error_of(text);
    }
}

TEST(ConsulQueries, HaveADatacenterANamespaceAndAFilter) {
    const auto query = parse_consul_query("v1.web?ns=a@west~_agent|passing, warning", true);
    EXPECT_EQ(query->subject, "v1.web");
    EXPECT_EQ(query->space, "a");
    EXPECT_EQ(query->parameters.back(), (std::pair<std::string, std::string>{"dc", "west"}));
    EXPECT_EQ(query->statuses, (std::vector<std::string>{"passing", "warning"}));
    EXPECT_FALSE(parse_consul_query("web|fine", true));
    EXPECT_FALSE(parse_consul_query("web?token=x", true));
    EXPECT_EQ(percent_encoded("a b/c?d#\r", "/"), "a%20b/c%3Fd%23%0D");
}

Answer answer_from(const std::string& address, Product product = Product::vault,
                   const std::string& token = "the-token",
                   Duration timeout = std::chrono::minutes{1}) {
    return send_and_wait({.product = product, .address = address, .timeout = timeout},
                         {"GET", "/v1/a", token});
}

void answer_well(const io::HttpRequest&, const io::HttpResponder& to) {
    to.respond({200, {}, "1"});
}

TEST(ConsulVaultCalls, DistinguishesRejectionsFromTransientErrorsAndMasksTheToken) {
    StandIn server{answer_well};
    for (const unsigned status : {403U, 404U, 429U, 500U, 503U}) {
        server.fail_with({{status, {}, R"({"errors":["bad\nthe-token"]})"}});
        const Answer answer = answer_from(server.url());
        EXPECT_EQ(answer.is_refusal(), status < 429);
        EXPECT_TRUE(answer.error.ends_with(std::to_string(status) + ": bad *")) << answer.error;
    }
    server.fail_with({{200, {}, "<html>"}});
    EXPECT_TRUE(answer_from(server.url()).error.ends_with("other than JSON"));
    server.fail_with({{200, {}, std::string(std::size_t{33} << 20U, ' ')}});
    EXPECT_TRUE(answer_from(server.url()).error.ends_with("more than 32 MiB"));
    EXPECT_TRUE(
        answer_from(server.url(), Product::vault, "a\r\nB: c").error.ends_with("character"));
}

TEST(ConsulVaultCalls, GivesUpOnASilentServerAndReachesAUnixSocket) {
    std::vector<io::HttpResponder> unanswered;
    const StandIn silent{[&](const auto&, const auto& to) { unanswered.push_back(to); }};
    EXPECT_EQ(answer_from(silent.url(), Product::vault, "", std::chrono::milliseconds{100}).status,
              0);
    const std::string socket = ::testing::TempDir() + "consul-" + std::to_string(::getpid());
    const StandIn local{answer_well, "unix://" + socket};
    EXPECT_EQ(answer_from("unix://" + socket, Product::consul).json, Json{1});
    ::unlink(socket.c_str());
}

TEST(ConsulVaultCalls, ATokenFollowsARedirectOnlyToTheServerThatAStandbyNamesAsItsLeader) {
    StandIn active{answer_well, "127.0.0.2:0"};
    std::string leader = "http://127.0.0.3:1";
    StandIn standby{[&](const auto& request, const auto& to) {
        if (request.path == "/v1/sys/leader")
            return to.respond({200, {}, R"({"leader_address":")" + leader + "\"}"});
        to.respond({307, {{"Location", active.url() + "/v1/a"}}, {}});
    }};
    EXPECT_EQ(answer_from(standby.url()).status, 307);
    standby.with([&] { leader = active.url(); });
    EXPECT_EQ(answer_from(standby.url(), Product::consul).status, 307);
    EXPECT_TRUE(active.seen("/").empty());
    EXPECT_EQ(answer_from(standby.url()).json, Json{1});
    EXPECT_EQ(header_in(active.seen("/").at(0), "X-Vault-Token"), "the-token");
}

}  // namespace
}  // namespace drover::agent::external
