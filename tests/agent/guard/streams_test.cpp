// Logs, commands and data between agents: who may begin them, and when they end.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <mutex>

#include "agent/node_request.hpp"
#include "engine/schema/json_text.hpp"
#include "io/web_socket_client.hpp"
#include "tests/agent/guard/closed_cluster.hpp"

namespace drover::agent::cluster {
namespace {

constexpr const char* both_exec_rights = R"("alloc-exec", "alloc-node-exec")";

bool holds(const std::string& whole, const std::string& part) {
    return whole.find(part) != std::string::npos;
}

// What has come over a stream or a web socket.
class Heard {
public:
    void add(const std::string& bytes) {
        const std::lock_guard lock{mutex_};
        text_ += bytes;
    }
    void end(const std::string& reason) {
        add(reason);
        has_ended_ = true;
    }
    std::string so_far() {
        const std::lock_guard lock{mutex_};
        return text_;
    }
    std::string at_the_end() {
        EXPECT_TRUE(eventually([this] { return has_ended_.load(); })) << so_far();
        return so_far();
    }

private:
    std::mutex mutex_;
    std::string text_;
    std::atomic<bool> has_ended_{false};
};

struct Session {
    Session(const Machine& agent, const std::string& token, const std::string& target) {
        io::HttpClientOptions options;
        options.address = agent.url();
        if (!token.empty()) options.headers.emplace_back("X-Nomad-Token", token);
        const std::lock_guard lock{opening};
        answer =
            std::move(io::WebSocketClient::open(
                          options, target,
                          {[this](const std::string& message) {
                               heard.add(message);
                               const std::lock_guard inside{opening};
                               socket->next();
                           },
                           [] {}, [this](const io::WebSocketEnd& end) { heard.end(end.reason); }})
                          .value());
        if (!answer.client) return;
        socket.emplace(answer.client->socket());
        socket->next();
    }

    Heard heard;
    std::mutex opening;
    std::optional<io::WebSocket> socket;
    io::WebSocketClient::Answer answer;
};

std::string exec_target(const std::string& allocation, const std::string& command) {
    return "/v1/client/allocation/" + allocation + "/exec?command=" + io::percent_encode(command);
}

struct RawStream {
    RawStream(ClosedCluster& cluster, const std::string& opening)
        : stream{cluster.transport().open_stream(
              io::Address{cluster.server().rpc()}, opening,
              {[to = heard](const std::string& bytes) { to->add(bytes); },
               [to = heard](const std::optional<Error>& error) {
                   to->end(error ? error->message : "");
               },
               [] {}})} {}

