// Tests the ACL checks of every HTTP route, on a server and on a client-only agent.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "agent/api/http/gate.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/api/routing/router.hpp"
#include "tests/e2e/security/acl/walked_routes.hpp"

namespace drover::agent::cluster {
namespace {

enum class Open : std::uint8_t {
    never,            // rejects every caller that this test tries
    to_valid_tokens,  // accepts any valid token and filters the result
    to_all,
    with_names,  // open to all and may show job names, as Nomad's metrics do
    by_body,     // needs a credential in the body, which the test does not send
    unknown,     // fails, but perhaps because the test does not know a valid request
};

struct WalkedRoute {
    std::string method, target, body{};
    Open open = Open::never;
};

const std::string unknown_id = "0191e9b4-3df9-7000-8000-000000000000";
const std::string job_body = R"({"Job":{"ID":"web"}})";
const std::string hcl_body = R"({"JobHCL":"job \"web\" {}"})";

void add_web_ui_routes(const AclCluster& cluster, std::vector<WalkedRoute>& routes) {
    for (const std::string view :
         {"jobs", "allocations", "deployments", "evaluations", "services", "nodes", "node-map",
          "tokens", "auth-methods", "binding-rules", "host-volumes", "volume-claims", "csi-volumes",
          "csi-plugins", "job?id=web"})
        routes.push_back({"GET", "/v1/view/" + view});
    for (const std::string view : {"overview", "rights", "variables", "namespaces", "node-pools",
                                   "policies", "roles", "jobs", "allocations", "evaluations"})
        routes.push_back({"GET", "/v1/view/" + view + "?namespace=*", "", Open::to_valid_tokens});
    routes.insert(routes.end(), {{"GET", "/v1/view/allocation?id=" + cluster.allocation},
                                 {"GET", "/v1/view/node?id=" + cluster.node_id},
                                 {"GET", "/v1/client/usage?node_id=" + cluster.node_id},
                                 {"GET", "/v1/client/allocation/" + cluster.allocation + "/usage"},
                                 {"GET", "/v1/client/fs/search/" + cluster.allocation +
                                             "?task=main&type=stdout&text=a"},
                                 {"PUT", "/v1/jobs/restart/web"},
                                 {"DELETE", "/v1/jobs/restart/web"}});
}

void add_volume_routes(std::vector<WalkedRoute>& routes) {
    routes.insert(routes.end(), {{"PUT", "/v1/volume/host/register", "{}"},
                                 {"GET", "/v1/volumes?type=host"},
                                 {"GET", "/v1/volumes/claims"},
                                 {"DELETE", "/v1/volume/csi/data"},
                                 {"DELETE", "/v1/volume/csi/data/delete"},
                                 {"DELETE", "/v1/volume/csi/data/detach?node=" + unknown_id},
                                 {"PUT", "/v1/volumes/snapshot", "{}"},
                                 {"DELETE", "/v1/volumes/snapshot?plugin_id=a&snapshot_id=b"},
                                 {"GET", "/v1/volume/host/" + unknown_id},
                                 {"DELETE", "/v1/volume/host/" + unknown_id},
                                 {"DELETE", "/v1/volumes/claim/" + unknown_id}});
}

