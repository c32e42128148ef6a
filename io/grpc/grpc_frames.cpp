#include "io/grpc/grpc_frames.hpp"

namespace drover::io {

std::string grpc_frame(std::string_view message) {
    std::string frame(1, '\0');
    for (const int shift : {24, 16, 8, 0}) frame += static_cast<char>(message.size() >> shift);
    return frame.append(message);
}

GrpcStatus GrpcFrameReader::read(std::string_view bytes, std::vector<std::string>& messages) {
    constexpr std::size_t header_bytes = 5;
    std::string_view rest = pending_.append(bytes);
    while (rest.size() >= header_bytes) {
        if (rest[0] != '\0') return {GrpcCode::internal, "the plugin sent a compressed message"};
        std::size_t size = 0;
        for (const char byte : rest.substr(1, 4))
            size = size << 8 | static_cast<unsigned char>(byte);
        if (size > grpc_message_bytes_max)
            return {GrpcCode::resource_exhausted, "the plugin sent a message of " +
                                                      std::to_string(size) +
                                                      " bytes; the limit is 4 MiB"};
        if (rest.size() < header_bytes + size) break;
        messages.emplace_back(rest.substr(header_bytes, size));
        rest.remove_prefix(header_bytes + size);
    }
    pending_.erase(0, pending_.size() - rest.size());
    return {};
}

}  // namespace drover::io
