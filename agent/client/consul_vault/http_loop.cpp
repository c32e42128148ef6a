// See http_loop.hpp.
#include "agent/client/consul_vault/http_loop.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <deque>
#include <map>
#include <utility>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/text.hpp"
#include "io/curl/curl_multi.hpp"

namespace drover::agent::external {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t answer_bytes_max = std::size_t{32} << 20U;
constexpr std::size_t calls_max = 50'000;
// The limit of concurrent requests per server, not counting blocking queries. A Consul agent
// accepts 200 connections from one address.
constexpr std::size_t calls_at_once = 16;
constexpr std::size_t error_text_size_max = 300;
constexpr int temporary_redirect = 307;

struct Url {
    std::string scheme, host, port, path;

    [[nodiscard]] std::string origin() const { return scheme + "://" + host + ":" + port; }
};

Url split_url(const std::string& text) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{::curl_url(), ::curl_url_cleanup};
    if (::curl_url_set(url.get(), CURLUPART_URL, text.c_str(), CURLU_PATH_AS_IS) != CURLUE_OK)
        return {};
    const auto part = [&](CURLUPart which) {
        char* found = nullptr;
        (void)::curl_url_get(url.get(), which, &found, CURLU_DEFAULT_PORT);
        std::string copy = found == nullptr ? "" : found;
        ::curl_free(found);
        return copy;
    };
    return {part(CURLUPART_SCHEME), part(CURLUPART_HOST), part(CURLUPART_PORT),
            part(CURLUPART_PATH)};
}

struct Exchange {
    HttpLoop::Ticket ticket{};
    Endpoint endpoint;
    Call call;
    HttpLoop::OnAnswer on_answer;
    std::string lane{};  // empty for a blocking query
    bool is_redirected{};
    HttpLoop::Ticket inquiry{};  // the request that asks a standby for the active server
    std::string sent{}, received{};
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers{nullptr,
                                                                        ::curl_slist_free_all};
    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> route{nullptr,
                                                                      ::curl_slist_free_all};
    std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl{nullptr, ::curl_easy_cleanup};

    [[nodiscard]] std::string server() const {
        return (endpoint.product == Product::vault ? "Vault at " : "Consul at ") + endpoint.address;
    }
    [[nodiscard]] bool is_of_socket() const { return endpoint.address.starts_with("unix://"); }
    [[nodiscard]] Url base() const {
        Url url = split_url(is_of_socket() ? "http://localhost" : endpoint.address);
        if (url.path == "/") url.path.clear();
        return url;
    }
};

std::size_t keep_answer(char* bytes, std::size_t, std::size_t size, void* exchange) {
    std::string& received = static_cast<Exchange*>(exchange)->received;
    if (received.size() + size > answer_bytes_max) return 0;
    received.append(bytes, size);
    return size;
}

bool has_control_character(const std::string& text) {
    return std::ranges::any_of(text, [](unsigned char c) { return std::iscntrl(c) != 0; });
}

void set_tls_options(CURL* curl, const Endpoint& endpoint) {
    const auto or_null = [](const std::string& text) {
        return text.empty() ? nullptr : text.c_str();
    };
    if (!endpoint.ca_file.empty() || !endpoint.ca_path.empty()) {  // these replace the system's CAs
        ::curl_easy_setopt(curl, CURLOPT_CAINFO, or_null(endpoint.ca_file));
        ::curl_easy_setopt(curl, CURLOPT_CAPATH, or_null(endpoint.ca_path));
    }
    ::curl_easy_setopt(curl, CURLOPT_SSLCERT, or_null(endpoint.cert_file));
    ::curl_easy_setopt(curl, CURLOPT_SSLKEY, or_null(endpoint.key_file));
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, endpoint.verifies ? 1L : 0L);
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, endpoint.verifies ? 2L : 0L);
}