// The routes use the IDs of existing objects, so that a 404 cannot hide a missing ACL check.
std::vector<WalkedRoute> listed_routes(const AclCluster& cluster) {
    const std::string& alloc = cluster.allocation;
    const std::string client = "/v1/client/allocation/" + alloc;
    const std::string node = "/v1/node/" + cluster.node_id;
    const std::string of_node = "?node_id=" + cluster.node_id;
    const std::string file = alloc + "?path=alloc/logs/main.stdout.0";
    const std::string version = R"({"JobID":"web","JobVersion":0,"Stable":true})";
    const std::string key = R"({"Key":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="})";
    const std::string token = "/v1/acl/token/" + cluster.management.accessor.text();
    const std::string login = R"({"AuthMethodName":"none","LoginToken":"a.b.c","ClientNonce":"n",
        "RedirectURI":"http://localhost/","State":"s","Code":"c"})";
    std::vector<WalkedRoute> routes{
        {"PUT", "/v1/jobs", job_body},
        {"PUT", "/v1/jobs/parse", hcl_body},
        {"PUT", "/v1/validate/job", job_body},
        {"PUT", "/v1/job/web", job_body},
        {"PUT", "/v1/job/web/plan", job_body},
        {"PUT", "/v1/job/web/revert", version},
        {"PUT", "/v1/job/web/stable", version},
        {"PUT", "/v1/job/web/scale", R"({"Count":2,"Target":{"Group":"group"}})"},
        {"PUT", node + "/eligibility", R"({"Eligibility":"ineligible"})"},
        {"PUT", "/v1/node/pools", R"({"Name":"pool"})"},
        {"PUT", "/v1/namespace", R"({"Name":"space"})"},
        {"PUT", client + "/signal", R"({"Signal":"SIGHUP"})"},
        {"PUT", client + "/pause", R"({"ScheduleState":"pause"})"},
        {"DELETE", "/v1/evaluations", R"({"EvalIDs":[")" + cluster.evaluation + "\"]}"},
        {"DELETE", "/v1/evaluations", R"({"Filter":"JobID == \"web\""})"},
        {"PUT", "/v1/search", R"({"Prefix":"w","Context":"jobs"})"},
        {"PUT", "/v1/search", R"({"Prefix":"w","Context":"all"})", Open::to_valid_tokens},
        {"PUT", "/v1/search/fuzzy", R"({"Text":"we","Context":"jobs"})"},
        {"PUT", "/v1/search/fuzzy", R"({"Text":"we","Context":"all"})", Open::to_valid_tokens},
        {"POST", "/v1/jobs/statuses", R"({"Jobs":[{"ID":"web"}]})"},
        {"PUT", "/v1/volume/csi/data/create", "{}"},
        {"PUT", "/v1/volume/host/create", "{}"},
        {"PUT", "/v1/var/some/path", R"({"Items":{"a":"b"}})"},
        {"PUT", "/v1/acl/policy/p", R"({"Name":"p","Rules":"node { policy = \"read\" }"})"},
        {"PUT", "/v1/acl/token", R"({"Type":"management"})"},
        {"PUT", "/v1/acl/role", R"({"Name":"r","Policies":[{"Name":"p"}]})"},
        {"PUT", "/v1/acl/binding-rule", R"({"AuthMethod":"m","BindType":"management"})"},
        {"PUT", "/v1/acl/auth-method", R"({"Name":"m","Type":"JWT"})"},
        {"PUT", "/v1/agent/reload"},
        {"GET", "/v1/operator/regions"},
        {"PUT", "/v1/operator/regions/authority", R"({"AuthoritativeRegion":"global"})"},
        {"PUT", "/v1/agent/keyring/install", key},
        {"PUT", "/v1/agent/keyring/use", key},
        {"PUT", "/v1/agent/keyring/remove", key},
        {"PUT", "/v1/acl/token/onetime", "{}", Open::to_valid_tokens},
        {"PUT", "/v1/acl/bootstrap", "{}", Open::by_body},
        {"PUT", "/v1/acl/token/onetime/exchange", R"({"OneTimeSecretID":")" + unknown_id + "\"}",
         Open::by_body},
        {"PUT", "/v1/acl/login", login, Open::by_body},
        {"PUT", "/v1/acl/oidc/auth-url", login, Open::by_body},
        {"PUT", "/v1/acl/oidc/complete-auth", login, Open::by_body}};
    const auto add = [&](const char* method, Open open, const std::vector<std::string>& targets) {
        for (const std::string& target : targets)
            routes.push_back({method, target, method == std::string{"PUT"} ? "{}" : "", open});
    };
    // clang-format off
    add("GET", Open::never, {
        "/v1/jobs", "/v1/job/web", "/v1/job/web/allocations", "/v1/job/web/evaluations",
        "/v1/job/web/deployments", "/v1/job/web/deployment", "/v1/job/web/versions",
        "/v1/job/web/submission?version=0", "/v1/job/web/summary", "/v1/job/web/scale",
        "/v1/jobs/statuses", "/v1/volume/csi/data", "/v1/plugin/csi/disks",
        "/v1/operator/upgrade-check/vault-workload-identity",
        "/v1/services", "/v1/service/web", "/v1/job/web/services",
        "/v1/allocation/" + alloc + "/services",
        "/v1/job/web/actions", "/v1/nodes", node, node + "/allocations", "/v1/node/pool/default",
        "/v1/node/pool/default/nodes", "/v1/node/pool/default/jobs", "/v1/allocations",
        "/v1/allocation/" + alloc, "/v1/allocation/" + alloc + "/checks", "/v1/evaluations",
        "/v1/evaluations/count", "/v1/evaluation/" + cluster.evaluation,
        "/v1/evaluation/" + cluster.evaluation + "/allocations", "/v1/deployments",
        "/v1/client/stats" + of_node, "/v1/client/identity" + of_node, client + "/stats",
        client + "/checks", client + "/snapshot", client + "/pause", "/v1/client/fs/ls/" + alloc,
        "/v1/client/fs/stat/" + file, "/v1/client/fs/cat/" + file, "/v1/client/fs/stream/" + file,
        "/v1/client/fs/readat/" + file + "&offset=0",
        "/v1/client/fs/logs/" + alloc + "?task=main&type=stdout&follow=true", "/v1/agent/self",
        "/v1/agent/members", "/v1/agent/keyring/list", "/v1/operator/raft/configuration",
        "/v1/operator/raft/state", "/v1/operator/upgrade/status", "/v1/operator/snapshot",
        "/v1/operator/what-if?survive=server",
        "/v1/operator/scheduler/configuration", "/v1/operator/keyring/keys",
        "/v1/namespace/default", "/v1/scaling/policies", "/v1/var/some/path", "/v1/acl/tokens",
        token, "/v1/acl/policy/p", "/v1/acl/role/" + unknown_id, "/v1/acl/role/name/r",
        "/v1/acl/auth-method/m", "/v1/acl/binding-rules", "/v1/acl/binding-rule/" + unknown_id});
    add("PUT", Open::never, {
        "/v1/job/web/dispatch", "/v1/job/web/dispatch/payload", "/v1/job/web/periodic/force",
        "/v1/job/web/versions/good/tag", node + "/drain", "/v1/allocation/" + alloc + "/stop",
        client + "/restart", client + "/gc", "/v1/client/gc" + of_node,
        "/v1/client/identity/renew" + of_node, "/v1/agent/force-leave?node=server",
        "/v1/operator/raft/transfer-leadership?id=" + unknown_id, "/v1/operator/snapshot",
        "/v1/operator/upgrade/finalize", "/v1/operator/scheduler/configuration",
        "/v1/operator/keyring/rotate", "/v1/system/gc", "/v1/system/reconcile/summaries",
        "/v1/acl/identity/client-introduction-token"});
    add("DELETE", Open::never, {
        "/v1/job/web", "/v1/job/web/versions/good/tag", "/v1/node/pool/pool",
        "/v1/namespace/space", "/v1/operator/raft/peer?id=" + unknown_id,
        "/v1/operator/keyring/key/" + unknown_id, "/v1/var/some/path", token, "/v1/acl/policy/p",
        "/v1/acl/role/" + unknown_id, "/v1/acl/auth-method/m",
        "/v1/acl/binding-rule/" + unknown_id, "/v1/service/web/" + unknown_id});
    // The monitor request uses an invalid log level, because a valid stream would never end.
    add("GET", Open::never, {
        "/v1/agent/host", "/v1/agent/monitor?log_level=none", "/v1/agent/pprof/cmdline",
        "/v1/agent/monitor/export?on_disk=true", "/v1/agent/servers", "/v1/agent/schedulers",
        "/v1/agent/schedulers/config", "/v1/client/metadata" + of_node});
    add("PUT", Open::never, {"/v1/agent/servers", "/v1/agent/schedulers/config"});
    add("GET", Open::never, {
        "/v1/event/stream?topic=Job", "/v1/operator/autopilot/configuration",
        "/v1/operator/autopilot/health"});
    add("PUT", Open::never, {
        "/v1/operator/autopilot/configuration", node + "/purge", node + "/fence",
        node + "/evaluate"});
    add("GET", Open::with_names, {"/v1/metrics"});
    routes.push_back({"POST", "/v1/client/metadata" + of_node, R"({"Meta":{"a":"b"}})"});
    add("GET", Open::to_valid_tokens, {
        "/v1/namespaces", "/v1/node/pools", "/v1/vars", "/v1/acl/policies", "/v1/acl/policy/self",
        "/v1/volumes?type=csi", "/v1/plugins?type=csi", "/v1/jobs/statuses?namespace=*",
        "/v1/acl/roles", "/v1/acl/token/self", "/v1/jobs?namespace=*",
        "/v1/services?namespace=*"});
    add("GET", Open::to_all, {
        "/v1/status/leader", "/v1/status/peers", "/v1/regions", "/v1/agent/health",
        "/ui/", "/v1/acl/auth-methods", "/.well-known/jwks.json", "/v1/openapi.json"});
    // clang-format on
    add_web_ui_routes(cluster, routes);
    add_volume_routes(routes);
    return routes;
}

