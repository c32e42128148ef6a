// Messages on a stream, each preceded by its length as a varint: whole ones out of bytes that
// arrive as they like.
#pragma once

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/util/delimited_message_util.h>

#include <optional>
#include <string>
#include <utility>

#include "engine/base/result.hpp"

namespace drover::agent {

constexpr std::size_t piece_size_max = 1 << 20;
// The event of the last piece of an allocation's data.
constexpr const char* all_data_sent = "all data sent";

template <class Message>
class Pieces {
public:
    struct Piece {
        Message message;
        std::size_t size{};  // on the stream
    };

    void add(const std::string& bytes) {
        if (at_ > bytes_.size() / 2) bytes_.erase(0, std::exchange(at_, 0));
        bytes_ += bytes;
    }
    // None while the next one is not whole.
    Result<std::optional<Piece>> next() {
        const std::size_t left = bytes_.size() - at_;
        google::protobuf::io::CodedInputStream in{
            reinterpret_cast<const std::uint8_t*>(bytes_.data()) + at_, static_cast<int>(left)};
        std::uint32_t size = 0;
        if (!in.ReadVarint32(&size)) {
            if (left > 10) return damaged();
            return std::optional<Piece>{};
        }
        const auto prefix = static_cast<std::size_t>(in.CurrentPosition());
        if (size > piece_size_max) return damaged();
        if (left - prefix < size) return std::optional<Piece>{};
        Piece piece{{}, prefix + size};
        if (!piece.message.ParseFromArray(bytes_.data() + at_ + prefix, static_cast<int>(size)))
            return damaged();
        at_ += piece.size;
        return std::optional{std::move(piece)};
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

}  // namespace drover::agent
