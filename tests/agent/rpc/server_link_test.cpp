#include "agent/rpc/server_link.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"

namespace drover::agent {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// A fake server that either answers each request or leaves it pending.
class FakeServer {
public:
    explicit FakeServer(std::string name, bool answers = true) : name_{std::move(name)} {
        io::TransportOptions options;
        options.listen = "127.0.0.1:0";
        options.self.node = name_;
        options.self.protocol_min = options.self.protocol_max = 1;
        io::TransportHandlers handlers;
        handlers.on_request = [this, answers](const io::Handshake&, const std::string& bytes,
                                              const io::Responder& responder) {
            responder.on_abandoned([this] { ++abandoned; });
            ++asked;
            schema::Response response;
            if (schema::Request request;
                is_cut_off && request.ParseFromString(bytes) && !request.has_query()) {
                response.mutable_failure()->set_code(static_cast<std::uint32_t>(Errc::no_leader));
                return responder.respond(response.SerializeAsString());
            }
            if (!answers) return kept_.push_back(responder);
            response.mutable_node_written()->set_status(name_);
            for (const auto& other : names_) {
                response.mutable_node_written()->add_servers()->set_address(other);
            }
            responder.respond(response.SerializeAsString());
        };
        transport_ = *io::Transport::start(std::move(options), std::move(handlers));
    }
    [[nodiscard]] std::string address() const { return transport_->address(); }
    // Sets the server addresses that its responses report. Call this before the first request.
    void name(std::vector<std::string> others) { names_ = std::move(others); }

    std::atomic<bool> is_cut_off{false};  // has no leader, so it rejects writes
    std::atomic<int> asked{0};
    std::atomic<int> abandoned{0};

private:
    std::string name_;
    std::vector<std::string> names_;
    std::vector<io::Responder> kept_;
    std::unique_ptr<io::Transport> transport_;
};

struct Answer {
    std::string text;  // the answering server's name, or the error
    bool never_sent{};
};

class ServerLinkTest : public testing::Test {
protected:
    void connect(std::vector<std::string> servers) {
        io::TransportOptions options;
        options.self.protocol_min = options.self.protocol_max = 1;
        transport_ = *io::Transport::start(std::move(options), {});
        link_ = std::make_unique<ServerLink>(*transport_, std::move(servers));
    }
    void TearDown() override { transport_.reset(); }

    std::future<Answer> ask(bool is_query, Duration timeout = seconds{30}) {
        auto request = std::make_shared<schema::Request>();
        if (is_query) {
            request->mutable_query()->mutable_leader();
        } else {
            request->mutable_update_node_status();
        }
        return ask(request, timeout);
    }
    std::future<Answer> ask(const server::RequestPtr& request, Duration timeout) {
        auto promise = std::make_shared<std::promise<Answer>>();
        asked_ =
            link_->ask(request, timeout,
                       [promise](const server::ResponsePtr& response, const std::string& why,
                                 bool never_sent) {
                           promise->set_value(
                               {response ? response->node_written().status() : why, never_sent});
                       });
        return promise->get_future();
    }

    std::unique_ptr<ServerLink> link_;
    std::unique_ptr<io::Transport> transport_;
    RequestHandle asked_{};
};

TEST_F(ServerLinkTest, tries_the_next_server_if_a_connection_is_refused) {
    FakeServer second{"second"};
    connect({"127.0.0.1:1", second.address()});
    EXPECT_EQ(ask(false).get().text, "second");
    EXPECT_EQ(link_->current(), second.address());
}

TEST_F(ServerLinkTest, reports_the_error_if_no_server_answers) {
    connect({"127.0.0.1:1"});
    const Answer answer = ask(false).get();
    EXPECT_TRUE(answer.never_sent);
    EXPECT_TRUE(answer.text.contains("127.0.0.1:1: ")) << answer.text;
}

TEST_F(ServerLinkTest, explains_that_the_serf_port_was_configured) {
    io::TransportOptions options;
    options.listen = "127.0.0.1:0";
    options.self.protocol_min = options.self.protocol_max = 1;
    const auto serf = *io::Transport::start(std::move(options), {});
    connect({serf->address()});
    const std::string why = ask(false).get().text;
    EXPECT_TRUE(why.contains(serf->address() + " is a server's serf port")) << why;
}

TEST_F(ServerLinkTest, retries_a_read_elsewhere_after_another_request_times_out) {
    FakeServer silent{"silent", false};
    FakeServer other{"other"};
    connect({silent.address(), other.address()});
    auto read = ask(true);
    auto heartbeat = ask(false, milliseconds{100});
    const Answer failed = heartbeat.get();
    EXPECT_FALSE(failed.never_sent);
    EXPECT_EQ(read.get().text, "other");
}

TEST_F(ServerLinkTest, moves_a_service_watch_away_from_a_server_without_a_leader) {
    FakeServer lonely{"lonely", false};
    FakeServer other{"other"};
    lonely.is_cut_off = true;
    connect({lonely.address(), other.address()});
    auto request = std::make_shared<schema::Request>();
    request->mutable_query()->set_service("web");
    request->mutable_query()->set_min_index(7);
    auto followed = ask(request, std::chrono::minutes{5});
    (void)ask(false).get();
    ASSERT_EQ(followed.wait_for(seconds{60}), std::future_status::ready);
    EXPECT_EQ(followed.get().text, "other");
}

TEST_F(ServerLinkTest, frees_an_abandoned_request_on_the_server_too) {
    FakeServer silent{"silent", false};
    connect({silent.address()});
    auto read = ask(true);
    while (silent.asked == 0) std::this_thread::yield();
    link_->abandon(asked_);
    while (silent.abandoned == 0) std::this_thread::yield();
    EXPECT_THROW(read.get(), std::future_error);  // the callback was destroyed
}

TEST_F(ServerLinkTest, learns_new_servers_and_falls_back_to_the_configured_one) {
    auto moving = std::make_unique<FakeServer>("moving");
    FakeServer configured{"configured"};
    configured.name({moving->address()});
    connect({configured.address()});
    EXPECT_EQ(ask(false).get().text, "configured");
    EXPECT_EQ(link_->current(), moving->address());
    EXPECT_EQ(ask(false).get().text, "moving");
    moving.reset();
    Answer answer;
    do {
        answer = ask(false).get();  // a write that was in flight fails and is not retried
    } while (answer.text != "configured");
}

TEST_F(ServerLinkTest, leaves_a_server_that_is_reported_to_have_moved) {
    FakeServer old{"old", false}, now{"now"}, configured{"configured", false};
    connect({configured.address()});
    const auto say = [&](const FakeServer& server) {
        schema::Response response;
        response.mutable_node_written()->add_servers()->set_address(server.address());
        link_->told(response.SerializeAsString());
    };
    say(old);
    auto read = ask(true);
    while (old.asked == 0) std::this_thread::yield();
    say(now);
    EXPECT_EQ(read.get().text, "now");
}

}  // namespace
}  // namespace drover::agent
