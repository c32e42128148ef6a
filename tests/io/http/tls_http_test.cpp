// Tests HTTPS: server and client certificate verification, and the errors when only one side uses
// TLS.
#include <gtest/gtest.h>
#include <sys/socket.h>

#include "io/http/http_client.hpp"
#include "io/http/http_server.hpp"
#include "tests/io/certificates.hpp"
#include "tests/io/raw_socket.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

using std::chrono::milliseconds;

void echo(const HttpRequest& request, const HttpResponder& responder) {
    responder.respond({200, {}, request.path + " " + request.body});
}

std::unique_ptr<HttpServer> serve(HttpServerOptions options, HttpServer::Handler handler = echo) {
    auto server = HttpServer::start(std::move(options), std::move(handler));
    EXPECT_TRUE(server) << server.error().message;
    return server ? std::move(*server) : nullptr;
}

class Https : public testing::Test {
protected:
    [[nodiscard]] HttpServerOptions encrypted() const {
        HttpServerOptions options;
        options.tls = authority_.credentials("server.global.nomad");
        return options;
    }
    [[nodiscard]] HttpClientOptions client_options(const HttpServer& server,
                                                   const std::string& scheme = "https://") const {
        HttpClientOptions options;
        options.address = scheme + server.address();
        options.https.files.ca_file = authority_.ca_file();
        return options;
    }
    // Returns the response body or the error message.
    static std::string ask(const HttpClientOptions& options) {
        const auto client = HttpClient::create(options);
        if (!client) return client.error().message;
        const auto answer = (*client)->request("GET", "/x");
        return answer ? answer->body : answer.error().message;
    }

    const TestAuthority authority_;
};

testing::AssertionResult holds(const std::string& text, const std::string& part) {
    if (text.contains(part)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << "\"" << part << "\" is not in: " << text;
}

TEST_F(Https, carries_small_and_large_requests_over_one_connection) {
    Collected<std::string> remotes;
    const auto server =
        serve(encrypted(), [&](const HttpRequest& request, const HttpResponder& responder) {
            remotes.add(request.remote);
            responder.respond({200, {}, request.body + request.body});
        });
    const auto client = *HttpClient::create(client_options(*server));
    for (const std::size_t size : {4UL, 20'000UL, 5'000'000UL, 0UL}) {
        const auto answer = client->request("POST", "/", std::string(size, 'b'));
        ASSERT_TRUE(answer) << answer.error().message;
        EXPECT_EQ(answer->body.size(), 2 * size);
    }
    EXPECT_EQ(remotes.values().front(), remotes.values().back());
}

TEST_F(Https, streams_and_detects_a_client_disconnect) {
    Collected<HttpBody> bodies;
    Collected<HttpResponder> unanswered;
    Collected<int> gone;
    const auto server =
        serve(encrypted(), [&](const HttpRequest& request, const HttpResponder& responder) {
            responder.on_disconnect([&] { gone.add(1); });
            if (request.path == "/stream") {
                const HttpBody body = responder.stream(200, {});
                EXPECT_TRUE(body.write("first"));
                bodies.add(body);
            } else {
                unanswered.add(responder);
            }
        });
    const auto client = *HttpClient::create(client_options(*server));
    std::string received;
    const auto streamed = client->stream("GET", "/stream", {}, [&](std::string_view piece) {
        received += piece;
        return false;
    });
    ASSERT_TRUE(streamed) << streamed.error().message;
    EXPECT_EQ(received, "first");
    EXPECT_TRUE(gone.wait_for_count(1));

    HttpClientOptions hasty = client_options(*server);
    hasty.silence_timeout = milliseconds{50};
    const auto silent = (*HttpClient::create(hasty))->request("GET", "/silent");
    ASSERT_FALSE(silent);
    EXPECT_EQ(silent.error().code, Errc::timed_out);
    EXPECT_TRUE(gone.wait_for_count(2));
}

TEST_F(Https, client_verifies_the_ca_and_the_server_name) {
    const auto server = serve(encrypted());
    HttpClientOptions options = client_options(*server);
    EXPECT_EQ(ask(options), "/x ");
    options.https.server_name = "server.global.nomad";
    EXPECT_EQ(ask(options), "/x ");
    options.https.server_name = "server.west.nomad";
    EXPECT_TRUE(
        holds(ask(options),
              "names server.global.nomad, localhost, 127.0.0.1, and not server.west.nomad"));
    const TestAuthority foreign;
    options = client_options(*server);
    options.https.files.ca_file = foreign.ca_file();
    EXPECT_TRUE(holds(ask(options), "signed by a CA that this side does not believe"));
    options.https.skips_verification = true;
    EXPECT_EQ(ask(options), "/x ");
    options.https.files.ca_file = "/nowhere/ca.pem";
    EXPECT_TRUE(holds(ask(options), "/nowhere/ca.pem: there is no such file"));
}

TEST_F(Https, may_ask_for_certificates) {
    HttpServerOptions asks = encrypted();
    asks.asks_for_certificates = true;
    const auto server = serve(asks);
    HttpClientOptions options = client_options(*server);
    EXPECT_TRUE(holds(ask(options), "the other side wants a certificate"));
    options.https.files = authority_.issue("operator", {.for_listening = false});
    EXPECT_EQ(ask(options), "/x ");
    const TestAuthority foreign;
    options.https.files = foreign.issue("operator");
    options.https.files.ca_file = authority_.ca_file();
    EXPECT_TRUE(holds(ask(options), "the other side refuses this one's certificate"));
}

TEST_F(Https, reports_a_scheme_mismatch_on_both_sides) {
    const auto encrypting = serve(encrypted());
    const auto plain = serve({});
    EXPECT_TRUE(holds(ask(client_options(*encrypting, "http://")), "write https:// in front"));
    EXPECT_TRUE(holds(ask(client_options(*plain)), "the other side does not speak TLS"));
}

TEST_F(Https, times_out_a_missing_handshake) {
    HttpServerOptions options = encrypted();
    options.handshake_timeout = milliseconds{20};
    const auto server = serve(options);
    const std::string address = server->address();
    const auto socket = connect_to("127.0.0.1", std::stoi(address.substr(address.rfind(':') + 1)));
    ASSERT_TRUE(socket.valid());
    char byte = 0;
    EXPECT_EQ(::recv(socket.get(), &byte, 1, 0), 0) << "the server has hung up";
}

}  // namespace
}  // namespace drover::io
