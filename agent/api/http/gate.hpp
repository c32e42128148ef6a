// Every API response passes through a Gate. With ACLs enabled, the gate allows a success only if
// the servers have authorised the request, so a route that forgets the check leaks nothing. The
// gate also reports the outcome to the audit log.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string_view>

#include "agent/api/http/audit_record.hpp"
#include "io/http/http_server.hpp"

namespace drover::agent {

// Thread-safe.
class Gate {
public:
    // `record` is null for a request that is not audited.
    Gate(io::HttpResponder responder, bool is_open, std::unique_ptr<AuditRecord> record);

    // ---- like io::HttpResponder, except that an unauthorised success becomes a 403

    void respond(io::HttpResponse response) const;
    [[nodiscard]] io::HttpBody stream(unsigned status, io::HttpFields headers) const;
    [[nodiscard]] io::WebSocket upgrade(io::WebSocketHandlers handlers) const;
    void on_disconnect(std::function<void()> callback) const;
    void defer(std::function<void()> work) const { responder_.defer(std::move(work)); }

    // Upgrades to a web socket whose first message carries the token. The route must call
    // conclude() once it knows the outcome.
    [[nodiscard]] io::WebSocket upgrade_for_token(io::WebSocketHandlers handlers) const;
    void conclude(unsigned status, std::string_view error = {}) const;

private:
    friend class Exchange;

    // Returns false, after sending a 403, if the response is an unauthorised success.
    [[nodiscard]] bool lets_pass(unsigned status) const;

    void add_common_headers(io::HttpFields& headers) const;

    io::HttpResponder responder_;
    io::HttpFields common_headers_;  // added to every response; set before the route runs
    std::atomic<bool> is_open_;
    std::unique_ptr<AuditRecord> record_;
};

// The response header that names the permission a denied caller lacks.
constexpr const char* denied_header = "X-Drover-Denied";
// Nomad's clients compare the body of a 403 response with this text.
constexpr std::string_view permission_denied = "Permission denied";

}  // namespace drover::agent
