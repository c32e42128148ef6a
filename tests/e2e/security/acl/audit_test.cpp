// Tests the audit log: its entries, its rotation, and the agent's behaviour when writes fail.
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>

#include "agent/api/http/audit_log.hpp"
#include "tests/e2e/security/acl/acl_cluster.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

// Returns the payload of the last OperationComplete entry for this method and endpoint, or null if
// the log has no such entry.
Json completion_of(const fs::path& file, const std::string& method, const std::string& endpoint) {
    Json found;
    std::istringstream lines{content_of(file)};
    for (std::string line; std::getline(lines, line);) {
        const Json payload = at(schema::parse_json(line).value_or(Json{}), {"payload"});
        if (text(payload, {"stage"}) == "OperationComplete" &&
            text(payload, {"request", "operation"}) == method &&
            text(payload, {"request", "endpoint"}) == endpoint)
            found = payload;
    }
    return found;
}

// Replaces the file with a directory, which makes writes fail even for root.
void block_file(const fs::path& file) {
    fs::remove(file);
    fs::create_directory(file);
}

TEST(Audit, an_agent_logs_who_did_what_and_refuses_requests_while_it_cannot) {
    AclCluster cluster{{.nodes = 0, .for_all = R"(
        audit {
          enabled = true
          filter "probes" {
            endpoints  = ["/v1/agent/health*", "/v1/nodes"]
            stages     = ["*"]
            operations = ["GET"]
          }
        }
        )"}};
    const Machine& agent = cluster.server();
    const fs::path file = agent.directory() / "data/audit/audit.log";
    const Token token = cluster.token_with_capabilities(R"("submit-job")");
    const std::string job = R"({"Job":{"ID":"web","Meta":{"password":"planted"},"TaskGroups":[
        {"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})";
    EXPECT_EQ(send(agent, token.secret, "PUT", "/v1/jobs?filter=planted", job).status, 200U);
    (void)send(agent, "", "GET", "/v1/acl/token/" + token.secret);
    (void)send(agent, token.secret, "GET", "/v1/job/" + token.secret + "?task=%22%0A%ff");
    (void)send(agent, "", "GET", "/v1/agent/health");
    EXPECT_EQ(send(agent, token.secret, "GET", "/v1/agent/self").status, 403U);
    ASSERT_TRUE(
        eventually([&] { return !completion_of(file, "GET", "/v1/agent/self").is_null(); }));

    const Json written = completion_of(file, "PUT", "/v1/jobs");
    EXPECT_EQ(text(written, {"auth", "caller"}), "token:" + token.accessor.text());
    EXPECT_EQ(text(written, {"request", "job"}), "web");
    EXPECT_EQ(text(written, {"request", "namespace", "id"}), "default");
    EXPECT_TRUE(text(written, {"request", "request_meta", "remote_address"}).starts_with("127."));
    EXPECT_EQ(number(written, {"response", "status_code"}), 200U);
    const Json refused = completion_of(file, "GET", "/v1/agent/self");
    EXPECT_EQ(text(refused, {"auth", "caller"}), "token:" + token.accessor.text());
    EXPECT_TRUE(text(refused, {"response", "error"}).starts_with("Permission denied: this needs"));
    const std::string whole = content_of(file);
    for (const std::string& part : std::vector<std::string>{token.secret, "planted", "health"})
        EXPECT_FALSE(whole.contains(part)) << part;
    std::istringstream lines{whole};
    std::size_t count = 0;
    for (std::string line; std::getline(lines, line); ++count)
        EXPECT_TRUE(schema::parse_json(line)) << line;
    EXPECT_EQ(count, 8U) << whole;
    EXPECT_EQ(fs::status(file).permissions(), fs::perms::owner_read | fs::perms::owner_write);

    const auto status = [&] { return send(agent, "", "GET", "/v1/regions").status; };
    block_file(file);
    EXPECT_TRUE(eventually([&] { return status() == 503; }));
    EXPECT_EQ(send(agent, "", "GET", "/v1/agent/health").status, 200U) << "it is not audited";
    fs::remove(file);
    EXPECT_TRUE(eventually([&] { return status() == 200; }));
}

TEST(Audit, entries_name_the_target_namespace_and_cover_early_rejections) {
    AclCluster cluster{{.nodes = 0, .for_all = "audit { enabled = true }\n"}};
    const Machine& agent = cluster.server();
    const fs::path file = agent.directory() / "data/audit/audit.log";
    const std::string& root = cluster.management.secret;
    const auto expect_line = [&](const std::string& token, const std::string& target,
                                 const std::string& body, unsigned status, const char* space) {
        const std::string path = target.substr(0, target.find('?'));
        EXPECT_EQ(send(agent, token, "PUT", target, body).status, status) << target;
        ASSERT_TRUE(eventually([&] { return !completion_of(file, "PUT", path).is_null(); }));
        const Json line = completion_of(file, "PUT", path);
        EXPECT_EQ(number(line, {"response", "status_code"}), status) << target;
        EXPECT_EQ(text(line, {"request", "namespace", "id"}), space) << target;
    };
    const std::string job = R"({"Job":{"ID":"web","Namespace":"shop","TaskGroups":[
        {"Name":"g","Tasks":[{"Name":"t","Driver":"mock_driver"}]}]}})";
    expect_line(root, "/v1/namespace", R"({"Name":"shop"})", 200, "shop");
    expect_line(root, "/v1/var/a?namespace=default", R"({"Namespace":"shop","Items":{"k":"v"}})",
                200, "shop");
    expect_line(root, "/v1/job/web/plan", job, 200, "shop");
    expect_line(root, "/v1/validate/job", job, 200, "shop");
    expect_line(root, "/v1/jobs", job, 200, "shop");
    const std::string so_far = content_of(file);
    EXPECT_EQ(so_far.find(R"("id":"default")", so_far.find("/v1/namespace")), std::string::npos)
        << "the first line of each request names the namespace too";
    std::string deployment;
    ASSERT_TRUE(eventually([&] {
        return !(deployment = text(cluster.get("/v1/job/web/deployment?namespace=shop"), {"ID"}))
                    .empty();
    }));
    expect_line(root, "/v1/deployment/fail/" + deployment, "", 200, "shop");
    expect_line(root, "/v1/var/large?namespace=shop", std::string(2U << 20U, ' '), 413, "shop");
    expect_line(root, "/v1/var/caf%e9", "{}", 400, "default");
    expect_line("", "/v1/operator/snapshot", std::string(200'000, ' '), 403, "default");
}

class AuditFiles : public testing::Test {
protected:
    Result<std::shared_ptr<AuditLog>> open() {
        settings_.path = file_;
        return AuditLog::open(settings_, "", [](const std::string&) {});
    }
    [[nodiscard]] std::set<fs::path> files() const {
        return {fs::directory_iterator{folder_}, fs::directory_iterator{}};
    }

    const ScratchFolder scratch_;
    const fs::path folder_ = scratch_.path();
    const fs::path file_ = folder_ / "audit.log";
    AuditBlock settings_;
};

TEST_F(AuditFiles, a_full_file_is_rotated_between_lines_and_only_the_newest_are_kept) {
    settings_.rotate_bytes = 17;
    settings_.rotate_max_files = 2;
    std::ofstream{folder_ / "audit-notes.log"} << "";
    {
        const auto log = open().value();
        for (int i = 0; i < 9; ++i) log->add("line " + std::to_string(i) + "\n");
    }
    std::string kept;
    for (const fs::path& file : files()) kept += content_of(file) + "|";
    EXPECT_EQ(kept, "line 4\nline 5\n|line 6\nline 7\n||line 8\n|");
}

TEST_F(AuditFiles, an_old_file_is_rotated) {
    settings_.rotate_duration = std::chrono::nanoseconds{1};
    open().value()->add("first\n");
    open().value()->add("second\n");
    EXPECT_EQ(files().size(), 2U);
    EXPECT_EQ(content_of(file_), "second\n");
}

TEST_F(AuditFiles, best_effort_admits_requests_and_counts_dropped_lines) {
    settings_.delivery_guarantee = "best-effort";
    block_file(file_);
    const auto log = open().value();
    for (int i = 0; i < 20; ++i) log->add(std::string((1U << 20) - 1, 'x') + "\n");
    EXPECT_TRUE(log->admits_requests());
    fs::remove(file_);
    EXPECT_TRUE(eventually([&] { return content_of(file_).ends_with("{\"lines\":4}}\n"); }));
}

TEST_F(AuditFiles, a_wrong_setting_is_named) {
    block_file(file_);
    const auto blocked = open();
    ASSERT_FALSE(blocked);
    EXPECT_TRUE(blocked.error().message.starts_with("audit.sink.path: "));
    settings_.mode = "0680";
    EXPECT_TRUE(open().error().message.starts_with("audit.sink.mode is \"0680\""));
}

}  // namespace
}  // namespace drover::agent::cluster
