// Tests the checks that an agent makes before routing a request (UTF-8, body size, origin), and
// that no single request starves the others.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <list>

#include "engine/base/percent_encoding.hpp"
#include "tests/e2e/harness/raw_connection.hpp"
#include "tests/e2e/harness/texts.hpp"
#include "tests/e2e/security/acl/acl_cluster.hpp"

namespace drover::agent::cluster {
namespace {

// Sends a request line and headers verbatim, and never sends the announced body.
RawConnection open_request(const Machine& to, const std::string& token, const std::string& line,
                           const std::string& headers = {}) {
    return RawConnection{to.http(), line + " HTTP/1.1\r\nHost: agent:4646\r\nX-Nomad-Token: " +
                                        token + "\r\n" + headers + "\r\n"};
}

// Returns the status code of the first response.
std::string status_at(const RawConnection& request) {
    return request.read().erase(0, std::string_view{"HTTP/1.1 "}.size()).substr(0, 3);
}

void expect_answer(const io::HttpResponse& response, unsigned status, const std::string& part) {
    EXPECT_EQ(response.status, status) << response.body.substr(0, 300);
    EXPECT_TRUE(response.body.contains(part)) << response.body.substr(0, 300);
}

// Returns a job with two groups of count 0, so it never runs.
std::string idle_job(const std::string& id) {
    const std::string rest = R"(","Count":0,"Tasks":[{"Name":"t","Driver":"mock_driver"}]})";
    return R"({"Job":{"ID":")" + id + R"(","TaskGroups":[{"Name":"a)" + rest + R"(,{"Name":"b)" +
           rest + "]}}";
}

TEST(Bounds, text_that_is_not_utf8_is_refused_and_its_part_is_named) {
    AclCluster& cluster = AclCluster::shared();
    const std::string& root = cluster.management.secret;
    const Machine& agent = cluster.node();
    expect_answer(send(agent, root, "DELETE", "/v1/job/caf%e9"), 400, "path segment \"caf%E9\"");
    expect_answer(send(agent, root, "PUT", "/v1/job/web/dispatch?idempotency_token=%ff", "{}"), 400,
                  "value of the query parameter \"idempotency_token\"");
    expect_answer(send(agent, root, "GET", "/v1/jobs?%ed%a0%80=1"), 400, "name of the query");
    expect_answer(send(agent, root, "PUT", "/v1/var/v", "{\"Items\":{\"key\":\"caf\xe9\"}}"), 400,
                  "column 21: Items.key: a string is not UTF-8");
    expect_answer(send(agent, root, "PUT", "/v1/jobs", R"({"Job":{"Datacenters":["a","\ud800"]}})"),
                  400, "Job.Datacenters[1]: a string is not UTF-8: \\ud800 is half");
    EXPECT_TRUE(open_request(agent, root, "GET /v1/vars", "Origin: \xe9\r\n")
                    .receives("the header Origin is not UTF-8"));
    EXPECT_EQ(status_at(open_request(agent, root, "GET /v1/vars", "X-Of-A-Proxy: \xe9\r\n")),
              "200");
    expect_answer(send(agent, root, "GET", "/v1/job/caf%c3%a9"), 404, "job not found");
}

TEST(Bounds, a_file_whose_name_is_not_utf8_can_be_read) {
    AclCluster& cluster = AclCluster::shared();
    const std::string id = text(
        cluster.run_script("latin", "echo found > ../alloc/$(printf 'caf\\351'); exec sleep 3600"),
        {"ID"});
    EXPECT_TRUE(eventually([&] {
        return send(cluster.server(), cluster.management.secret, "GET",
                    "/v1/client/fs/cat/" + id + "?path=alloc/caf%e9")
                   .body == "found\n";
    }));
}

TEST(Bounds, a_body_is_read_only_if_the_caller_is_authorized) {
    AclCluster& cluster = AclCluster::shared();
    const std::string reader = cluster.token_with_capabilities(R"("read-job")").secret;
    const std::string writer = cluster.token_with_capabilities(R"("submit-job")").secret;
    const std::string& root = cluster.management.secret;
    const std::string large = "Content-Length: 30000000\r\n";
    const std::string expect = "Expect: 100-continue\r\n";
    const std::string chunks = "Transfer-Encoding: chunked\r\n";
    const std::vector<std::array<std::string, 4>> rows{
        {"", "PUT /v1/operator/snapshot", "Content-Length: 1073741824\r\n", "403"},
        {writer, "PUT /v1/operator/snapshot", chunks, "403"},
        {"", "POST /v1/search", large + expect, "403"},
        {"", "PUT /v1/jobs", "Content-Length: 10\r\n", "403"},
        {"wrong", "PUT /v1/jobs", large, "403"},
        {reader, "PUT /v1/jobs", large, "403"},
        {reader, "PUT /v1/job/web/plan", chunks + expect, "403"},
        {writer, "PUT /v1/jobs?namespace=other", large + expect, "403"},
        {writer, "PUT /v1/acl/policy/p", large, "403"},
        {writer, "PUT /v1/jobs", large + expect, "100"},
        {writer, "PUT /v1/job/web/plan", chunks + expect, "100"},
        {reader, "PUT /v1/validate/job", chunks + expect, "100"},
        {reader, "POST /v1/search", large, "413"},
        {"", "PUT /v1/acl/login", "Content-Length: 100\r\n" + expect, "100"},
        {"", "PUT /v1/acl/bootstrap", large, "413"},
        {"", "GET /v1/agent/health", large, "413"}};
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        for (const auto& [token, line, headers, status] : rows)
            EXPECT_EQ(status_at(open_request(*agent, token, line, headers)), status) << line;
        EXPECT_TRUE(open_request(*agent, root, "PUT /v1/operator/snapshot",
                                 "Content-Length: 3000000000\r\n")
                        .receives("exceeds 2147483648 bytes (2 GiB)"));
    }
}

