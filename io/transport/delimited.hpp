// Encodes and decodes length-delimited protobuf messages on a stream. Each message is preceded by
// its length as a varint, and may arrive split at any byte.
#pragma once

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/delimited_message_util.h>

#include <optional>
#include <string>
#include <utility>

#include "engine/base/result.hpp"

namespace drover::io {

constexpr std::size_t frame_size_max = 1 << 20;

template <class Message>
class DelimitedReader {
public:
    struct Frame {
        Message message;
        std::size_t size{};  // bytes on the stream, including the prefix
    };

    void add(const std::string& bytes) {
        if (at_ > bytes_.size() / 2) bytes_.erase(0, std::exchange(at_, 0));
        bytes_ += bytes;
    }
    // Returns nullopt until the next message has arrived completely.
    Result<std::optional<Frame>> next() {
        const std::size_t left = bytes_.size() - at_;
        google::protobuf::io::CodedInputStream in{
            reinterpret_cast<const std::uint8_t*>(bytes_.data()) + at_, static_cast<int>(left)};
        std::uint32_t size = 0;
        if (!in.ReadVarint32(&size)) {
            if (left > 10) return damaged();
            return std::optional<Frame>{};
        }
        const auto prefix = static_cast<std::size_t>(in.CurrentPosition());
        if (size > frame_size_max) return damaged();
        if (left - prefix < size) return std::optional<Frame>{};
        Frame frame{{}, prefix + size};
        if (!frame.message.ParseFromArray(bytes_.data() + at_ + prefix, static_cast<int>(size)))
            return damaged();
        at_ += frame.size;
        return std::optional{std::move(frame)};
    }

private:
    static tl::unexpected<Error> damaged() {
        return fail(Errc::corrupt, "the answer of the other agent cannot be decoded");
    }
    std::string bytes_;
    std::size_t at_{0};
};

template <class Message>
std::string delimited(const Message& message) {
    std::string out;
    google::protobuf::io::StringOutputStream stream{&out};
    google::protobuf::util::SerializeDelimitedToZeroCopyStream(message, &stream);
    return out;
}

}  // namespace drover::io
