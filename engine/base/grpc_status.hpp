// The status codes of gRPC, in which plugins report the outcome of a call.
#pragma once

#include <array>
#include <cstdint>
#include <string>

namespace drover {

enum class GrpcCode : std::uint8_t {
    ok,
    cancelled,
    unknown,
    invalid_argument,
    deadline_exceeded,
    not_found,
    already_exists,
    permission_denied,
    resource_exhausted,
    failed_precondition,
    aborted,
    out_of_range,
    unimplemented,
    internal,
    unavailable,
    data_loss,
    unauthenticated,
};

[[nodiscard]] inline GrpcCode to_grpc_code(std::uint32_t number) {
    const bool is_known = number <= static_cast<std::uint32_t>(GrpcCode::unauthenticated);
    return is_known ? static_cast<GrpcCode>(number) : GrpcCode::unknown;
}

struct GrpcStatus {
    GrpcCode code{};
    std::string message{};

    [[nodiscard]] bool ok() const { return code == GrpcCode::ok; }
    // The call may or may not have had its effect, and a retry can succeed.
    [[nodiscard]] bool is_transient() const {
        return code == GrpcCode::cancelled || code == GrpcCode::deadline_exceeded ||
               code == GrpcCode::aborted || code == GrpcCode::unavailable;
    }
    [[nodiscard]] std::string text() const {
        constexpr std::array names{"OK",
                                   "Canceled",
                                   "Unknown",
                                   "InvalidArgument",
                                   "DeadlineExceeded",
                                   "NotFound",
                                   "AlreadyExists",
                                   "PermissionDenied",
                                   "ResourceExhausted",
                                   "FailedPrecondition",
                                   "Aborted",
                                   "OutOfRange",
                                   "Unimplemented",
                                   "Internal",
                                   "Unavailable",
                                   "DataLoss",
                                   "Unauthenticated"};
        const GrpcCode known = to_grpc_code(static_cast<std::uint32_t>(code));
        return message + " (" + names.at(static_cast<std::size_t>(known)) + ")";
    }
};

}  // namespace drover
