// Iterates over the fields of a serialized protobuf message without parsing it.
//
// It never reads past the end, but it does not validate the bytes: it shortens a truncated field.
#pragma once

#include <google/protobuf/wire_format_lite.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drover::schema {

struct WireField {
    int number{};
    std::uint64_t value{};   // the value of a varint field
    std::string_view bytes;  // the payload of a string, bytes or message field
    std::string_view whole;  // the whole field, including its tag
};

class WireFields {
public:
    explicit WireFields(std::string_view bytes)
        : at_{bytes.data()}, end_{bytes.data() + bytes.size()} {}

    // Returns nullopt at the end, or at a protobuf group (groups occur only as unknown fields,
    // which come last). Inlined, so that the parts of a field that the caller ignores are never
    // computed.
    [[gnu::always_inline]] std::optional<WireField> next() {
        if (at_ == end_) return std::nullopt;
        using Wire = google::protobuf::internal::WireFormatLite;
        const char* const from = at_;
        const auto tag = static_cast<std::uint32_t>(varint());
        WireField field{Wire::GetTagFieldNumber(tag), 0, {}, {}};
        switch (Wire::GetTagWireType(tag)) {
            case Wire::WIRETYPE_VARINT:
                field.value = varint();
                break;
            case Wire::WIRETYPE_LENGTH_DELIMITED:
                field.bytes = take(varint());
                break;
            case Wire::WIRETYPE_FIXED64:
                field.bytes = take(8);
                break;
            case Wire::WIRETYPE_FIXED32:
                field.bytes = take(4);
                break;
            default:
                at_ = from;
                return std::nullopt;
        }
        field.whole = {from, static_cast<std::size_t>(at_ - from)};
        return field;
    }
    // The bytes after the last field read.
    [[nodiscard]] std::string_view rest() const {
        return {at_, static_cast<std::size_t>(end_ - at_)};
    }

private:
    // These are inlined, so that the position stays in a register.
    [[gnu::always_inline]] std::uint64_t varint() {
        if (at_ != end_ && static_cast<std::uint8_t>(*at_) < 0x80U)
            return static_cast<std::uint8_t>(*at_++);
        std::uint64_t value = 0;
        for (unsigned shift = 0; shift < 64 && at_ != end_; shift += 7) {
            const auto byte = static_cast<std::uint8_t>(*at_++);
            value |= static_cast<std::uint64_t>(byte & 0x7FU) << shift;
            if (byte < 0x80U) break;
        }
        return value;
    }
    [[gnu::always_inline]] std::string_view take(std::uint64_t size) {
        const std::string_view taken{at_, size < rest().size() ? size : rest().size()};
        at_ += taken.size();
        return taken;
    }

    const char* at_;
    const char* end_;
};

// Returns the first field with this number.
[[nodiscard]] std::optional<WireField> find_field(std::string_view bytes, int number);

// Returns a bit mask of the field numbers from 1 to 63 that are present.
[[nodiscard]] std::uint64_t fields_present(std::string_view bytes);

// Encoded sizes, in bytes. An empty bytes field is not written at all.
[[nodiscard]] std::size_t varint_size(std::uint64_t value);
[[nodiscard]] std::size_t tag_size(int number);
[[nodiscard]] std::size_t bytes_field_size(int number, std::size_t size);

void append_varint(std::string& to, std::uint64_t value);
void append_varint_field(std::string& to, int number, std::uint64_t value);
void append_bytes_field(std::string& to, int number, std::string_view bytes);
// Writes the tag and length of a field. The caller then appends `size` bytes.
void begin_bytes_field(std::string& to, int number, std::size_t size);

}  // namespace drover::schema
