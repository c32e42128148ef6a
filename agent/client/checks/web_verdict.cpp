// Converts the outcome of a libcurl transfer to a check result. See web_request.hpp.
#include <google/protobuf/unknown_field_set.h>

#include <cerrno>

#include "agent/client/checks/web_request.hpp"
#include "io/os/socket.hpp"

namespace drover::agent {
namespace {

using client::ProbeResult;
using Verdict = ProbeResult::Outcome;

constexpr std::size_t grpc_frame_head_bytes = 5;

// A connection that closes without a response counts as refused. A container's port proxy accepts
// connections and closes them if nothing listens in the container.
bool was_turned_away(const WebExchange& exchange, CURLcode end, std::string_view reason) {
    if (exchange.is_answered) return false;
    if (end == CURLE_GOT_NOTHING || end == CURLE_RECV_ERROR || end == CURLE_SEND_ERROR) return true;
    return end == CURLE_SSL_CONNECT_ERROR && (reason.find("reset by peer") != reason.npos ||
                                              reason.find("SSL_ERROR_SYSCALL") != reason.npos ||
                                              reason.find("unexpected eof") != reason.npos);
}

ProbeResult failed_transfer(const io::CurlTransfer& transfer, const WebExchange& exchange,
                            const client::CheckTarget& target, CURLcode end) {
    const long error = transfer.socket_error();
    if (end == CURLE_COULDNT_CONNECT && error != 0 && !exchange.is_answered)
        return failed_connection(target, os::errno_of_socket_error(error));
    if (end == CURLE_OPERATION_TIMEDOUT) {
        if (target.check.type() == "tcp") return failed_connection(target, ETIMEDOUT);
        return {Verdict::critical, 0, "context deadline exceeded: no answer within the timeout"};
    }
    const std::string reason = transfer.error_text(end);
    return {was_turned_away(exchange, end, reason) ? Verdict::refused : Verdict::critical, 0,
            reason};
}

ProbeResult result_of_http(const io::CurlTransfer& transfer, const WebExchange& exchange,
                           const client::CheckTarget& target, CURLcode end) {
    const int status = transfer.status();
    // The status code decides the result even if reading the body fails. The exception is a
    // redirect whose target could not be fetched.
    const bool is_final = status / 100 != 3 || end == CURLE_OK || exchange.body_bytes > 0;
    if (status == 200) return {Verdict::passing, status, "nomad: http ok"};
    if (status > 200 && is_final)
        return {status < 400 ? Verdict::passing : Verdict::critical, status, exchange.body};
    ProbeResult result = failed_transfer(transfer, exchange, target, end);
    result.output = "nomad: \"" + exchange.shown + "\": " + result.output;
    return result;
}

std::string serving_status(const std::string& body) {
    google::protobuf::UnknownFieldSet fields;
    if (body.size() < grpc_frame_head_bytes || body[0] != '\0' ||
        !fields.ParseFromString(body.substr(grpc_frame_head_bytes)))
        return "not readable";
    std::uint64_t status = 0;
    for (int i = 0; i < fields.field_count(); ++i) {
        const auto& field = fields.field(i);
        if (field.number() == 1 && field.type() == field.TYPE_VARINT) status = field.varint();
    }
    constexpr std::array names{"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"};
    return status < names.size() ? names[status] : std::to_string(status);
}

ProbeResult result_of_grpc(const io::CurlTransfer& transfer, const WebExchange& exchange,
                           const client::CheckTarget& target, CURLcode end) {
    ProbeResult result{Verdict::critical, 0, {}};
    if (exchange.grpc_status == "0") {
        const std::string status = serving_status(exchange.body);
        if (status == "SERVING") return {Verdict::passing, 0, "nomad: grpc ok"};
        result.output = "the serving status is " + status;
    } else if (!exchange.grpc_status.empty()) {
        result.output = "the call failed with code " + exchange.grpc_status + " (" +
                        exchange.grpc_message + ")";
    } else if (end == CURLE_OK) {
        result.output =
            "the answer is no gRPC; its HTTP status is " + std::to_string(transfer.status());
    } else {
        result = failed_transfer(transfer, exchange, target, end);
    }
    result.output = "nomad: grpc " + endpoint_of(target) + ": " + result.output;
    return result;
}

}  // namespace

ProbeResult result_of_web_request(const io::CurlTransfer& transfer, const WebExchange& exchange,
                                  const client::CheckTarget& target, CURLcode end) {
    if (target.check.type() == "grpc") return result_of_grpc(transfer, exchange, target, end);
    if (target.check.type() != "tcp") return result_of_http(transfer, exchange, target, end);
    if (end != CURLE_OK) return failed_transfer(transfer, exchange, target, end);
    return {Verdict::passing, 0, "nomad: tcp ok"};
}

}  // namespace drover::agent
