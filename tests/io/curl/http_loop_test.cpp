// Sends requests with CurlClient to a local server.
#include "io/curl/curl_client.hpp"

#include <gtest/gtest.h>

#include "io/http/http_server.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

CurlRequest local_request(const HttpServer& server, std::size_t body_bytes_max = 100) {
    CurlRequest request{"http://" + server.address(), std::chrono::seconds{20}, body_bytes_max};
    request.uses_proxy = false;
    return request;
}

TEST(CurlClient, returns_the_response_up_to_its_size_limit) {
    const auto server = HttpServer::start({}, [](const HttpRequest&, const HttpResponder& to) {
                            to.respond({307, {{"X-Index", "7"}, {"Location", "/there"}}, "moved"});
                        }).value();
    const std::atomic<bool> never;
    const CurlResponse response = send_and_wait(local_request(*server), never);
    EXPECT_EQ(response.status, 307);
    EXPECT_EQ(response.body, "moved");
    EXPECT_EQ(response.headers.at("x-index"), "7");
    EXPECT_EQ(Url::of(response.location).path, "/there");
    EXPECT_EQ(send_and_wait(local_request(*server, 4), never).code, CURLE_WRITE_ERROR);

    CurlRequest following = local_request(*server);
    following.redirects_max = 3;
    EXPECT_EQ(send_and_wait(following, never).code, CURLE_UNSUPPORTED_PROTOCOL) << "not https";
}

TEST(CurlClient, starts_the_next_request_of_a_lane_when_one_is_cancelled) {
    Collected<std::string> arrived;
    Collected<HttpResponder> unanswered;
    const auto server = HttpServer::start({}, [&](const HttpRequest& request, const auto& to) {
                            unanswered.add(to);
                            arrived.add(request.body);
                        }).value();
    Strand strand;
    CurlClient client{strand, 1};
    std::vector<CurlClient::Ticket> tickets;
    const auto send = [&](const char* body, const char* lane) {
        CurlRequest request = local_request(*server);
        request.body = body;
        request.lane = lane;
        strand.post([&, request] { tickets.push_back(client.send(request, [](const auto&) {})); });
    };
    send("first", "a");
    EXPECT_TRUE(arrived.wait_for_count(1));
    send("second", "a");
    send("other", "b");
    EXPECT_TRUE(arrived.wait_for_count(2));
    strand.post([&] { client.cancel(tickets.front()); });
    EXPECT_TRUE(arrived.wait_for_count(3));
    strand.stop();
    EXPECT_EQ(arrived.values(), (std::vector<std::string>{"first", "other", "second"}));
}

}  // namespace
}  // namespace drover::io
