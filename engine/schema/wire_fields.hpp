// The fields of a message in its bytes, one after the other.
//
// It reads what this program wrote itself: bytes that are no message do not get here.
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
    std::uint64_t value{};   // of a varint
    std::string_view bytes;  // of text, bytes and messages
    std::string_view whole;  // with its tag
};

class WireFields {
public:
    explicit WireFields(std::string_view bytes) : rest_{bytes} {}

    // None at the end, and where groups begin: these are unknown fields alone, and come last.
    // Inlined, since most callers use one part of a field and the rest is then never computed.
    [[gnu::always_inline]] std::optional<WireField> next() {
        if (rest_.empty()) return std::nullopt;
        using Wire = google::protobuf::internal::WireFormatLite;
        const std::string_view from = rest_;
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
                rest_ = from;
                return std::nullopt;
        }
        field.whole = from.substr(0, from.size() - rest_.size());
        return field;
    }
    // What comes after the field that was read last.
    [[nodiscard]] std::string_view rest() const { return rest_; }

private:
    // Nearly all of them take one byte.
    std::uint64_t varint() {
        if (rest_.empty() || static_cast<std::uint8_t>(rest_.front()) >= 0x80U)
            return long_varint();
        const auto value = static_cast<std::uint8_t>(rest_.front());
        rest_.remove_prefix(1);
        return value;
    }
    std::uint64_t long_varint();
    std::string_view take(std::uint64_t size) {
        const std::string_view taken = rest_.substr(0, size);
        rest_.remove_prefix(taken.size());
        return taken;
    }

    std::string_view rest_;
};

// The first of that number.
[[nodiscard]] std::optional<WireField> find_field(std::string_view bytes, int number);

// A bit for each number from 1 to 63 that is there.
[[nodiscard]] std::uint64_t fields_present(std::string_view bytes);

// How much they take; of a field without bytes nothing is written.
[[nodiscard]] std::size_t varint_size(std::uint64_t value);
[[nodiscard]] std::size_t tag_size(int number);
[[nodiscard]] std::size_t bytes_field_size(int number, std::size_t size);

void append_varint(std::string& to, std::uint64_t value);
void append_varint_field(std::string& to, int number, std::uint64_t value);
void append_bytes_field(std::string& to, int number, std::string_view bytes);
// So many bytes are to follow.
void begin_bytes_field(std::string& to, int number, std::size_t size);

}  // namespace drover::schema