// Uses an unknown ID for each parameter.
WalkedRoute request_for(const Route& row) {
    WalkedRoute route{"DELETE", "", "",
                      row.right == any_token ? Open::to_valid_tokens : Open::unknown};
    if ((row.methods & on_write) != 0) route.method = "POST";
    if ((row.methods & on_get) != 0) route.method = "GET";
    if (route.method == "POST") route.body = "{}";
    const PathPattern pattern{row.pattern};
    for (const PathPattern::Part& part : pattern.parts()) {
        const bool is_word = part.kind == PathPattern::Kind::word;
        route.target += "/" + (is_word ? std::string{part.name} : unknown_id);
    }
    return route;
}

// Adds a request for each guarded row of the route table that no listed request reaches, so a new
// route is walked without a change here.
std::vector<WalkedRoute> with_unlisted_routes(std::vector<WalkedRoute> routes) {
    const Routes table = all_routes();
    const Router router{table};
    std::set<std::pair<MethodSet, std::string_view>> reached;
    for (const WalkedRoute& route : routes) {
        const io::HttpTarget target = io::parse_http_target(route.target).value();
        io::HttpRequest request;
        request.method = route.method;
        request.path = target.path;
        request.segments = target.segments;
        if (const Route* const row = router.find(request))
            reached.emplace(row->methods, row->pattern);
    }
    for (const Route& row : table) {
        if (row.is_endpoint() && row.right != anyone &&
            !reached.contains({row.methods, row.pattern}))
            routes.push_back(request_for(row));
    }
    return routes;
}

