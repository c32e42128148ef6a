// Tests ACLs on log streams, exec sessions and data migration: who may open them, and when they are
// closed.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <mutex>

#include "agent/client/disk/migration.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "agent/streams/migration_token.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/stream.pb.h"
#include "io/http/web_socket_client.hpp"
#include "io/transport/delimited.hpp"
#include "tests/e2e/security/acl/acl_cluster.hpp"
#include "tests/io/temporary_directory.hpp"
#include "tests/io/waiting.hpp"

namespace drover::agent::cluster {
namespace {

constexpr const char* both_exec_rights = R"("alloc-exec", "alloc-node-exec")";

// Collects the data received on a stream or WebSocket.
class Received {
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
        answer = std::move(
            io::WebSocketClient::open(
                options, target,
                {[this](const std::string& message) {
                     received.add(message);
                     const std::lock_guard inside{opening};
                     socket->next();
                 },
                 [] {}, [this](const io::WebSocketEnd& end) { received.end(end.reason); }})
                .value());
        if (!answer.client) return;
        socket.emplace(answer.client->socket());
        socket->next();
    }

    Received received;
    std::mutex opening;
    std::optional<io::WebSocket> socket;
    io::WebSocketClient::Answer answer;
};

std::string exec_target(const std::string& allocation, const std::string& command) {
    return "/v1/client/allocation/" + allocation + "/exec?command=" + percent_encoded(command);
}

struct RawStream {
    RawStream(AclCluster& cluster, const std::string& opening)
        : stream{cluster.transport().open_stream(
              io::Address{cluster.server().rpc()}, opening,
              {[to = received](const std::string& bytes) { to->add(bytes); },
               [to = received](const std::optional<Error>& error) {
                   to->end(error ? error->message : "");
               },
               [] {}})} {}

