#include "drivers/shared/container/runtime/runtime_client.hpp"

#include <unistd.h>

#include <future>
#include <utility>

#include "drivers/shared/container/runtime/api_version.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t reply_size_max = 64U << 20U;
constexpr std::string_view version_path = "/version";

// Podman's native API paths already contain their version.
bool needs_version(const HttpRequest& request) {
    return request.path != version_path && !request.path.starts_with("/v4.0.0/");
}

void set_message(io::CurlRequest& curl, const HttpRequest& request) {
    if (request.method != "POST") {
        if (request.method != "GET") curl.method = request.method;
    } else if (request.body_file >= 0) {
        curl.read_body = [file = request.body_file](char* bytes, std::size_t size) {
            return ::read(file, bytes, size);
        };
        curl.headers.emplace_back("Content-Type: application/x-tar");
    } else {
        curl.body = request.body;
        curl.headers.emplace_back("Content-Type: application/json");
    }
    curl.headers.insert(curl.headers.end(), request.headers.begin(), request.headers.end());
}

}  // namespace

// A request with its callbacks. It keeps its ticket if it is sent a second time.
struct RuntimeClient::Exchange {
    io::HttpLoop::Ticket ticket;
    HttpRequest request;
    OnData on_data;
    OnEnd on_end;
    std::string reply{};
    bool is_repeated{};

    bool receive(int status, std::string_view bytes) {
        if (on_data && status < 300) {
            on_data(bytes);
            return true;
        }
        if (reply.size() + bytes.size() > reply_size_max) return false;
        reply.append(bytes);
        return true;
    }
};

void RuntimeClient::stop() {
    loop_.stop();
    unsent_.clear();
}

std::uint64_t RuntimeClient::start(HttpRequest request, OnData on_data, OnEnd on_end) {
    const io::HttpLoop::Ticket ticket = loop_.new_ticket();
    post([this, exchange = std::make_shared<Exchange>(
                    Exchange{ticket, std::move(request), std::move(on_data), std::move(on_end)})] {
        begin(exchange);
    });
    return ticket;
}

std::string RuntimeClient::path_prefix() const {
    const int version = api_version_;
    return version == 0 ? std::string{} : "/v1." + std::to_string(version);
}

void RuntimeClient::begin(const ExchangePtr& exchange) {
    if (is_negotiated_ || !needs_version(exchange->request)) return send(exchange);
    if (unsent_.empty()) negotiate(exchange->request.timeout);
    unsent_.emplace(exchange->ticket, exchange);
}

// Requests /version and then sends the queued requests. end() parses every /version response.
void RuntimeClient::negotiate(Duration timeout) {
    if (timeout == Duration{}) timeout = std::chrono::minutes{1};
    start({.path = std::string{version_path}, .timeout = timeout}, {},
          [this](const Result<HttpReply>& reply) {
              for (const auto& [ticket, exchange] : std::exchange(unsent_, {})) {
                  if (reply) {
                      send(exchange);
                  } else if (exchange->on_end) {
                      exchange->on_end(reply);
                  }
              }
          });
}

void RuntimeClient::send(const ExchangePtr& exchange) {
    const HttpRequest& request = exchange->request;
    io::CurlRequest curl =
        address_.request_for(needs_version(request) ? path_prefix() + request.path : request.path);
    curl.timeout = request.timeout;
    set_message(curl, request);
    curl.on_body = std::bind_front(&Exchange::receive, exchange);
    loop_.send(exchange->ticket, std::move(curl),
               [this, exchange](const io::CurlResponse& response) { end(exchange, response); });
}

void RuntimeClient::cancel(std::uint64_t request) {
    // Cancel asynchronously, because the caller may be this request's own callback.
    post([this, request] {
        unsent_.erase(request);
        loop_.cancel(request);
    });
}

Result<HttpReply> RuntimeClient::call(HttpRequest request, const std::stop_token& given_up) {
    auto promise = std::make_shared<std::promise<Result<HttpReply>>>();
    auto reply = promise->get_future();
    const std::uint64_t number = start(std::move(request), {}, [promise](Result<HttpReply> got) {
        promise->set_value(std::move(got));
    });
    promise.reset();
    const std::stop_callback leave{given_up, [this, number] { cancel(number); }};
    try {
        return reply.get();
    } catch (const std::future_error&) {  // the request was canceled or the loop stopped
        return fail(Errc::overloaded,
                    given_up.stop_requested() ? "the request was given up" : "the agent is ending");
    }
}

void RuntimeClient::end(const ExchangePtr& exchange, const io::CurlResponse& response) {
    const HttpRequest& request = exchange->request;
    std::string reply = std::exchange(exchange->reply, {});
    const int status = response.code == CURLE_OK ? response.status : 0;
    if (status == 200 && request.path == version_path) {
        api_version_ = choose_api_version(reply);
        is_negotiated_ = true;
    }
    // After "client version 1.41 is too old", renegotiate and retry once. The runtime was upgraded,
    // and has not executed the request.
    if (status == 400 && !exchange->is_repeated && reply.find("client version") != reply.npos) {
        if (request.body_file >= 0) ::lseek(request.body_file, 0, SEEK_SET);
        exchange->is_repeated = true;
        is_negotiated_ = false;
        return begin(exchange);
    }
    if (!exchange->on_end) return;
    if (response.code == CURLE_OK) return exchange->on_end(HttpReply{status, std::move(reply)});
    const bool is_timeout = response.code == CURLE_OPERATION_TIMEDOUT;
    exchange->on_end(
        fail(is_timeout ? Errc::timed_out : Errc::overloaded, address_.no_answer(response.error)));
}

}  // namespace drover::drivers
