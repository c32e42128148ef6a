// Tests WebSockets between HttpServer and WebSocketClient: messages, backpressure and closing.
#include <gtest/gtest.h>

#include <optional>

#include "io/http/http_server.hpp"
#include "io/http/web_socket_client.hpp"
#include "tests/io/certificates.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

// Records the events of one end of a WebSocket, so that a test can wait for them.
class End {
public:
    [[nodiscard]] WebSocketHandlers handlers() {
        return {[this](std::string message) { messages_.add(std::move(message)); },
                [this] { rooms_.add(0); }, [this](WebSocketEnd end) { ends_.add(std::move(end)); }};
    }
    std::string message() {
        return messages_.wait_for_count(taken_ + 1) ? messages_.values().at(taken_++) : "none came";
    }
    WebSocketEnd end() {
        return ends_.wait_for_count(1) ? ends_.values().back() : WebSocketEnd{0, "no end was told"};
    }
    bool has_room() { return rooms_.wait_for_count(1); }
    std::size_t count() { return messages_.values().size() - taken_; }

private:
    Collected<std::string> messages_;
    std::size_t taken_ = 0;
    Collected<int> rooms_;
    Collected<WebSocketEnd> ends_;
};

// Each test runs once in plaintext and once over TLS.
class WebSocketTest : public testing::TestWithParam<bool> {
protected:
    void SetUp() override {
        HttpServerOptions options;
        if (GetParam()) options.tls = authority_.credentials("agent");
        auto started = HttpServer::start(
            std::move(options), [this](const HttpRequest& request, const HttpResponder& responder) {
                if (request.path == "/refused") return responder.respond({403, {}, "not you"});
                accepted_.emplace(responder.upgrade(there_.handlers()));
                accepted_->next();
            });
        ASSERT_TRUE(started) << started.error().message;
        server_ = std::move(*started);
        options_.address = (GetParam() ? "https://" : "http://") + server_->address();
        options_.https.files.ca_file = authority_.ca_file();
    }
    std::unique_ptr<WebSocketClient> open(const std::string& target = "/") {
        auto answer = WebSocketClient::open(options_, target, here_.handlers());
        EXPECT_TRUE(answer) << answer.error().message;
        if (!answer) return nullptr;
        refusal_ = answer->refusal;
        return std::move(answer->client);
    }

    const TestAuthority authority_;
    End there_, here_;
    std::optional<WebSocket> accepted_;
    std::unique_ptr<HttpServer> server_;
    HttpClientOptions options_;
    HttpResponse refusal_;
};

TEST_P(WebSocketTest, messages_arrive_whole_and_one_at_a_time) {
    const auto client = open();
    ASSERT_TRUE(client);
    const std::string large(std::size_t{3} << 20, 'x');
    ASSERT_TRUE(client->socket().write("one"));
    EXPECT_EQ(there_.message(), "one");
    if (!client->socket().write(large)) {  // the first message may still count as queued
        ASSERT_TRUE(here_.has_room());
        ASSERT_TRUE(client->socket().write(large));
    }
    client->socket().next();
    ASSERT_TRUE(accepted_->write("back"));
    EXPECT_EQ(here_.message(), "back");
    EXPECT_EQ(there_.count(), 0U) << "nobody has asked for the next one";
    accepted_->next();
    EXPECT_TRUE(there_.message() == large);
}

TEST_P(WebSocketTest, a_fast_writer_is_notified_when_the_queue_drains) {
    const auto client = open();
    ASSERT_TRUE(client);
    const std::string piece(std::size_t{512} << 10, 'x');
    std::size_t taken = 0;
    while (client->socket().write(piece)) ++taken;
    EXPECT_GE(taken, 2U);
    for (std::size_t i = 0; i < taken; ++i) {
        EXPECT_TRUE(there_.message() == piece);
        accepted_->next();
    }
    EXPECT_TRUE(here_.has_room());
    EXPECT_TRUE(client->socket().write(piece));
}

TEST_P(WebSocketTest, either_side_can_end_it_and_say_why) {
    {
        const auto client = open();
        ASSERT_TRUE(client);
        client->socket().next();
        ASSERT_TRUE(accepted_->write("last words"));
        accepted_->close(1011, "the task has ended");
        EXPECT_EQ(here_.message(), "last words");
        client->socket().next();
        const WebSocketEnd end = here_.end();
        EXPECT_EQ(end.code, 1011);
        EXPECT_EQ(end.reason, "the task has ended");
        EXPECT_FALSE(client->socket().write("too late"));
    }
    EXPECT_EQ(there_.end().code, 1011);
}

TEST_P(WebSocketTest, a_client_that_vanishes_is_noticed) {
    auto client = open();
    ASSERT_TRUE(client);
    client.reset();
    EXPECT_EQ(there_.end().code, 1006);
}

TEST_P(WebSocketTest, a_server_that_ends_is_noticed) {
    const auto client = open();
    ASSERT_TRUE(client);
    client->socket().next();
    server_.reset();
    EXPECT_EQ(here_.end().code, 1006);
    EXPECT_EQ(there_.end().code, 1006);
}

TEST_P(WebSocketTest, a_declined_upgrade_returns_the_http_response) {
    EXPECT_FALSE(open("/refused"));
    EXPECT_EQ(refusal_.status, 403U);
    EXPECT_EQ(refusal_.body, "not you");
}

TEST_P(WebSocketTest, a_request_without_upgrade_gets_400) {
    auto client = HttpClient::create(options_);
    ASSERT_TRUE(client);
    const auto answer = (*client)->request("GET", "/");
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_EQ(answer->status, 400U);
    EXPECT_TRUE(answer->body.contains("web socket")) << answer->body;
}

INSTANTIATE_TEST_SUITE_P(WebSockets, WebSocketTest, testing::Bool(), [](const auto& info) {
    return std::string{info.param ? "encrypted" : "plain"};
});

}  // namespace
}  // namespace drover::io
