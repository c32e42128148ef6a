// Sends requests with HttpLoop to a local server.
#include "io/curl/http_loop.hpp"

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

TEST(HttpLoop, returns_the_response_up_to_its_size_limit) {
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

TEST(HttpLoop, starts_the_next_request_of_a_lane_when_one_is_cancelled) {
    Collected<std::string> arrived;
    Collected<HttpResponder> unanswered;
    const auto server = HttpServer::start({}, [&](const HttpRequest& request, const auto& to) {
                            unanswered.add(to);
                            arrived.add(request.body);
                        }).value();
    HttpLoop loop{1};
    const auto send = [&](HttpLoop::Ticket ticket, const char* body, const char* lane) {
        CurlRequest request = local_request(*server);
        request.body = body;
        request.lane = lane;
        loop.strand().post(
            [&, ticket, request] { loop.send(ticket, request, [](const auto&) {}); });
    };
    send(1, "first", "a");
    EXPECT_TRUE(arrived.wait_for_count(1));
    send(2, "second", "a");
    send(3, "other", "b");
    EXPECT_TRUE(arrived.wait_for_count(2));
    loop.strand().post([&] { loop.cancel(1); });
    EXPECT_TRUE(arrived.wait_for_count(3));
    loop.stop();
    EXPECT_EQ(arrived.values(), (std::vector<std::string>{"first", "other", "second"}));
}

TEST(HttpLoop, streams_both_bodies) {
    const auto server = HttpServer::start({}, [](const HttpRequest& request, const auto& to) {
                            to.respond({201, {}, request.method + " " + request.body});
                        }).value();
    std::string unsent = "chunks", received;
    CurlRequest request = local_request(*server, 0);
    request.read_body = [&](char* bytes, std::size_t) {
        const std::size_t count = unsent.copy(bytes, 2);
        unsent.erase(0, count);
        return static_cast<std::ptrdiff_t>(count);
    };
    request.on_body = [&](int status, std::string_view bytes) {
        received += bytes;
        return status == 201;
    };
    EXPECT_EQ(send_and_wait(request, false).code, CURLE_OK);
    EXPECT_EQ(received, "POST chunks");
}

TEST(HttpLoop, runs_a_deferred_rejection_unless_it_was_cancelled) {
    HttpLoop loop;
    const auto reject_two = [&](const std::function<void(int)>& then) {
        loop.defer(1, [] { ADD_FAILURE() << "it was cancelled"; });
        loop.defer(2, [then] { then(2); });
        loop.cancel(1);
    };
    EXPECT_EQ(loop.await<int>(reject_two), 2);
    EXPECT_EQ(loop.await<int>([](const auto&) {}, false, std::chrono::milliseconds{1}),
              std::nullopt);
}

}  // namespace
}  // namespace drover::io