    std::shared_ptr<Heard> heard = std::make_shared<Heard>();
    io::Stream stream;
};

void expect_guarded_streams(ClosedCluster& cluster, const Uuid& node, const Uuid& allocation) {
    const auto outcome = [&](const std::string& opening) {
        return RawStream{cluster, opening}.heard->at_the_end();
    };
    FileRequest log{.allocation = allocation, .task = "main", .stream = "stdout"};
    const Token foreign = cluster.token_with(R"(namespace "other" { policy = "write" })");
    for (const std::string& token : {std::string{}, foreign.secret}) {
        log.token = token;
        for (const std::string& opening :
             {opening_for(node, log),
              opening_for(node, FileRequest{.allocation = allocation,
                                            .wanted = FileRequest::Wanted::listing,
                                            .token = token}),
              opening_for(node, TaskWish{.allocation = allocation, .token = token}),
              opening_for(node, TaskWish{.allocation = allocation,
                                         .kind = TaskWish::Kind::measure_node,
                                         .token = token}),
              opening_for(node, CommandWish{allocation, "main", {"/bin/true"}, false, token}),
              opening_for_data(node, allocation, {token})})
            EXPECT_PRED2(holds, outcome(opening), "Permission denied");
    }
    EXPECT_PRED2(holds, outcome(opening_for_data(node, allocation, {"", node.raw(), "a guess"})),
                 "Permission denied");
    const CommandWish command{
        allocation, "main", {"/bin/true"}, false, cluster.token_that_may(R"("alloc-exec")").secret};
    EXPECT_PRED2(holds, outcome(opening_for(node, command)), "alloc-node-exec");

    const Token reader = cluster.token_that_may(R"("read-logs")");
    log.token = reader.secret;
    log.task = "../main";
    EXPECT_PRED2(holds, outcome(opening_for(node, log)), "no such task");
    log.task = "main";
    log.follow = true;
    const RawStream following{cluster, opening_for(node, log)};
    ASSERT_TRUE(eventually([&] { return holds(following.heard->so_far(), "hello"); }));
    cluster.revoke(reader);
    EXPECT_PRED2(holds, following.heard->at_the_end(), "ACL token not found");
}

TEST(Streams, a_server_passes_on_only_what_the_caller_may_have) {
    ClosedCluster& cluster = ClosedCluster::shared();
    expect_guarded_streams(cluster, Uuid::from_text(cluster.node_id).value(),
                           Uuid::from_text(cluster.allocation).value());
}

// No agent stands before this node, so its own check is what is tested.
TEST(Streams, a_node_serves_only_what_the_caller_may_have) {
    ClosedCluster cluster{{.nodes = 0, .server_runs_tasks = true}};
    const Json running = cluster.run_script("web", "echo hello; exec sleep 3600");
    expect_guarded_streams(cluster, Uuid::from_text(text(running, {"NodeID"})).value(),
                           Uuid::from_text(text(running, {"ID"})).value());
}

TEST(Streams, a_command_without_isolation_needs_both_rights_in_header_or_first_message) {
    ClosedCluster& cluster = ClosedCluster::shared();
    const Token allowed = cluster.token_that_may(both_exec_rights);
    const Token revoked = cluster.token_that_may(both_exec_rights);
    cluster.revoke(revoked);
    const std::vector<std::pair<std::string, std::string>> callers{
        {"", "Permission denied"},
        {cluster.node_id, "ACL token not found"},
        {revoked.secret, "ACL token not found"},
        {cluster.token_with(R"(namespace "other" { policy = "write" })").secret,
         "Permission denied"},
        {cluster.token_that_may(R"("alloc-exec")").secret, "Permission denied"},
        {allowed.secret, R"("exit_code":0)"}};
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        for (const std::string& target :
             {exec_target(cluster.allocation, R"(["/bin/true"])"),
              "/v1/job/web/action?action=greet&allocID=" + cluster.allocation}) {
            for (const auto& [token, outcome] : callers) {
                SCOPED_TRACE(agent->name() + target);
                Session direct{*agent, token, target};
                if (token == allowed.secret) {
                    ASSERT_TRUE(direct.socket) << direct.answer.refusal.body;
                    EXPECT_PRED2(holds, direct.heard.at_the_end(), outcome);
                } else {
                    EXPECT_EQ(direct.answer.refusal.status, 403U);
                    EXPECT_EQ(direct.answer.refusal.body, outcome);
                }
                Session browser{*agent, "", target + "&ws_handshake=true"};
                ASSERT_TRUE(browser.socket);
                EXPECT_TRUE(
                    browser.socket->write(R"({"version":1,"auth_token":")" + token + "\"}"));
                EXPECT_PRED2(holds, browser.heard.at_the_end(), outcome);
            }
        }
    }
}

