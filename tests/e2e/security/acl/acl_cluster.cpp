#include "tests/e2e/security/acl/acl_cluster.hpp"

#include <gtest/gtest.h>

#include <future>
#include <stdexcept>

#include "agent/crypto/jwt.hpp"
#include "io/runtime/clock.hpp"
#include "io/tls/certificate_authority.hpp"

namespace drover::agent::cluster {
namespace {

constexpr const char* acl_on = "acl {\n enabled = true\n token_min_expiration_ttl = \"1ms\"\n}\n";

// The allowlist stops the nodes from probing for container runtimes.
constexpr const char* only_raw_exec = "options = { \"driver.allowlist\" = \"raw_exec\" }\n";

std::unique_ptr<AclCluster> shared_cluster;

// Stops the shared cluster's processes before static objects are destroyed.
class SharedClusterEnd : public testing::Environment {
    void TearDown() override { shared_cluster.reset(); }
};
[[maybe_unused]] const auto* const shared_cluster_end =
    testing::AddGlobalTestEnvironment(new SharedClusterEnd);

Token token_in(const schema::Response& response) {
    if (response.acl().tokens().empty())
        throw std::runtime_error{"no token was made: " + response.failure().message()};
    const schema::AclToken& token = response.acl().tokens(0);
    return {token.secret_id(), Uuid::from_raw(token.accessor_id()).value()};
}

}  // namespace

Json json_of(const io::HttpResponse& response) {
    return schema::parse_json(response.body).value_or(Json{});
}

io::HttpResponse send(const Machine& to, const std::string& token, const std::string& method,
                      const std::string& target, const std::string& body) {
    return to.send(method, target, body, token);
}

std::string foreign_identity(const std::string& allocation) {
    const auto pair = io::make_authority({.subject = {.common_name = "other"}}, io::wall_now());
    Json::Object header;
    header.emplace_back("kid", "0191e9b4-3df9-7000-8000-000000000001");
    const Json claims = Json::Object{
        {"aud", "nomadproject.io"}, {"nomad_allocation_id", allocation}, {"nomad_task", "main"}};
    return jwt::sign(jwt::key_from_pem(pair.value().key).value(), "ES256", header, claims).value();
}

AclCluster::AclCluster(const Options& options) {
    const std::string settings = raw_exec_block + options.for_all;
    machines_.emplace_back("server", root_.path(),
                           settings + acl_on + server_block() +
                               (options.server_runs_tasks ? client_block({}, only_raw_exec) : ""),
                           options.flags);
    for (std::size_t i = 1; i <= options.nodes; ++i) {
        machines_.emplace_back(
            "node-" + std::to_string(i), root_.path(),
            settings + (options.nodes_have_acl ? acl_on : "") +
                client_block({server().rpc()}, only_raw_exec + options.for_client),
            options.flags);
    }
    io::TransportOptions caller;
    caller.self = {io::Lane::general, "", "global", "a test", "", "test", 1, 1};
    transport_ = std::move(io::Transport::start(std::move(caller), {}).value());
    bootstrap(options.nodes + (options.server_runs_tasks ? 1 : 0));
}

void AclCluster::bootstrap(std::size_t nodes) {
    server().start();
    schema::Request request;
    request.mutable_change_acl()->mutable_bootstrap();
    schema::Response response;
    (void)eventually([&] { return !server().runs() || (response = ask(request)).has_acl(); });
    if (!response.has_acl())
        throw std::runtime_error{response.failure().message() + server().logged()};
    management = token_in(response);
    for (std::size_t i = 1; i < machines_.size(); ++i) machines_[i].start();
    const bool are_ready = eventually([&] {
        const Json list = get("/v1/nodes");
        std::size_t ready = 0;
        for (const Json& one : items(list)) ready += text(one, {"Status"}) == "ready" ? 1U : 0U;
        return ready == nodes;
    });
    if (!are_ready) throw std::runtime_error{machines_.back().logged()};
}

AclCluster& AclCluster::shared() {
    if (shared_cluster) return *shared_cluster;
    auto made = std::make_unique<AclCluster>(Options{});
    const Json running = made->run_script("web", "echo hello; exec sleep 3600");
    made->allocation = text(running, {"ID"});
    made->node_id = text(running, {"NodeID"});
    made->evaluation = text(running, {"EvalID"});
    shared_cluster = std::move(made);
    return *shared_cluster;
}

schema::Response AclCluster::ask(schema::Request request) {
    request.mutable_authentication()->set_token(management.secret);
    return call(std::move(request));
}

schema::Response AclCluster::call(schema::Request request) {
    request.set_request_id(Uuid::mint(io::wall_now(), prng_).raw());
    const auto promise = std::make_shared<std::promise<io::RequestOutcome>>();
    transport_->request(
        io::Address{server().rpc()}, request.SerializeAsString(), patience,
        [promise](io::RequestOutcome result) { promise->set_value(std::move(result)); });
    const io::RequestOutcome outcome = promise->get_future().get();
    schema::Response response;
    if (!outcome || !response.ParseFromString(*outcome))
        response.mutable_failure()->set_message(outcome ? "undecodable" : outcome.error().reason);
    return response;
}

Token AclCluster::token_with(const std::string& rules, Duration life) {
    const std::string name = "policy-" + std::to_string(++policies_);
    schema::Request request;
    request.mutable_change_acl()->mutable_put_policy()->set_name(name);
    request.mutable_change_acl()->mutable_put_policy()->set_rules(rules);
    EXPECT_EQ(ask(request).failure().message(), "") << rules;
    request.mutable_change_acl()->mutable_put_token()->set_type("client");
    request.mutable_change_acl()->mutable_put_token()->add_policies(name);
    request.mutable_change_acl()->mutable_put_token()->set_expiration_ttl(life.count());
    return token_in(ask(request));
}

Token AclCluster::expired_token() {
    Token token = token_with(R"(namespace "*" {
                                  policy       = "write"
                                  capabilities = ["alloc-node-exec"]
                                }
                                node { policy = "write" }
                                agent { policy = "write" }
                                operator { policy = "write" })",
                             std::chrono::milliseconds{20});
    EXPECT_TRUE(
        eventually([&] { return send(server(), token.secret, "GET", "/v1/jobs").status == 403; }));
    return token;
}