void set_destination(Exchange& one) {
    CURL* const curl = one.curl.get();
    Url url = one.base();
    if (one.is_of_socket()) {
        const std::string socket = one.endpoint.address.substr(std::string_view{"unix://"}.size());
        ::curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, socket.c_str());
    }
    if (url.host == "localhost" || url.host == "[::1]" || url.host.starts_with("127."))
        ::curl_easy_setopt(curl, CURLOPT_PROXY, "");
    if (url.scheme == "https" && !one.endpoint.server_name.empty()) {
        one.route.reset(::curl_slist_append(nullptr, ("::" + url.host + ":" + url.port).c_str()));
        ::curl_easy_setopt(curl, CURLOPT_CONNECT_TO, one.route.get());
        url.host = one.endpoint.server_name;
    }
    std::string target = one.call.target;
    if (one.endpoint.product == Product::consul && !one.call.space.empty())
        target += (target.find('?') == std::string::npos ? "?ns=" : "&ns=") +
                  percent_encoded(one.call.space);
    ::curl_easy_setopt(curl, CURLOPT_URL, (url.origin() + url.path + target).c_str());
    ::curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);
    ::curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
}

void set_request(Exchange& one) {
    CURL* const curl = one.curl.get();
    const Call& call = one.call;
    const bool is_vault = one.endpoint.product == Product::vault;
    one.headers.reset(::curl_slist_append(nullptr, "Expect:"));
    const auto add = [&](const char* name, const std::string& value) {
        if (!value.empty()) ::curl_slist_append(one.headers.get(), (name + value).c_str());
    };
    add(is_vault ? "X-Vault-Token: " : "X-Consul-Token: ", call.token);
    if (is_vault) add("X-Vault-Namespace: ", call.space);
    if (is_vault) add("X-Vault-Request: ", "true");
    if (call.method != "GET") {
        add("Content-Type: ", "application/json");
        one.sent = call.body.is_null() ? "" : schema::print_json(call.body);
        ::curl_easy_setopt(curl, CURLOPT_POSTFIELDS, one.sent.c_str());
        ::curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, call.method.c_str());
    }
    if (!one.endpoint.auth.empty())
        ::curl_easy_setopt(curl, CURLOPT_USERPWD, one.endpoint.auth.c_str());
    // Consul adds up to 1/16 of the wait as jitter.
    const Duration limit = one.endpoint.timeout + call.wait + call.wait / 16;
    const auto in_milliseconds = [](Duration time) {
        return static_cast<long>(std::chrono::ceil<milliseconds>(time).count());
    };
    ::curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, in_milliseconds(limit));
    ::curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, in_milliseconds(one.endpoint.timeout));
    ::curl_easy_setopt(curl, CURLOPT_HTTPHEADER, one.headers.get());
    ::curl_easy_setopt(curl, CURLOPT_USERAGENT, "drover");
    ::curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);  // cancelling does not wait for DNS
    ::curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
    ::curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, keep_answer);
    ::curl_easy_setopt(curl, CURLOPT_WRITEDATA, &one);
}

// Extracts the error text of a response. Vault returns a JSON list of errors, and Consul a line of
// text.
std::string error_text_in(const Exchange& one, const Json& json) {
    std::string text = json.is_null() ? one.received : "";
    for (const Json& error : items_of(member(json, "errors"))) {
        if (error.text() != nullptr) text += *error.text() + ' ';
    }
    for (const std::string* const secret : {&one.call.token, &one.call.hidden}) {
        for (std::size_t at = 0; !secret->empty() && at < error_text_size_max; ++at) {
            if (at < text.size() && text.compare(at, secret->size(), *secret) == 0)
                text.replace(at, secret->size(), "*");
        }
    }
    text = clean_text(text, error_text_size_max);
    std::ranges::replace_if(text, [](unsigned char c) { return std::iscntrl(c) != 0; }, ' ');
    while (text.ends_with(' ')) text.pop_back();
    return text.empty() ? text : ": " + text;
}

std::uint64_t number_in_header(const Exchange& one, const char* name) {
    std::uint64_t number = 0;
    curl_header* header = nullptr;
    if (::curl_easy_header(one.curl.get(), name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK) {
        const std::string_view digits = header->value;
        (void)std::from_chars(digits.data(), digits.data() + digits.size(), number);
    }
    return number;
}

Answer answer_of(const Exchange& one, CURLcode code) {
    if (code == CURLE_WRITE_ERROR) return {.error = one.server() + " sent more than 32 MiB"};
    if (code != CURLE_OK)
        return {.error = one.server() + " gave no answer: " + ::curl_easy_strerror(code)};
    long status = 0;
    ::curl_easy_getinfo(one.curl.get(), CURLINFO_RESPONSE_CODE, &status);
    Answer answer{static_cast<int>(status)};
    auto json = schema::parse_json(one.received);
    const bool is_garbage = !json && one.received.find_first_not_of(" \r\n") != std::string::npos;
    if (json) answer.json = std::move(*json);
    answer.index = number_in_header(one, "X-Consul-Index");
    answer.last_contact_ms = number_in_header(one, "X-Consul-LastContact");
    if (status / 100 != 2) {
        answer.error =
            one.server() + " answered " + std::to_string(status) + error_text_in(one, answer.json);
    } else if (is_garbage) {
        return {.error = one.server() + " answered with something other than JSON"};
    }
    return answer;
}

}  // namespace

