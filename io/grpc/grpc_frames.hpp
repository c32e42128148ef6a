// Frames the messages of a gRPC stream: a byte of flags, a 32-bit length, and the message.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/grpc_status.hpp"

namespace drover::io {

inline constexpr std::size_t grpc_message_bytes_max = std::size_t{4} << 20;

[[nodiscard]] std::string grpc_frame(std::string_view message);

class GrpcFrameReader {
public:
    // Appends each message that the bytes complete. An error is final.
    [[nodiscard]] GrpcStatus read(std::string_view bytes, std::vector<std::string>& messages);
    [[nodiscard]] bool is_inside_message() const { return !pending_.empty(); }

private:
    std::string pending_;
};

}  // namespace drover::io
