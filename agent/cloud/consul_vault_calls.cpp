#include "agent/cloud/consul_vault_calls.hpp"

#include <algorithm>
#include <cctype>
#include <memory>
#include <utility>

#include "engine/base/percent_encoding.hpp"
#include "engine/consul_vault/answers.hpp"

namespace drover::agent::external {
namespace {

constexpr std::string_view unix_scheme = "unix://";
constexpr std::size_t calls_max = 50'000;
constexpr int temporary_redirect = 307;

io::Url base_url(const Endpoint& endpoint) {
    io::Url url = io::Url::of(endpoint.address.starts_with(unix_scheme) ? "http://localhost"
                                                                        : endpoint.address);
    if (url.path == "/") url.path.clear();
    return url;
}

bool has_control_character(const std::string& text) {
    return std::ranges::any_of(text, [](unsigned char c) { return std::iscntrl(c) != 0; });
}

io::CurlRequest curl_request(const Endpoint& endpoint, const Call& call) {
    const bool is_vault = endpoint.product == Product::vault;
    // Consul adds up to 1/16 of the wait as jitter.
    io::CurlRequest request{
        {}, endpoint.timeout + call.wait + call.wait / 16, call.answer_bytes_max};
    request.connect_timeout = endpoint.timeout;
    request.is_path_literal = true;
    request.user_password = endpoint.auth;
    request.tls = {endpoint.ca_file,   endpoint.ca_path,  {},
                   endpoint.cert_file, endpoint.key_file, endpoint.verifies};
    if (call.wait == Duration{}) request.lane = endpoint.address;  // blocking queries have no limit
    if (endpoint.address.starts_with(unix_scheme))
        request.unix_socket = endpoint.address.substr(unix_scheme.size());
    io::Url url = base_url(endpoint);
    request.uses_proxy =
        url.host != "localhost" && url.host != "[::1]" && !url.host.starts_with("127.");
    if (url.scheme == "https" && !endpoint.server_name.empty())
        request.connect_to = std::exchange(url.host, endpoint.server_name) + ":" + url.port;
    request.url = url.origin() + url.path + call.target;
    if (!is_vault && !call.space.empty())
        request.url += (!call.target.contains('?') ? "?ns=" : "&ns=") + percent_encoded(call.space);
    const auto add = [&](const char* name, const std::string& value) {
        if (!value.empty()) request.headers.push_back(name + value);
    };
    add(is_vault ? "X-Vault-Token: " : "X-Consul-Token: ", call.token);
    if (is_vault) add("X-Vault-Namespace: ", call.space);
    if (is_vault) add("X-Vault-Request: ", "true");
    if (call.method == "GET") return request;
    add("Content-Type: ", "application/json");
    request.body = call.body.is_null() ? "" : schema::print_json(call.body);
    request.method = call.method;
    return request;
}

Answer answer_of(const Endpoint& endpoint, const Call& call, const io::CurlResponse& response) {
    const std::string server =
        (endpoint.product == Product::vault ? "Vault at " : "Consul at ") + endpoint.address;
    if (response.code == CURLE_WRITE_ERROR)
        return {.error = server + " sent more than " +
                         std::to_string(call.answer_bytes_max >> 20U) + " MiB"};
    if (response.code != CURLE_OK)
        return {.error = server + " gave no answer: " + ::curl_easy_strerror(response.code)};
    return consul_vault::answer_to(call, server, response.status, response.headers, response.body);
}

// One call, through all of its requests. The callback of the current request owns it.
struct Exchange {
    io::HttpLoop& loop;
    io::HttpLoop::Ticket ticket;
    Endpoint endpoint;
    Call call;
    OnAnswer on_answer;
};
using ExchangePtr = std::shared_ptr<Exchange>;

void transmit(const ExchangePtr& one, bool follows_redirect);

// Follows a Vault standby's redirect to the active server. The token is sent to another host only
// if the standby names that host as its leader, and never from HTTPS to plain HTTP.
void follow_redirect(const ExchangePtr& one, const io::Url& to, const Answer& redirect) {
    const io::Url from = base_url(one->endpoint);
    if (to.scheme != "https" && to.scheme != from.scheme) return one->on_answer(redirect);
    const auto follow = [one, to] {
        one->endpoint.address = to.origin();
        transmit(one, false);
    };
    if (to.host == from.host) return follow();
    const Call inquiry{"GET", "/v1/sys/leader"};
    const auto then = [=](const io::CurlResponse& response) {
        const Json leader = answer_of(one->endpoint, inquiry, response).json;
        if (io::Url::of(text_in(leader, "leader_address")).origin() == to.origin()) return follow();
        one->on_answer(redirect);
    };
    one->loop.send(one->ticket, curl_request(one->endpoint, inquiry), then);
}

void transmit(const ExchangePtr& one, bool follows_redirect) {
    const auto then = [one, follows_redirect](const io::CurlResponse& response) {
        const Answer answer = answer_of(one->endpoint, one->call, response);
        if (!follows_redirect || answer.status != temporary_redirect) return one->on_answer(answer);
        follow_redirect(one, io::Url::of(response.location), answer);
    };
    one->loop.send(one->ticket, curl_request(one->endpoint, one->call), then);
}

}  // namespace

io::HttpLoop::Ticket send_call(io::HttpLoop& loop, const Endpoint& endpoint, Call call,
                               OnAnswer on_answer) {
    const io::HttpLoop::Ticket ticket = loop.new_ticket();
    const auto reject = [&](const char* why) {
        loop.defer(ticket, [on_answer, why] { on_answer({.error = why}); });
        return ticket;
    };
    if (has_control_character(call.token) || has_control_character(call.space))
        return reject("a token or a namespace holds a control character");
    if (loop.open_requests() >= calls_max) return reject("too many calls wait for an answer");
    transmit(std::make_shared<Exchange>(
                 Exchange{loop, ticket, endpoint, std::move(call), std::move(on_answer)}),
             endpoint.product == Product::vault);
    return ticket;
}

Answer send_and_wait(const Endpoint& endpoint, const Call& call,
                     const std::atomic<bool>& stopping) {
    io::HttpLoop loop;
    const auto send = [&](OnAnswer then) { send_call(loop, endpoint, call, std::move(then)); };
    return loop.await<Answer>(send, stopping).value_or(Answer{.error = "the agent is stopping"});
}

}  // namespace drover::agent::external
