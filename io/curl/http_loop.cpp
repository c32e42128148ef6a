#include "io/curl/http_loop.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

#include "engine/base/percent_encoding.hpp"
#include "engine/consul_vault/answers.hpp"
#include "io/curl/curl_client.hpp"

namespace drover::agent::external {
namespace {

constexpr std::string_view unix_scheme = "unix://";
constexpr std::size_t calls_max = 50'000;
// The limit of concurrent requests per server, not counting blocking queries. A Consul agent
// accepts 200 connections from one address.
constexpr std::size_t calls_at_once = 16;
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
    if (call.wait == Duration{}) request.lane = endpoint.address;
    if (endpoint.address.starts_with(unix_scheme))
        request.unix_socket = endpoint.address.substr(unix_scheme.size());
    io::Url url = base_url(endpoint);
    request.uses_proxy =
        url.host != "localhost" && url.host != "[::1]" && !url.host.starts_with("127.");
    if (url.scheme == "https" && !endpoint.server_name.empty())
        request.connect_to = std::exchange(url.host, endpoint.server_name) + ":" + url.port;
    request.url = url.origin() + url.path + call.target;
    if (!is_vault && !call.space.empty())
        request.url += (call.target.find('?') == std::string::npos ? "?ns=" : "&ns=") +
                       percent_encoded(call.space);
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

}  // namespace

class HttpLoop::Parts {
public:
    io::Strand strand;

    void stop() {
        strand.stop();
        while (!exchanges_.empty()) cancel(exchanges_.rbegin()->first);
    }

    Ticket after(Duration pause, Work work) {
        const Ticket ticket = ++tickets_;
        timers_[ticket] = strand.after(pause, [this, ticket, work = std::move(work)] {
            timers_.erase(ticket);
            work();
        });
        return ticket;
    }

    Ticket send(const Endpoint& endpoint, Call call, OnAnswer on_answer) {
        const auto refuse = [&](const char* why) {
            return after({}, [on_answer, why] { on_answer({.error = why}); });
        };
        if (has_control_character(call.token) || has_control_character(call.space))
            return refuse("a token or a namespace holds a control character");
        if (exchanges_.size() >= calls_max) return refuse("too many calls wait for an answer");
        const Ticket ticket = ++tickets_;
        exchanges_[ticket] = {endpoint, std::move(call), std::move(on_answer)};
        transmit(ticket, endpoint.product == Product::vault);
        return ticket;
    }

    void cancel(Ticket ticket) {
        if (const auto timer = timers_.extract(ticket)) strand.cancel(timer.mapped());
        if (const auto one = exchanges_.extract(ticket)) curl_.cancel(one.mapped().transfer);
    }

private:
    struct Exchange {
        Endpoint endpoint;
        Call call;
        OnAnswer on_answer;
        io::CurlClient::Ticket transfer{};
    };

    void transmit(Ticket ticket, bool follows_redirect) {
        Exchange& one = exchanges_.at(ticket);
        const auto then = [this, &one, ticket, follows_redirect](const io::CurlResponse& response) {
            const Answer answer = answer_of(one.endpoint, one.call, response);
            if (!follows_redirect || answer.status != temporary_redirect)
                return finish(ticket, answer);
            redirect(ticket, io::Url::of(response.location), answer);
        };
        one.transfer = curl_.send(curl_request(one.endpoint, one.call), then);
    }

    void finish(Ticket ticket, const Answer& answer) {
        exchanges_.extract(ticket).mapped().on_answer(answer);
    }

    // Follows a Vault standby's redirect to the active server. The token is sent to another host
    // only if the standby names that host as its leader, and never from HTTPS to plain HTTP.
    void redirect(Ticket ticket, const io::Url& to, const Answer& redirect_answer) {
        Exchange& one = exchanges_.at(ticket);
        const io::Url from = base_url(one.endpoint);
        if (to.scheme != "https" && to.scheme != from.scheme)
            return finish(ticket, redirect_answer);
        const auto follow = [this, &one, ticket, to] {
            one.endpoint.address = to.origin();
            transmit(ticket, false);
        };
        if (to.host == from.host) return follow();
        const Call inquiry{"GET", "/v1/sys/leader"};
        const auto then = [=, this, &one](const io::CurlResponse& response) {
            const Json leader = answer_of(one.endpoint, inquiry, response).json;
            if (io::Url::of(text_in(leader, "leader_address")).origin() == to.origin())
                return follow();
            finish(ticket, redirect_answer);
        };
        one.transfer = curl_.send(curl_request(one.endpoint, inquiry), then);
    }

    io::CurlClient curl_{strand, calls_at_once};
    Ticket tickets_{};
    std::map<Ticket, io::Strand::Timer> timers_;
    std::map<Ticket, Exchange> exchanges_;
};

Answer send_and_wait(const Endpoint& endpoint, const Call& call,
                     const std::atomic<bool>& stopping) {
    std::promise<Answer> answered;
    auto answer = answered.get_future();
    HttpLoop loop;
    loop.post(
        [&] { loop.send(endpoint, call, [&](const Answer& one) { answered.set_value(one); }); });
    while (answer.wait_for(std::chrono::milliseconds{100}) != std::future_status::ready) {
        if (stopping) return {.error = "the agent is stopping"};
    }
    return answer.get();
}

HttpLoop::HttpLoop() : parts_{std::make_unique<Parts>()} {}
HttpLoop::~HttpLoop() { stop(); }
void HttpLoop::stop() { parts_->stop(); }
void HttpLoop::post(Work work) const { parts_->strand.post(std::move(work)); }
void HttpLoop::cancel(Ticket ticket) { parts_->cancel(ticket); }

std::function<void(HttpLoop::Work)> HttpLoop::poster() const { return parts_->strand.poster(); }

HttpLoop::Ticket HttpLoop::after(Duration pause, Work work) {
    return parts_->after(pause, std::move(work));
}

HttpLoop::Ticket HttpLoop::send(const Endpoint& endpoint, Call call, OnAnswer on_answer) {
    return parts_->send(endpoint, std::move(call), std::move(on_answer));
}

}  // namespace drover::agent::external
