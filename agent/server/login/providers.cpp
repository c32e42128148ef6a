// Sends requests to identity providers with libcurl. See providers.hpp.
#include "agent/server/login/providers.hpp"

#include <algorithm>

#include "io/curl/http_loop.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::login {
namespace {

using schema::JsonValue;

constexpr Duration transfer_timeout = std::chrono::seconds{10};
constexpr std::size_t answer_bytes_max = 1U << 20U;
constexpr std::size_t documents_max = 128;
// Failures are cached briefly, so that a provider which is down does not tie up a worker for every
// login attempt.
constexpr Duration failure_cache_time = std::chrono::seconds{2};

std::string curl_error_text(CURLcode code) {
    if (code == CURLE_WRITE_ERROR) return "its answer is larger than 1 MiB";
    if (code == CURLE_OPERATION_TIMEDOUT) return "it did not answer within 10 s";
    if (code == CURLE_SSL_CACERT_BADFILE)
        return "the CA certificates cannot be read; check DiscoveryCaPem and JWKSCACert";
    if (code == CURLE_PEER_FAILED_VERIFICATION)
        return "its certificate is not trusted; check DiscoveryCaPem and JWKSCACert";
    return ::curl_easy_strerror(code);
}

// Returns only the error codes of RFC 6749, because free text from the provider could echo the
// client secret.
std::string oauth_error_in(const JsonValue& answer) {
    for (const char* code : {"invalid_request", "invalid_client", "invalid_grant", "invalid_scope",
                             "invalid_token", "unauthorized_client", "unsupported_grant_type"}) {
        if (text_member(answer, "error") == code) return std::string{" ("} + code + ")";
    }
    return {};
}

io::CurlResponse perform(const Endpoint& endpoint, const std::string& authorization,
                         const std::string& form, const std::atomic<bool>& stopping) {
    io::CurlRequest request{endpoint.url, transfer_timeout, answer_bytes_max};
    // The user info request, the only one with an access token, may return a JWT.
    request.headers.emplace_back(authorization.starts_with("Bearer ")
                                     ? "Accept: application/json, application/jwt"
                                     : "Accept: application/json");
    if (!authorization.empty()) request.headers.push_back("Authorization: " + authorization);
    if (!form.empty()) request.body = form;
    if (authorization.empty() && form.empty()) request.redirects_max = 3;
    request.tls.ca_pem = endpoint.authorities;
    return io::send_and_wait(std::move(request), stopping);
}

}  // namespace

bool lists(const JsonValue& json, std::string_view name, std::string_view expected) {
    const auto is_expected = [&](const JsonValue& one) {
        return one.text() != nullptr && *one.text() == expected;
    };
    const JsonValue* member = json.find(name);
    if (member == nullptr) return false;
    return member->array() != nullptr ? std::ranges::any_of(*member->array(), is_expected)
                                      : is_expected(*member);
}

Result<JsonValue> object_from(const Endpoint& endpoint, const std::string& text) {
    auto answer = schema::parse_json(text, {.depth = 32, .bytes = answer_bytes_max});
    if (answer && answer->object() != nullptr) return answer;
    return fail(Errc::internal, "the provider's " + endpoint.name +
                                    " cannot be used: its answer is not a JSON object");
}

Result<JsonValue> Providers::send(const Endpoint& endpoint, const std::string& authorization,
                                  const std::string& form) const {
    const auto text = send_for_text(endpoint, authorization, form);
    if (!text) return tl::unexpected{text.error()};
    return object_from(endpoint, *text);
}

Result<std::string> Providers::send_for_text(const Endpoint& endpoint,
                                             const std::string& authorization,
                                             const std::string& form) const {
    const std::string start = "the provider's " + endpoint.name + " cannot be used: ";
    if (std::ranges::any_of(authorization, [](char c) { return c < ' ' || c > '~'; }))
        return fail(Errc::internal, start + "the access token is not printable ASCII");
    io::CurlResponse transfer = perform(endpoint, authorization, form, stopping_);
    if (transfer.code != CURLE_OK)
        return fail(Errc::internal, start + curl_error_text(transfer.code));
    if (transfer.status == 200) return std::move(transfer.body);
    const auto answer = object_from(endpoint, transfer.body);
    const bool is_denial = !form.empty() && (transfer.status == 400 || transfer.status == 401 ||
                                             transfer.status == 403);
    return fail(is_denial ? Errc::permission_denied : Errc::internal,
                "the provider's " + endpoint.name + " answered HTTP " +
                    std::to_string(transfer.status) + (answer ? oauth_error_in(*answer) : ""));
}

Result<Document> Providers::document(const Endpoint& endpoint, Duration age_max) {
    const std::pair key{endpoint.url, endpoint.authorities};
    // Failures are cached under a separate key: unauthenticated callers can trigger a fetch, and
    // its failure must not evict valid keys.
    const std::pair failed{endpoint.url + '\n', endpoint.authorities};
    {
        const std::lock_guard lock{mutex_};
        for (const auto& [name, age] :
             {std::pair{key, age_max}, std::pair{failed, Duration{failure_cache_time}}}) {
            const auto cached = fetched_.find(name);
            if (cached != fetched_.end() && io::now() - cached->second.at < age)
                return cached->second.outcome;
        }
    }
    auto answer = send(endpoint, {}, {});
    Result<Document> outcome = std::move(answer).map(
        [](JsonValue json) { return std::make_shared<const JsonValue>(std::move(json)); });
    const std::lock_guard lock{mutex_};
    if (fetched_.size() >= documents_max) fetched_.clear();
    Fetched& kept = fetched_[outcome ? key : failed] = {io::now(), outcome};
    kept.bytes = outcome ? schema::print_json(**outcome).size() : 0;
    return outcome;
}

}  // namespace drover::agent::login