std::vector<WalkedRoute> routes_to_walk(AclCluster& cluster) {
    std::vector<WalkedRoute> routes = listed_routes(cluster);
    const std::string id = text(cluster.get("/v1/job/web/deployment"), {"ID"});
    routes.push_back({"PUT", "/v1/job/web/evaluate"});
    routes.push_back({"GET", "/v1/deployment/" + id});
    routes.push_back({"GET", "/v1/deployment/allocations/" + id});
    for (const char* change : {"fail/", "pause/", "promote/", "unblock/", "allocation-health/"})
        routes.push_back({"PUT", "/v1/deployment/" + (change + id), "{}"});
    const std::string own = cluster.management.accessor.text();
    routes.push_back(
        {"PUT", "/v1/acl/token/" + own, R"({"Type":"management","AccessorID":")" + own + "\"}"});
    routes.push_back({"PUT", "/v1/acl/role/" + unknown_id,
                      R"({"Name":"r","Policies":[{"Name":"p"}],"ID":")" + unknown_id + "\"}"});
    routes.push_back({"PUT", "/v1/acl/auth-method/m", R"({"Name":"m","Type":"JWT"})"});
    routes.push_back({"PUT", "/v1/acl/binding-rule/" + unknown_id,
                      R"({"AuthMethod":"m","ID":")" + unknown_id + "\"}"});
    routes.push_back({"PUT", "/v1/node/pool/pool", R"({"Name":"pool"})"});
    routes.push_back({"PUT", "/v1/namespace/space", R"({"Name":"space"})"});
    routes.push_back({"GET", "/v1/quotas", "", Open::to_valid_tokens});
    routes.push_back({"GET", "/v1/quota/usage/small"});
    routes.push_back({"PUT", "/v1/quota", R"({"Name":"small"})"});
    for (const char* method : {"GET", "DELETE"}) routes.push_back({method, "/v1/quota/small"});
    routes.push_back({"GET", "/v1/operator/snapshot/schedule"});
    for (const std::string lock : {"acquire", "renew", "release"})
        routes.push_back(
            {"PUT", "/v1/var/some/path?lock-" + lock, R"({"Lock":{"ID":")" + unknown_id + "\"}}"});
    for (const char* path : {"quota-usages", "operator/rebalance", "operator/rebalance/plan"})
        routes.push_back({"GET", std::string{"/v1/"} + path});
    routes.push_back({"PUT", "/v1/operator/rebalance", "{}"});
    routes.push_back({"DELETE", "/v1/operator/rebalance"});
    return routes;
}