    std::shared_ptr<Received> received = std::make_shared<Received>();
    io::Stream stream;
};

// Returns pairs of an unauthorized token and the error message that it should get.
std::vector<std::pair<std::string, std::string>> bad_tokens(AclCluster& cluster,
                                                            const Uuid& allocation) {
    const Token revoked = cluster.token_with_capabilities(both_exec_rights);
    cluster.revoke(revoked);
    return {{"", "Permission denied"},
            {allocation.text(), "ACL token not found"},
            {revoked.secret, "ACL token not found"},
            {cluster.expired_token().secret, "Permission denied (ACL token expired)"},
            {cluster.token_with(R"(namespace "other" { policy = "write" })").secret,
             "Permission denied"},
            {foreign_identity(allocation.text()), "Permission denied"}};
}

std::vector<std::string> every_opening(const Uuid& node, const Uuid& allocation,
                                       const std::string& token) {
    std::vector<std::string> all{
        opening_for(node, ExecRequest{allocation, "main", {"/bin/true"}, false, token})};
    using Wanted = FileRequest::Wanted;
    for (const auto wanted :
         {Wanted::output, Wanted::listing, Wanted::info, Wanted::content, Wanted::kept}) {
        all.push_back(opening_for(node, FileRequest{.allocation = allocation,
                                                    .task = "main",
                                                    .stream = "stdout",
                                                    .wanted = wanted,
                                                    .token = token}));
    }
    using Kind = TaskRequest::Kind;
    for (const auto kind : {Kind::restart, Kind::signal, Kind::change_hours, Kind::tell_hours,
                            Kind::measure_allocation, Kind::collect_allocation, Kind::measure_node,
                            Kind::collect_node, Kind::tell_identity, Kind::renew_identity})
        all.push_back(
            opening_for(node, TaskRequest{.allocation = allocation, .kind = kind, .token = token}));
    return all;
}

void expect_guarded_streams(AclCluster& cluster, const Uuid& node, const Uuid& allocation) {
    const auto outcome = [&](const std::string& opening) {
        return RawStream{cluster, opening}.received->at_the_end();
    };
    FileRequest log{.allocation = allocation, .task = "main", .stream = "stdout"};
    for (const auto& [token, refusal] : bad_tokens(cluster, allocation)) {
        for (const std::string& opening : every_opening(node, allocation, token))
            EXPECT_PRED2(mentions, outcome(opening), refusal);
    }
    EXPECT_PRED2(mentions,
                 outcome(opening_for_migration(node, allocation, {"", node.raw(), "a guess"})),
                 "Permission denied");
    const ExecRequest command{allocation,
                              "main",
                              {"/bin/true"},
                              false,
                              cluster.token_with_capabilities(R"("alloc-exec")").secret};
    EXPECT_PRED2(mentions, outcome(opening_for(node, command)), "alloc-node-exec");

    const Token reader = cluster.token_with_capabilities(R"("read-logs")");
    log.token = reader.secret;
    log.task = "../main";
    EXPECT_PRED2(mentions, outcome(opening_for(node, log)), "no such task");
    log.task = "main";
    log.follow = true;
    const RawStream following{cluster, opening_for(node, log)};
    ASSERT_TRUE(eventually([&] { return mentions(following.received->so_far(), "hello"); }));
    cluster.revoke(reader);
    EXPECT_PRED2(mentions, following.received->at_the_end(), "ACL token not found");
}

TEST(Streams, a_server_forwards_only_authorized_streams) {
    AclCluster& cluster = AclCluster::shared();
    expect_guarded_streams(cluster, Uuid::from_text(cluster.node_id).value(),
                           Uuid::from_text(cluster.allocation).value());
}

// The node runs in the server's agent, so no forwarding agent checks the request first. This tests
// the node's own check.
TEST(Streams, a_node_serves_only_authorized_streams) {
    AclCluster cluster{{.nodes = 0, .server_runs_tasks = true}};
    const Json running = cluster.run_script("web", "echo hello; exec sleep 3600");
    expect_guarded_streams(cluster, Uuid::from_text(text(running, {"NodeID"})).value(),
                           Uuid::from_text(text(running, {"ID"})).value());
}

// The engine's tests cover the requests that the engine handles. This test covers the requests that
// the agent answers or rewrites before they reach the engine.
TEST(Requests, a_server_rejects_bad_tokens_and_ignores_identity_claims_of_the_sender) {
    AclCluster& cluster = AclCluster::shared();
    const Uuid allocation = Uuid::from_text(cluster.allocation).value();
    std::vector<schema::Request> requests(7);
    requests[0].mutable_query()->mutable_list_jobs();
    requests[1].mutable_query()->mutable_members();
    requests[2].mutable_query()->mutable_snapshot();
    requests[3].mutable_query()->set_variable("nomad/jobs/web");
    requests[4].mutable_query()->mutable_list_root_keys();
    requests[5].mutable_change_root_key()->mutable_add();
    requests[6].mutable_register_server()->mutable_server()->set_raft_id(7);
    for (const char* name : {secrets::workload_identity_call, secrets::node_identity_call,
                             secrets::introduction_call}) {
        schema::HostCall& call = *requests.emplace_back().mutable_host_call();
        call.set_name(name);
        call.set_payload(R"({"Task":"main","Identity":"default","Allocation":")" +
                         cluster.allocation + "\"}");
    }
    for (const auto& bad : bad_tokens(cluster, allocation)) {
        for (schema::Request request : requests) {
            request.mutable_authentication()->set_token(bad.first);
            for (int claim = 0; claim < 4; ++claim) {
                EXPECT_EQ(cluster.call(request).failure().code(),
                          static_cast<std::uint32_t>(Errc::permission_denied))
                    << request.ShortDebugString();
                request.set_forwarded(true);
                schema::Vouched& vouched = *request.mutable_authentication()->mutable_vouched();
                vouched.Clear();
                if (claim == 0) vouched.set_server(true);
                if (claim == 1) vouched.mutable_workload()->set_allocation_id(allocation.raw());
                if (claim == 2) vouched.set_node_id(Uuid::from_text(cluster.node_id)->raw());
            }
        }
    }
}

TEST(Requests, members_are_listed_with_node_read_but_not_for_an_unregistered_node) {
    AclCluster& cluster = AclCluster::shared();
    schema::Request request;
    request.mutable_query()->mutable_members();
    request.mutable_authentication()->set_token(
        cluster.token_with(R"(node { policy = "read" })").secret);
    EXPECT_EQ(cluster.call(request).members().members_size(), 1);
    request.mutable_authentication()->set_node_id("0123456789abcdef");
    request.mutable_authentication()->set_node_secret("any");
    request.mutable_authentication()->clear_token();
    EXPECT_EQ(cluster.call(request).members().members_size(), 0);
}

