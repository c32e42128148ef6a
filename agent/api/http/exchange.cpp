#include "agent/api/http/exchange.hpp"

#include <algorithm>
#include <array>

#include "agent/api/http/cors.hpp"
#include "agent/api/http/web_interface.hpp"
#include "agent/api/json/page_token.hpp"
#include "drivers/shared/plugin/config.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/views/feeds.hpp"
#include "io/http/gzip.hpp"

namespace drover::agent {
namespace {

constexpr Duration wait_default = std::chrono::minutes{5};
constexpr Duration wait_max = std::chrono::minutes{5};
constexpr std::size_t printed_depth_max = 256;  // Protobuf nests at most 100 messages
constexpr std::size_t denied_bytes_max = 1024;
constexpr std::size_t usual_headers_max = 8;
// Clients and proxies reject a response with too large a header.
constexpr std::size_t warnings_max = 16;
constexpr std::size_t warned_name_bytes_max = 64;

// Nomad answers a conflict with 500, and its clients expect that on its own routes.
bool has_conflict_status(std::string_view path) {
    return (path.starts_with("/v1/node/") && path.ends_with("/fence")) ||
           path.starts_with("/v1/operator/rebalance") || path.starts_with("/v1/quota") ||
           path.starts_with("/v1/operator/regions") || path.starts_with("/v1/operator/upgrade");
}

unsigned status_of(const schema::Failure& failure, std::string_view path) {
    if (failure.message().starts_with("No path to region")) return 500;
    const auto code = static_cast<Errc>(failure.code());
    if (code == Errc::conflict && has_conflict_status(path)) return 409;
    return code == Errc::unsupported ? 501 : views::status_of({code, {}});
}

std::string error_text(const schema::Failure& failure, const io::HttpRequest& request) {
    if (failure.code() == static_cast<std::uint32_t>(Errc::no_leader)) return "No cluster leader";
    if (failure.message() != "alloc not found") return failure.message();
    // Nomad has three texts for this, and its clients match them.
    const auto& segments = request.segments;
    if (segments.size() >= 4 && segments[1] == "client")
        return "Unknown allocation \"" + (segments[2] == "fs" ? segments.back() : segments[3]) +
               '"';
    return request.path.ends_with("/stop") ? "allocation not found" : failure.message();
}

bool starts_with_any(std::string_view path, std::initializer_list<std::string_view> prefixes) {
    return std::ranges::any_of(prefixes, [&](auto prefix) { return path.starts_with(prefix); });
}

// Nomad's clients send these with PUT or POST, and take the answer for that of a read.
bool is_answered_as_read(std::string_view path) {
    return starts_with_any(path, {"/v1/search", "/v1/jobs/statuses"}) ||
           path.ends_with("/revert") || path.ends_with("/purge");
}

// The compressed size of an answer with a secret would help to guess it (BREACH). Events must reach
// their readers as plain lines.
bool may_be_compressed(std::string_view path) {
    return !starts_with_any(
        path, {"/v1/acl/", "/v1/var/", "/v1/agent/keyring", "/v1/client/identity", "/v1/event/"});
}

// The only routes that may succeed without the servers' judgement of their caller.
bool is_public(const io::HttpRequest& request) {
    constexpr std::array<std::string_view, 7> paths{
        "/v1/agent/health", "/v1/metrics",          "/v1/regions",     "/v1/status/leader",
        "/v1/status/peers", "/v1/operator/license", "/v1/openapi.json"};
    std::string_view path = request.path;
    if (path.starts_with("/ui/") || is_preflight(request)) return true;
    if (path.ends_with('/')) path.remove_suffix(1);
    return std::ranges::find(paths, path) != paths.end();
}

std::unique_ptr<AuditRecord> record_for(Backend& backend, const io::HttpRequest& request,
                                        const std::string& token) {
    if (!backend.audit_log()) return nullptr;
    return AuditRecord::of(backend.audit_log(), backend.mint(), request, token);
}

}  // namespace

Exchange::Exchange(Backend& backend, std::shared_ptr<ListCache> list_cache,
                   std::shared_ptr<OpenStreams> open_streams,
                   std::shared_ptr<ViewSockets> view_sockets, io::HttpRequest request,
                   io::HttpResponder responder)
    : backend_{backend},
      known_answers_{std::move(list_cache)},
      open_streams_{std::move(open_streams)},
      view_sockets_{std::move(view_sockets)},
      request_{std::move(request)},
      token_{token_of(request_)},
      gate_{std::move(responder), !backend.config().security.acl.enabled || is_public(request_),
            record_for(backend, request_, token_)} {
    // The first header of a name wins, so an operator can narrow the origins.
    for (const auto& [name, value] : backend.config().http_api_response_headers)
        gate_.common_headers_.emplace_back(name, value);
    for (auto& header : cross_origin_headers(request_))
        gate_.common_headers_.push_back(std::move(header));
    if (depends_on_referer(request_)) gate_.common_headers_.emplace_back("Vary", "Referer");
}

bool Exchange::admit() const {
    if (!gate_.record_ || gate_.record_->begin()) return true;
    fail(503, "this agent refuses requests while it cannot write its audit log; its log says why");
    return false;
}

// ---- parameters

const std::string* Exchange::parameter(std::string_view name) const {
    const std::string* const found = io::find_parameter(request_.query, name);
    if (found != nullptr) asked_for_.emplace(name);
    return found;
}

std::string Exchange::text(std::string_view name) const {
    const std::string* const found = parameter(name);
    return found == nullptr ? std::string{} : *found;
}

std::optional<bool> parse_truth(std::string_view told) {
    for (const std::string_view word : {"", "1", "t", "T", "true", "TRUE", "True"}) {
        if (told == word) return true;
    }
    for (const std::string_view word : {"0", "f", "F", "false", "FALSE", "False"}) {
        if (told == word) return false;
    }
    return std::nullopt;
}

std::optional<bool> Exchange::truth(std::string_view name, bool absent) {
    const std::string* const found = parameter(name);
    if (found == nullptr) return absent;
    if (const auto told = parse_truth(*found)) return told;
    fail(500, "Failed to parse value of \"" + std::string{name} + "\" (" + *found +
                  ") as a bool: invalid syntax");
    return std::nullopt;
}

std::optional<std::int64_t> Exchange::integer(std::string_view name, std::int64_t absent) {
    const std::string* const found = parameter(name);
    if (found == nullptr || found->empty()) return absent;
    if (const auto value = parse_number<std::int64_t>(*found)) return value;
    fail(500, "Failed to parse value of \"" + std::string{name} + "\" (" + *found +
                  ") as a int: invalid syntax");
    return std::nullopt;
}

// ---- answers

void Exchange::send(unsigned status, std::string body, io::HttpFields headers) const {
    if (status == 200 && !warning_.empty())
        headers.emplace_back("Warning", "299 - \"" + warning_ + "\"");
    if (status == 200) warn_of_idle_parameters(headers);
    gate_.respond({status, std::move(headers), std::move(body)});
}

void Exchange::warn_of_idle_parameters(io::HttpFields& headers) const {
    std::size_t warnings = 0;
    for (const auto& [name, value] : request_.query) {
        if (asked_for_.contains(name)) continue;
        if (++warnings > warnings_max) {
            headers.emplace_back("Warning", "299 - \"further parameters have no effect here\"");
            return;
        }
        headers.emplace_back("Warning",
                             "299 - \"the parameter " +
                                 percent_encoded(name.substr(0, warned_name_bytes_max)) +
                                 " has no effect here\"");
    }
}

// The first entry of a log changes no table: what has that index has never changed, and clients
// know that as 0. Nomad says 1 for the tables of access control.
std::string Exchange::index_text(const schema::Response& response) const {
    if (response.index() > 1) return std::to_string(response.index());
    // A watcher that is told 0 asks again at once, so 1 is said wherever clients allow it.
    const bool says_one = starts_with_any(
        request_.path, {"/v1/acl/", "/v1/var", "/v1/service", "/v1/volume", "/v1/plugin",
                        "/v1/namespace", "/v1/node/pool", "/v1/jobs/statuses", "/v1/operator/",
                        "/v1/view/"});
    return says_one ? "1" : "0";
}

void Exchange::send_failure(unsigned status, const std::string& text,
                            io::HttpFields headers) const {
    headers.emplace(headers.begin(), "Content-Type", "text/plain; charset=utf-8");
    const std::string opening = std::string{permission_denied} + ": ";
    if (status != 403 || !text.starts_with(opening)) return send(status, text, std::move(headers));
    // It may quote what the caller sent, and clients reject a header with control characters.
    std::string lack = text.substr(opening.size(), denied_bytes_max);
    std::ranges::replace_if(lack, [](char c) { return c < ' ' || c > '~'; }, '?');
    headers.emplace_back(denied_header, std::move(lack));
    send(status, std::string{permission_denied}, std::move(headers));
}

void Exchange::fail(unsigned status, const std::string& text) const {
    send_failure(status, status == 404 && text.empty() ? "resource not found" : text, {});
}

// Whoever looks for something that is not there yet can wait for it from this index on.
void Exchange::fail(const schema::Response& response) const {
    const schema::Failure& failure = response.failure();
    io::HttpFields headers;
    if (is_get() && failure.code() == static_cast<std::uint32_t>(Errc::not_found)) {
        headers = json_headers(&response, {});
        headers.erase(headers.begin());  // its Content-Type
    }
    send_failure(status_of(failure, request_.path), error_text(failure, request_),
                 std::move(headers));
}

io::HttpFields Exchange::json_headers(const schema::Response* response,
                                      const std::string& next_token) const {
    io::HttpFields headers;
    headers.reserve(usual_headers_max);
    headers.emplace_back("Content-Type", "application/json");
    if (may_be_compressed(request_.path)) headers.emplace_back("Vary", "Accept-Encoding");
    if (response == nullptr) return headers;
    headers.emplace_back("X-Nomad-Index", index_text(*response));
    if (!is_get() && !is_answered_as_read(request_.path)) return headers;
    headers.emplace_back("X-Nomad-KnownLeader", response->known_leader() ? "true" : "false");
    headers.emplace_back("X-Nomad-LastContact",
                         std::to_string(response->last_contact_ns() / 1'000'000));
    if (!next_token.empty())
        headers.emplace_back("X-Nomad-NextToken", public_page_token(next_token));
    return headers;
}

bool Exchange::wants_pretty() const {
    const std::string* const pretty = parameter("pretty");
    return pretty != nullptr && *pretty != "0";
}

void Exchange::answer(const schema::JsonValue& json, const schema::Response* response) const {
    send(200, schema::print_json(json, wants_pretty()),
         json_headers(response, response == nullptr ? "" : response->next_token()));
}

std::string Exchange::as_wanted(std::string json) const {
    if (!wants_pretty()) return json;
    const auto parsed = schema::parse_json(json, {.depth = printed_depth_max, .bytes = SIZE_MAX});
    return parsed ? schema::print_json(*parsed, true) : json;
}

void Exchange::answer_printed(std::string json, const schema::Response& response) const {
    send(200, as_wanted(std::move(json)), json_headers(&response, response.next_token()));
}

void Exchange::answer(const CachedListPtr& known, const schema::Response& response) const {
    io::HttpFields headers = json_headers(&response, known->next_token);
    if (known->is_gzip) headers.emplace_back("Content-Encoding", "gzip");
    warn_of_idle_parameters(headers);
    gate_.respond({200, std::move(headers), {}, {known, &known->body}});
}

// Kept so, a list is compressed once for all its watchers, and takes a tenth of the room.
CachedList Exchange::prepared(std::string body, const schema::Response& response) const {
    CachedList known{response.index(), response.next_token(), std::move(body)};
    known.is_gzip = io::is_worth_gzip(known.body.size()) && may_be_compressed(request_.path) &&
                    io::accepts_gzip(request_.headers);
    if (!known.is_gzip) return known;
    thread_local io::Gzip gzip;
    known.body = gzip.finish(known.body);
    return known;
}

io::HttpBody Exchange::begin_answer(const schema::Response& response) const {
    io::HttpFields headers = json_headers(&response, "");
    warn_of_idle_parameters(headers);
    return gate_.stream(200, std::move(headers));
}

void Exchange::answer_file(const std::string& bytes, io::HttpFields headers,
                           const schema::Response& response) const {
    headers.emplace_back("Content-Type", "application/octet-stream");
    headers.emplace_back("X-Nomad-Index", index_text(response));
    send(200, bytes, std::move(headers));
}

void Exchange::answer_empty(const schema::Response* response) const {
    io::HttpFields headers;
    if (response != nullptr) headers.emplace_back("X-Nomad-Index", index_text(*response));
    send(200, {}, std::move(headers));
}

// ---- the parameters of a read

bool Exchange::fill_query(schema::Request& request) {
    schema::Query& query = *request.mutable_query();
    if (const auto* index = parameter("index"); index != nullptr && !index->empty()) {
        const auto value = parse_number<std::uint64_t>(*index);
        if (!value) {
            fail(400, "Invalid index");
            return false;
        }
        query.set_min_index(*value);
    }
    Duration wait = wait_default;
    if (const auto* told = parameter("wait"); told != nullptr && !told->empty()) {
        const auto parsed = parse_duration(*told);
        if (!parsed || parsed->count() < 0) {
            fail(400, "Invalid wait time");
            return false;
        }
        wait = std::min(*parsed, wait_max);
    }
    query.set_wait_ns(query.min_index() == 0 ? 0 : wait.count());
    if (const auto* stale = parameter("stale")) {
        const auto told = parse_truth(*stale);
        if (!told) {
            fail(400, "Expect `true` or `false` for `stale` query string parameter");
            return false;
        }
        if (*told) request.set_consistency(schema::STALE);
    }
    const auto* const consistent = parameter("consistent");
    if (consistent != nullptr && parse_truth(*consistent).value_or(true) &&
        request.consistency() != schema::STALE) {
        request.set_consistency(schema::CONSISTENT);
    }
    const std::string page = text("per_page");
    const auto per_page = page.empty() ? 0 : parse_number<std::int64_t>(page);
    if (!per_page) {
        fail(400, "Expect a number for `per_page` query string parameter");
        return false;
    }
    const auto reverse = truth("reverse");
    if (!reverse) return false;
    query.set_per_page(
        static_cast<std::int32_t>(std::clamp<std::int64_t>(*per_page, 0, INT32_MAX)));
    query.set_reverse(*reverse);
    query.set_prefix(text("prefix"));
    const auto token = page_token_for_servers(text("next_token"));
    if (!token) {
        fail(400, "next_token is not valid for this list: pass the list's X-Nomad-NextToken");
        return false;
    }
    query.set_next_token(*token);
    if (query.filter().empty()) query.set_filter(text("filter"));
    return true;
}

}  // namespace drover::agent