struct BadCaller {
    std::string name, token, refusal;
    bool is_known{};
    bool is_jwt{};  // the error text depends on which agent checked the JWT
};

void expect_guarded(const Machine& agent, const BadCaller& caller, const WalkedRoute& route) {
    const auto response = send(agent, caller.token, route.method, route.target, route.body);
    SCOPED_TRACE(route.method + " " + route.target + " at " + agent.name() + " with " +
                 caller.name + " token: " + response.body.substr(0, 200));
    if (route.open == Open::by_body || route.open == Open::unknown) {
        EXPECT_GE(response.status, 400U);
    } else if (route.open == Open::with_names) {
        EXPECT_EQ(response.status, 200U);
    } else if (route.open == Open::to_all ||
               (route.open == Open::to_valid_tokens && caller.is_known)) {
        EXPECT_EQ(response.status, 200U);
        EXPECT_FALSE(response.body.contains("\"web\""));
    } else {
        EXPECT_EQ(response.status, 403U);
        if (caller.is_jwt) return;
        EXPECT_EQ(response.body, caller.refusal);
        const std::string* const lack = io::find_header(response.headers, denied_header);
        EXPECT_EQ(lack != nullptr, caller.is_known);
        EXPECT_TRUE(lack == nullptr || lack->starts_with("this needs ")) << *lack;
    }
}

TEST(Routes, an_empty_wrong_expired_revoked_or_foreign_token_is_refused_on_server_and_node) {
    AclCluster& cluster = AclCluster::shared();
    const Token revoked = cluster.token_with(R"(namespace "*" { policy = "write" })");
    cluster.revoke(revoked);
    const Token foreign = cluster.token_with(R"(namespace "other" { policy = "write" })");
    const auto routes = with_unlisted_routes(routes_to_walk(cluster));
    for (const BadCaller& caller :
         {BadCaller{"an empty", "", "Permission denied"},
          BadCaller{"a wrong", unknown_id, "ACL token not found"},
          BadCaller{"an expired", cluster.expired_token().secret,
                    "Permission denied (ACL token expired)"},
          BadCaller{"another cluster's", foreign_identity(cluster.allocation), "", false, true},
          BadCaller{"a revoked", revoked.secret, "ACL token not found"},
          BadCaller{"a foreign", foreign.secret, "Permission denied", true}}) {
        for (const WalkedRoute& route : routes) {
            expect_guarded(cluster.server(), caller, route);
            expect_guarded(cluster.node(), caller, route);
        }
        expect_guarded(cluster.server(), caller,
                       {"PUT", "/v1/agent/join?address=" + cluster.server().rpc()});
    }
    EXPECT_EQ(text(cluster.get("/v1/allocation/" + cluster.allocation), {"ClientStatus"}),
              "running");
}