TEST(Streams, a_command_without_isolation_needs_both_rights_in_header_or_first_message) {
    AclCluster& cluster = AclCluster::shared();
    const Token allowed = cluster.token_with_capabilities(both_exec_rights);
    auto callers = bad_tokens(cluster, Uuid::from_text(cluster.allocation).value());
    callers.emplace_back(cluster.token_with_capabilities(R"("alloc-exec")").secret,
                         "Permission denied");
    callers.emplace_back(allowed.secret, R"("exit_code":0)");
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        for (const std::string& target :
             {exec_target(cluster.allocation, R"(["/bin/true"])"),
              "/v1/job/web/action?action=greet&allocID=" + cluster.allocation}) {
            for (const auto& [token, outcome] : callers) {
                SCOPED_TRACE(agent->name() + target);
                Session direct{*agent, token, target};
                if (token == allowed.secret) {
                    ASSERT_TRUE(direct.socket) << direct.answer.refusal.body;
                    EXPECT_PRED2(mentions, direct.received.at_the_end(), outcome);
                } else {
                    EXPECT_EQ(direct.answer.refusal.status, 403U);
                    EXPECT_EQ(direct.answer.refusal.body, outcome);
                }
                Session browser{*agent, "", target + "&ws_handshake=true"};
                ASSERT_TRUE(browser.socket);
                EXPECT_TRUE(
                    browser.socket->write(R"({"version":1,"auth_token":")" + token + "\"}"));
                EXPECT_PRED2(mentions, browser.received.at_the_end(), outcome);
            }
        }
    }
}

TEST(Streams, a_session_and_a_following_log_end_when_their_token_is_revoked) {
    AclCluster& cluster = AclCluster::shared();
    for (const Machine* agent : {&cluster.server(), &cluster.node()}) {
        const Token token =
            cluster.token_with_capabilities(both_exec_rights + std::string{R"(,"read-logs")"});
        Session session{*agent, token.secret, exec_target(cluster.allocation, R"(["/bin/cat"])")};
        ASSERT_TRUE(session.socket) << session.answer.refusal.body;
        std::atomic<bool> follows{false};
        auto log = std::async(std::launch::async, [&] {
            return agent->connect(token.secret)
                ->stream("GET",
                         "/v1/client/fs/logs/" + cluster.allocation +
                             "?task=main&type=stdout&follow=true",
                         "", [&](std::string_view) { return follows = true; });
        });
        EXPECT_TRUE(eventually([&] { return follows.load(); }));
        // Revoking another token wakes the ACL watches, but must not close these streams.
        cluster.revoke(cluster.token_with_capabilities(both_exec_rights));
        const std::string typed = base64_encoded("still here\n");
        EXPECT_TRUE(session.socket->write(R"({"stdin":{"data":")" + typed + "\"}}"));
        EXPECT_TRUE(eventually([&] { return mentions(session.received.so_far(), typed); }));
        cluster.revoke(token);
        EXPECT_PRED2(mentions, session.received.at_the_end(), "ACL token not found");
        const auto ended = log.get();
        ASSERT_FALSE(ended) << "a log that was cut off must not look whole";
        EXPECT_NE(ended.error().code, Errc::timed_out);
    }
}

TEST(Streams, a_node_without_access_control_follows_servers_that_have_it) {
    AclCluster cluster{{.nodes_have_acl = false}};
    const std::string id = text(cluster.run_script("web", "exec sleep 3600"), {"ID"});
    const Machine& node = cluster.node();
    const Token reader = cluster.token_with_capabilities(R"("read-job")");
    EXPECT_EQ(send(node, "", "PUT", "/v1/client/gc").status, 403U);
    EXPECT_EQ(send(node, "", "GET", "/v1/agent/self").status, 403U);
    EXPECT_EQ(send(node, reader.secret, "GET", "/v1/client/fs/ls/" + id).status, 403U);
    EXPECT_EQ(send(node, cluster.management.secret, "GET", "/v1/client/fs/ls/" + id).status, 200U);
    const Session session{node, reader.secret, exec_target(id, R"(["/bin/true"])")};
    EXPECT_EQ(session.answer.refusal.status, 403U);
    EXPECT_PRED2(mentions, node.logged(), "Set acl.enabled = true here");
}