Token AclCluster::token_with_capabilities(const std::string& capabilities) {
    return token_with("namespace \"default\" { capabilities = [" + capabilities + "] }");
}

void AclCluster::revoke(const Token& token) {
    schema::Request request;
    request.mutable_change_acl()->set_remove_token(token.accessor.raw());
    EXPECT_EQ(ask(request).failure().message(), "");
}

Json AclCluster::get(const std::string& target) {
    return json_of(send(server(), management.secret, "GET", target));
}

Json AclCluster::run_script(const std::string& job, const std::string& script,
                            const std::string& of_task) {
    const std::string body = R"({"Job":{"ID":")" + job + R"(","TaskGroups":[{"Name":"group",
        "EphemeralDisk":{"Sticky":true,"Migrate":true,"SizeMB":300},"Tasks":[{)" +
                             of_task + R"("Name":"main",
        "Driver":"raw_exec","Resources":{"CPU":20,"MemoryMB":32},
        "Actions":[{"Name":"greet","Command":"/bin/echo","Args":["greetings"]}],
        "Config":{"command":"/bin/sh","args":["-c",)" +
                             schema::print_json(script) + "]}}]}]}}";
    const auto response = send(server(), management.secret, "PUT", "/v1/jobs", body);
    if (response.status != 200) throw std::runtime_error{response.body};
    return running_allocation(job, "");
}

Json AclCluster::running_allocation(const std::string& job, const std::string& other_than) {
    Json found;
    const bool runs = eventually([&] {
        const Json list = get("/v1/job/" + job + "/allocations");
        for (const Json& one : items(list)) {
            if (text(one, {"ClientStatus"}) == "running" && text(one, {"ID"}) != other_than)
                found = one;
        }
        return !found.is_null();
    });
    if (!runs) throw std::runtime_error{job + " does not run"};
    return found;
}

}  // namespace drover::agent::cluster
