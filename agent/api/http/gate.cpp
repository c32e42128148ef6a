// Blocks unauthorised successes, adds common headers and completes the audit record. See gate.hpp.
#include "agent/api/http/gate.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace drover::agent {
namespace {

constexpr unsigned switching_protocols = 101;

}  // namespace

Gate::Gate(io::HttpResponder responder, bool is_open, std::unique_ptr<AuditRecord> record)
    : responder_{std::move(responder)}, is_open_{is_open}, record_{std::move(record)} {}

bool Gate::lets_pass(unsigned status) const {
    if (status >= 300 || is_open_) return true;
    respond({403,
             {{"Content-Type", "text/plain; charset=utf-8"},
              {denied_header, "this route did not check the caller's permissions"}},
             std::string{permission_denied}});
    return false;
}

// A header that the route has set takes precedence, except that the values of Vary are combined.
void Gate::add_common_headers(io::HttpFields& headers) const {
    for (const auto& header : common_headers_) {
        const auto vary = std::ranges::find(headers, "Vary", &io::HttpFields::value_type::first);
        if (header.first == "Vary" && vary != headers.end()) {
            vary->second += ", " + header.second;
        } else if (io::find_header(headers, header.first) == nullptr) {
            headers.push_back(header);
        }
    }
}

void Gate::respond(io::HttpResponse response) const {
    if (!lets_pass(response.status)) return;
    const std::string* const lack =
        response.status == 403 ? io::find_header(response.headers, denied_header) : nullptr;
    if (lack == nullptr) {
        conclude(response.status, response.body);
    } else {
        conclude(response.status, response.body + ": " + *lack);
    }
    add_common_headers(response.headers);
    responder_.respond(std::move(response));
}

// If the gate has already sent a 403, the body and web socket returned below discard all writes.
io::HttpBody Gate::stream(unsigned status, io::HttpFields headers) const {
    if (lets_pass(status)) conclude(status);
    add_common_headers(headers);
    return responder_.stream(status, std::move(headers));
}

io::WebSocket Gate::upgrade(io::WebSocketHandlers handlers) const {
    if (lets_pass(switching_protocols)) conclude(switching_protocols);
    return responder_.upgrade(std::move(handlers));
}

io::WebSocket Gate::upgrade_for_token(io::WebSocketHandlers handlers) const {
    return responder_.upgrade(std::move(handlers));
}

void Gate::on_disconnect(std::function<void()> callback) const {
    responder_.on_disconnect(std::move(callback));
}

// Only the text of a permission error is logged. Other errors may quote the request's body.
void Gate::conclude(unsigned status, std::string_view error) const {
    if (!record_) return;
    const bool is_denial =
        status == 403 && (error.starts_with(permission_denied) || error.starts_with("ACL token "));
    record_->complete(status, is_denial ? error : std::string_view{});
}

}  // namespace drover::agent