TEST(Routes, the_minimal_permission_for_a_route_is_sufficient) {
    AclCluster& cluster = AclCluster::shared();
    const std::string id = text(cluster.run_script("other", "exec sleep 3600"), {"ID"});
    const std::string client = "/v1/client/allocation/" + id;
    const auto may = [&](const std::string& one) {
        return cluster.token_with_capabilities('"' + one + '"');
    };
    const std::vector<std::pair<Token, WalkedRoute>> rows{
        {may("read-logs"), {"GET", "/v1/client/fs/logs/" + id + "?task=main&type=stdout"}},
        {may("read-logs"), {"GET", "/v1/client/fs/search/" + id + "?task=main&type=stdout&text=a"}},
        {may("read-job"), {"GET", client + "/usage"}},
        {may("alloc-lifecycle"), {"DELETE", "/v1/jobs/restart/other"}},
        {may("read-fs"), {"GET", "/v1/client/fs/ls/" + id}},
        {may("read-job"), {"GET", client + "/stats"}},
        {may("read-job"), {"PUT", "/v1/validate/job", job_body}},
        {may("submit-job"), {"PUT", "/v1/jobs/parse", hcl_body}},
        {may("submit-job"), {"PUT", client + "/pause", R"({"ScheduleState":"scheduled"})"}},
        {may("alloc-lifecycle"), {"PUT", client + "/signal", R"({"Signal":"SIGCONT"})"}},
        {may("list-jobs"), {"PUT", "/v1/search", R"({"Prefix":"w","Context":"jobs"})"}},
        {cluster.token_with(R"(agent { policy = "read" })"), {"GET", "/v1/agent/self"}},
        {cluster.token_with(R"(node { policy = "read" })"), {"GET", "/v1/agent/members"}},
        {cluster.token_with(R"(node { policy = "read" })"),
         {"GET", "/v1/client/stats?node_id=" + cluster.node_id}},
        {cluster.token_with(R"(node { policy = "write" })"),
         {"PUT", "/v1/client/gc?node_id=" + cluster.node_id}},
        {cluster.management, {"GET", client + "/snapshot"}}};
    const Token near_miss = may("dispatch-job");
    for (const auto& [token, route] : rows) {
        for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
            const auto response =
                send(*agent, token.secret, route.method, route.target, route.body);
            EXPECT_EQ(response.status, 200U) << route.target << ": " << response.body;
            expect_guarded(*agent, {"a weak", near_miss.secret, "Permission denied", true}, route);
        }
    }
    EXPECT_EQ(send(cluster.node(), rows[0].first.secret, "GET", "/v1/client/fs/ls/" + id).status,
              403U);
}