// Checks that the migration token sent to the source node authorizes only this migration.
void expect_scoped_migration_token(AclCluster& cluster, const Machine& holder,
                                   const Json& replacement, const Json& first) {
    const auto id_in = [](const Json& json, const char* name) {
        return Uuid::from_text(text(json, {name})).value();
    };
    const Uuid earlier = id_in(first, "ID"), later = id_in(replacement, "ID");
    const Credential own{
        .node_id = id_in(replacement, "NodeID").raw(),
        .node_secret = content_of(holder.directory() / "data/client/secret-id").substr(0, 36)};
    const std::string opening = opening_for_migration(id_in(first, "NodeID"), earlier, own);
    EXPECT_FALSE(mentions(opening, own.node_secret));
    const std::string proof = read_opening(opening).value().credential.data_proof;
    const auto verdict = [&](const std::string& node, const Uuid& allocation,
                             const std::string& shown) {
        return cluster.call(*migration_token_check(node, allocation, shown)).failure().message();
    };
    EXPECT_EQ(verdict(own.node_id, earlier, proof), "");
    const std::string denied = "Permission denied";
    EXPECT_EQ(verdict(own.node_id, earlier, migration_token(own.node_secret, later)), denied);
    EXPECT_EQ(verdict(own.node_id, earlier, migration_token("", earlier)), denied);
    EXPECT_EQ(verdict(own.node_id, earlier, ""), denied);
    EXPECT_EQ(verdict(id_in(first, "NodeID").raw(), earlier, proof), denied);
    EXPECT_EQ(verdict(later.raw(), earlier, proof), denied) << "no such node";
    EXPECT_EQ(verdict(own.node_id, later, migration_token(own.node_secret, later)), denied)
        << "no heir";
}

TEST(Streams, a_migration_is_retried_if_the_servers_had_no_leader) {
    for (const Errc code : {Errc::no_leader, Errc::not_found}) {
        io::TransportOptions options;
        options.self = {io::Lane::general, "", "global", "heir", "", "test", 1, 1};
        const auto replacement = std::move(io::Transport::start(options, {}).value());
        options.self.node = "holder";
        options.listen = "127.0.0.1:0";
        io::TransportHandlers handlers;
        handlers.on_stream = [code](const io::Peer&, const std::string&, const io::Stream& stream) {
            schema::LogStreamPiece piece;
            piece.set_failure("refused");
            piece.set_failure_code(static_cast<std::uint32_t>(code));
            stream.start({[](const std::string&) {}, [](const std::optional<Error>&) {}, [] {}});
            EXPECT_TRUE(stream.write(io::delimited(piece)));
            stream.end();
        };
        const auto holder = std::move(io::Transport::start(options, handlers).value());
        const io::TemporaryDirectory folder;
        io::Collected<bool> is_for_good;
        Migrations arrivals{folder.path(),
                            [&](const Uuid&, const Uuid&, io::StreamHandlers told) {
                                return replacement->open_stream(io::Address{holder->address()},
                                                                "data", std::move(told));
                            },
                            [&](const client::Input& event) {
                                is_for_good.add(std::get<client::DataFetchFailed>(event).for_good);
                            }};
        arrivals.begin({});
        ASSERT_TRUE(is_for_good.wait_for_count(1));
        EXPECT_EQ(is_for_good.values(), std::vector{code == Errc::not_found});
    }
}

TEST(Streams, nodes_drain_themselves_and_fetch_data_without_showing_their_secrets) {
    AclCluster cluster{{.nodes = 2,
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
    const Json replacement = cluster.running_allocation("store", id);
    EXPECT_PRED2(mentions, starts_in(text(replacement, {"ID"})), id + "\n");

    Machine& holder = cluster.node(text(replacement, {"NodeName"}) == "node-1" ? 0 : 1);
    expect_scoped_migration_token(cluster, holder, replacement, first);
    EXPECT_EQ(holder.stop(), 0);
    EXPECT_PRED2(mentions, holder.logged(), "the drain has ended");
}

}  // namespace
}  // namespace drover::agent::cluster