TEST(Bounds, a_body_that_needs_too_much_memory_to_parse_is_rejected) {
    AclCluster& cluster = AclCluster::shared();
    const auto put = [&](const std::string& body) {
        return send(cluster.server(), cluster.management.secret, "PUT", "/v1/jobs", body);
    };
    expect_answer(put("[" + repeated("0,", 1'000'000) + "0]"), 400, "33554432 bytes of memory");
    for (const char* group : {"{},", "null,"}) {
        expect_answer(
            put(R"({"Job":{"ID":"x","TaskGroups":[)" + repeated(group, 200'000) + "{}]}}"), 400,
            "the objects up to here take more than 33554432 bytes");
    }
    expect_answer(put(idle_job("padded") + std::string(2U << 20U, ' ')), 200, "JobModifyIndex");
}

TEST(Bounds, pagination_continues_past_an_id_that_is_invalid_in_a_header) {
    AclCluster& cluster = AclCluster::shared();
    const std::string& root = cluster.management.secret;
    for (const char* id : {"page-a", "page-b", "page-c%0A&\\u00e9", "page-d"})
        ASSERT_EQ(send(cluster.server(), root, "PUT", "/v1/jobs", idle_job(id)).status, 200U);
    const std::string list = "/v1/jobs?prefix=page-&per_page=1&next_token=";
    std::vector<std::string> ids, tokens{""};
    while (ids.size() < 5) {
        const auto page = send(cluster.node(), root, "GET", list + tokens.back());
        ids.push_back(text(items(json_of(page)).at(0), {"ID"}));
        const std::string* const next = io::find_header(page.headers, "X-Nomad-NextToken");
        if (next == nullptr) break;
        tokens.push_back(*next);
    }
    EXPECT_EQ(ids, (std::vector<std::string>{"page-a", "page-b", "page-c%0A&\u00e9", "page-d"}));
    EXPECT_EQ(tokens.at(1), "default.page-b");
    expect_answer(send(cluster.node(), root, "GET", list + "~_w"), 400, "next_token");
}

TEST(Bounds, a_web_socket_from_a_page_of_another_host_is_refused) {
    AclCluster& cluster = AclCluster::shared();
    const auto status_from = [&](const std::string& origin) {
        return status_at(
            open_request(cluster.server(), cluster.management.secret,
                         "GET /v1/client/allocation/" + cluster.allocation +
                             "/exec?ws_handshake=true&command=%5B%22true%22%5D",
                         "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13"
                         "\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nOrigin: " +
                             origin + "\r\n"));
    };
    for (const char* origin : {"http://other:4646", "http://agent", "null"})
        EXPECT_EQ(status_from(origin), "403") << origin;
    EXPECT_EQ(status_from("https://Agent:4646"), "101");
}

TEST(Bounds, slow_filters_block_neither_other_reads_nor_shutdown) {
    AclCluster cluster{{.nodes = 0}};
    const std::string& root = cluster.management.secret;
    Machine& agent = cluster.server();
    ASSERT_EQ(send(agent, root, "PUT", "/v1/jobs", idle_job("two")).status, 200U);
    const std::string slow =
        "/v1/jobs?filter=" + percent_encoded(repeated("any TaskGroups as g { ", 40) +
                                             "g.Name == x" + repeated(" }", 40));
    expect_answer(send(agent, root, "GET", slow), 400, "exceeds the limit of 10000000 steps");
    std::list<RawConnection> waiting;
    for (int i = 0; i < 80; ++i) waiting.push_back(open_request(agent, root, "GET " + slow));
    const auto is_answered = [](const RawConnection& one) {
        return !one.read(MSG_DONTWAIT | MSG_PEEK).empty();
    };
    ASSERT_TRUE(eventually([&] { return std::ranges::any_of(waiting, is_answered); }));
    expect_answer(send(agent, root, "GET", "/v1/jobs?filter=ID==two"), 200, "two");
    EXPECT_FALSE(std::ranges::all_of(waiting, is_answered)) << "the short read overtakes them";
    EXPECT_EQ(send(agent, "", "GET", "/v1/agent/health").status, 200U);
    EXPECT_EQ(agent.stop(), 0);
}

}  // namespace
}  // namespace drover::agent::cluster