// The agent must reject the request before parsing. The response gate would also block the result,
// but only after the work was done.
TEST(Routes, a_job_file_is_not_parsed_for_an_anonymous_caller) {
    AclCluster& cluster = AclCluster::shared();
    const std::string broken = R"({"JobHCL":"job {{{"})";
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        EXPECT_EQ(send(*agent, cluster.management.secret, "PUT", "/v1/jobs/parse", broken).status,
                  400U);
        EXPECT_EQ(send(*agent, "", "PUT", "/v1/jobs/parse", broken).status, 403U);
    }
}

TEST(Routes, task_files_are_served_with_headers_that_prevent_browser_execution) {
    AclCluster& cluster = AclCluster::shared();
    const std::string file = cluster.allocation + "?path=alloc/logs/main.stdout.0";
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        const io::HttpFields headers =
            send(*agent, cluster.management.secret, "GET", "/v1/client/fs/cat/" + file).headers;
        for (const auto& expected :
             io::HttpFields{{"Content-Type", "text/plain"},
                            {"X-Content-Type-Options", "nosniff"},
                            {"Content-Security-Policy", "default-src 'none'; sandbox"}})
            EXPECT_EQ(std::ranges::count(headers, expected), 1) << expected.first;
    }
}

TEST(Routes, a_search_of_everything_leaves_out_what_the_caller_may_not_see) {
    AclCluster& cluster = AclCluster::shared();
    const auto search = [&](const Token& token) {
        return at(json_of(send(cluster.node(), token.secret, "PUT", "/v1/search", "{}")),
                  {"Matches"});
    };
    const Json narrow = search(cluster.token_with_capabilities(R"("list-jobs")"));
    EXPECT_FALSE(items(at(narrow, {"jobs"})).empty());
    EXPECT_EQ(narrow.find("nodes"), nullptr);
    EXPECT_EQ(narrow.find("allocs"), nullptr);
    const Json all = search(cluster.management);
    EXPECT_EQ(items(at(all, {"nodes"})).size(), 1U);
    EXPECT_NE(all.find("vars"), nullptr);
}

TEST(Routes, a_token_is_read_from_either_header_and_only_from_a_bearer) {
    AclCluster& cluster = AclCluster::shared();
    const auto http = cluster.server().connect();
    const auto status_with = [&](const io::HttpFields& headers) {
        return http->request("GET", "/v1/jobs", "", headers).value().status;
    };
    const std::string& secret = cluster.management.secret;
    EXPECT_EQ(status_with({{"Authorization", "bEARER  " + secret}}), 200U);
    EXPECT_EQ(status_with({{"X-Nomad-Token", ""}, {"Authorization", "Bearer " + secret}}), 200U);
    EXPECT_EQ(status_with({{"Authorization", "Digest " + secret}}), 403U);
    EXPECT_EQ(status_with({{"X-Nomad-Token", "\xff\xfe"}}), 403U);
}

TEST(Routes, the_agent_reports_its_security_settings_and_its_peers) {
    AclCluster& cluster = AclCluster::shared();
    const Json self = cluster.get("/v1/agent/self");
    EXPECT_EQ(at(self, {"config", "ACL", "Enabled"}), Json{true});
    EXPECT_EQ(at(self, {"config", "TLSConfig", "EnableHTTP"}), Json{false});
    EXPECT_EQ(send(cluster.node(), "", "GET", "/v1/status/peers").body,
              "[\"" + cluster.server().rpc() + "\"]");
}

TEST(Routes, commands_skip_lookups_that_their_token_does_not_allow) {
    AclCluster& cluster = AclCluster::shared();
    (void)cluster.run_script("brief", "exec sleep 3600");
    std::string output;
    const auto command = [&](const char* capability, std::vector<std::string> words) {
        words.push_back("-token=" + cluster.token_with_capabilities(capability).secret);
        return cluster.node().command(std::move(words), output);
    };
    EXPECT_EQ(command(R"("submit-job")", {"job", "stop", "brief"}), 0) << output;
    EXPECT_EQ(at(cluster.get("/v1/job/brief"), {"Stop"}), Json{true});
    EXPECT_EQ(command(R"("read-logs")", {"alloc", "logs", cluster.allocation, "main"}), 0);
    EXPECT_TRUE(output.contains("hello")) << output;
    EXPECT_EQ(command(R"("read-logs")", {"job", "stop", "web"}), 1) << output;
}

TEST(Gate, a_route_without_an_acl_check_returns_permission_denied) {
    const auto server =
        io::HttpServer::start({}, [](const io::HttpRequest& request, io::HttpResponder responder) {
            const Gate gate{std::move(responder), false, nullptr};
            if (request.path == "/whole") return gate.respond({200, {}, "secret"});
            const io::HttpBody body = gate.stream(200, {});
            EXPECT_FALSE(body.write("secret"));
        });
    io::HttpClientOptions options;
    options.address = "http://" + server.value()->address();
    for (const char* path : {"/whole", "/stream"}) {
        const auto response = io::HttpClient::create(options).value()->request("GET", path);
        EXPECT_EQ(response.value().status, 403U);
        EXPECT_EQ(response.value().body, "Permission denied");
    }
}

}  // namespace

std::vector<std::string> targets_of_get_routes(AclCluster& cluster) {
    std::vector<std::string> targets;
    for (const WalkedRoute& route : routes_to_walk(cluster)) {
        if (route.method == "GET") targets.push_back(route.target);
    }
    return targets;
}

}  // namespace drover::agent::cluster
