// Every answer of the API leaves through a gate. With access control it lets a success pass only if
// the servers have judged the request, so a route that forgets to ask them gives nothing away. It
// also tells the audit log how the request ended.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string_view>

#include "agent/api/http/audit_record.hpp"
#include "io/http/http_server.hpp"

namespace drover::agent {

// Any thread may use it.
class Gate {
public:
    // `record` is null for a request that is not audited.
    Gate(io::HttpResponder responder, bool is_open, std::unique_ptr<AuditRecord> record);

    // ---- as io::HttpResponder's; a success at a shut gate becomes a 403

    void respond(io::HttpResponse response) const;
    [[nodiscard]] io::HttpBody stream(unsigned status, io::HttpFields headers) const;
    [[nodiscard]] io::WebSocket upgrade(io::WebSocketHandlers handlers) const;
    void on_disconnect(std::function<void()> callback) const;

    // For a web socket whose first message brings the token. Its route calls conclude() once it
    // knows how the request ends.
    [[nodiscard]] io::WebSocket upgrade_for_token(io::WebSocketHandlers handlers) const;
    void conclude(unsigned status, std::string_view error = {}) const;

private:
    friend class Exchange;

    // False where it has answered the request with a refusal.
    [[nodiscard]] bool lets_pass(unsigned status) const;

    void add_common_headers(io::HttpFields& headers) const;

    io::HttpResponder responder_;
    io::HttpFields common_headers_;  // of every answer; set before any route runs
    std::atomic<bool> is_open_;
    std::unique_ptr<AuditRecord> record_;
};

// The header that says what a refused caller lacks.
constexpr const char* denied_header = "X-Drover-Denied";
// Nomad's clients compare the body of a refusal with this text.
constexpr std::string_view permission_denied = "Permission denied";

}  // namespace drover::agent