TEST(Streams, a_session_and_a_following_log_end_when_their_token_is_revoked) {
    ClosedCluster& cluster = ClosedCluster::shared();
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        const Token token =
            cluster.token_that_may(both_exec_rights + std::string{R"(,"read-logs")"});
        Session session{*agent, token.secret, exec_target(cluster.allocation, R"(["/bin/cat"])")};
        ASSERT_TRUE(session.socket) << session.answer.refusal.body;
        std::atomic<bool> follows{false};
        auto log = std::async(std::launch::async, [&] {
            io::HttpClientOptions options;
            options.address = agent->url();
            options.silence_timeout = patience;
            return io::HttpClient::create(options).value()->stream(
                "GET",
                "/v1/client/fs/logs/" + cluster.allocation + "?task=main&type=stdout&follow=true",
                "", [&](std::string_view) { return follows = true; },
                {{"X-Nomad-Token", token.secret}});
        });
        EXPECT_TRUE(eventually([&] { return follows.load(); }));
        // A change of another token wakes the watches, and must not end them.
        cluster.revoke(cluster.token_that_may(both_exec_rights));
        const std::string typed = schema::base64("still here\n");
        EXPECT_TRUE(session.socket->write(R"({"stdin":{"data":")" + typed + "\"}}"));
        EXPECT_TRUE(eventually([&] { return holds(session.heard.so_far(), typed); }));
        cluster.revoke(token);
        EXPECT_PRED2(holds, session.heard.at_the_end(), "ACL token not found");
        const auto ended = log.get();
        ASSERT_FALSE(ended) << "a log that was cut off must not look whole";
        EXPECT_NE(ended.error().code, Errc::timed_out);
    }
}

TEST(Streams, a_node_without_access_control_follows_servers_that_have_it) {
    ClosedCluster cluster{{.nodes_have_acl = false}};
    const std::string id = text(cluster.run_script("web", "exec sleep 3600"), {"ID"});
    const Machine& node = cluster.node();
    const Token reader = cluster.token_that_may(R"("read-job")");
    EXPECT_EQ(send(node, "", "PUT", "/v1/client/gc").status, 403U);
    EXPECT_EQ(send(node, "", "GET", "/v1/agent/self").status, 403U);
    EXPECT_EQ(send(node, reader.secret, "GET", "/v1/client/fs/ls/" + id).status, 403U);
    EXPECT_EQ(send(node, cluster.management.secret, "GET", "/v1/client/fs/ls/" + id).status, 200U);
    const Session session{node, reader.secret, exec_target(id, R"(["/bin/true"])")};
    EXPECT_EQ(session.answer.refusal.status, 403U);
    EXPECT_PRED2(holds, content_of(node.log()), "Set acl.enabled = true here");
}

TEST(Streams, nodes_drain_themselves_and_fetch_data_with_their_own_secrets) {
    ClosedCluster cluster{{.nodes = 2,
                           .for_all = "leave_on_terminate = true\n",
                           .for_client = "drain_on_shutdown { force = true }\n"}};
    const Json first = cluster.run_script(
        "store", "echo $NOMAD_ALLOC_ID >> $NOMAD_ALLOC_DIR/data/starts; exec sleep 3600");
    const std::string id = text(first, {"ID"});
    const auto starts_in = [&](const std::string& allocation) {
        return send(cluster.server(), cluster.management.secret, "GET",
                    "/v1/client/fs/cat/" + allocation + "?path=alloc/data/starts")
            .body;
    };
    ASSERT_TRUE(eventually([&] { return starts_in(id) == id + "\n"; }));
    ASSERT_EQ(
        send(cluster.server(), cluster.management.secret, "PUT",
             "/v1/node/" + text(first, {"NodeID"}) + "/drain", R"({"DrainSpec":{"Deadline":-1}})")
            .status,
        200U);
    const Json heir = cluster.running_allocation("store", id);
    EXPECT_PRED2(holds, starts_in(text(heir, {"ID"})), id + "\n");

    Machine& holder = cluster.node(text(heir, {"NodeName"}) == "node-1" ? 0 : 1);
    EXPECT_EQ(holder.stop(), 0);
    EXPECT_PRED2(holds, content_of(holder.log()), "the drain has ended");
}

}  // namespace
}  // namespace drover::agent::cluster