class HttpLoop::Parts {
public:
    io::Strand strand;

    void stop() {
        strand.stop();
        for (auto& [ticket, one] : exchanges_) detach(one);
        exchanges_.clear();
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
        Exchange made{ticket, endpoint, std::move(call), std::move(on_answer)};
        if (made.call.wait == Duration{}) made.lane = endpoint.address;
        enqueue(exchanges_.emplace(ticket, std::move(made)).first->second);
        return ticket;
    }

    void cancel(Ticket ticket) {
        if (const auto timer = timers_.extract(ticket)) strand.cancel(timer.mapped());
        if (auto one = exchanges_.extract(ticket)) {
            cancel(one.mapped().inquiry);
            detach(one.mapped());
            begin_waiting();
        }
    }

private:
    struct Lane {
        std::size_t running{};
        std::deque<Ticket> waiting;
    };

    void enqueue(Exchange& one) {
        lanes_[one.lane].waiting.push_back(one.ticket);
        begin_waiting();
    }

    void detach(Exchange& one) {
        if (!one.curl) return;
        curl_.remove(one.curl.get());
        one.curl.reset();
        --lanes_[one.lane].running;
    }

    void begin_waiting() {
        for (auto& [name, lane] : lanes_) {
            while (!lane.waiting.empty() && (name.empty() || lane.running < calls_at_once)) {
                const auto found = exchanges_.find(lane.waiting.front());
                lane.waiting.pop_front();
                if (found == exchanges_.end()) continue;
                Exchange& one = found->second;
                one.curl.reset(::curl_easy_init());
                set_destination(one);
                set_request(one);
                set_tls_options(one.curl.get(), one.endpoint);
                curl_.add(one.curl.get(), [this, &one](CURLcode code) { take_answer(one, code); });
                ++lane.running;
            }
        }
    }

    void finish(Ticket ticket, const Answer& answer) {
        if (auto one = exchanges_.extract(ticket)) one.mapped().on_answer(answer);
    }

    // Follows a Vault standby's redirect to the active server. The token is sent to another host
    // only if the standby names that host as its leader, and never from HTTPS to plain HTTP.
    void redirect(Exchange& one, const Url& to, const Answer& redirect_answer) {
        const Url from = one.base();
        if (to.scheme != "https" && to.scheme != from.scheme)
            return finish(one.ticket, redirect_answer);
        const auto follow = [this, &one, to] {
            one.endpoint.address = to.origin();
            one.received.clear();
            one.is_redirected = true;
            enqueue(one);
        };
        if (to.host == from.host) return follow();
        one.inquiry = send(one.endpoint, {"GET", "/v1/sys/leader"},
                           [this, &one, follow, to, redirect_answer](const Answer& leader) {
                               const Url named = split_url(text_in(leader.json, "leader_address"));
                               if (named.origin() == to.origin()) return follow();
                               finish(one.ticket, redirect_answer);
                           });
        if (const auto entry = exchanges_.find(one.inquiry); entry != exchanges_.end())
            entry->second.is_redirected = true;
    }

    void take_answer(Exchange& one, CURLcode code) {
        const char* location = nullptr;
        ::curl_easy_getinfo(one.curl.get(), CURLINFO_REDIRECT_URL, &location);
        const Url to = location == nullptr ? Url{} : split_url(location);
        const Answer answer = answer_of(one, code);
        detach(one);
        begin_waiting();
        if (answer.status == temporary_redirect && one.endpoint.product == Product::vault &&
            !one.is_redirected)
            return redirect(one, to, answer);
        finish(one.ticket, answer);
    }

    io::CurlMulti curl_{strand};
    Ticket tickets_{};
    std::map<Ticket, io::Strand::Timer> timers_;
    std::map<Ticket, Exchange> exchanges_;
    std::map<std::string, Lane> lanes_;
};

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
