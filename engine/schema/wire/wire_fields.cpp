// See wire_fields.hpp.
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::schema {
namespace {

using Wire = google::protobuf::internal::WireFormatLite;

}  // namespace

std::optional<WireField> find_field(std::string_view bytes, int number) {
    WireFields fields{bytes};
    while (const auto field = fields.next()) {
        if (field->number == number) return field;
        if (field->number > number) break;
    }
    return std::nullopt;
}

std::uint64_t fields_present(std::string_view bytes) {
    std::uint64_t present = 0;
    WireFields fields{bytes};
    while (const auto field = fields.next()) {
        if (field->number < 64) present |= std::uint64_t{1} << field->number;
    }
    return present;
}

std::size_t varint_size(std::uint64_t value) {
    std::size_t size = 1;
    for (; value >= 0x80U; value >>= 7U) ++size;
    return size;
}

std::size_t tag_size(int number) {
    return varint_size(Wire::MakeTag(number, Wire::WIRETYPE_LENGTH_DELIMITED));
}

std::size_t bytes_field_size(int number, std::size_t size) {
    return size == 0 ? 0 : tag_size(number) + varint_size(size) + size;
}

void append_varint(std::string& to, std::uint64_t value) {
    for (; value >= 0x80U; value >>= 7U) to += static_cast<char>(value | 0x80U);
    to += static_cast<char>(value);
}

void append_varint_field(std::string& to, int number, std::uint64_t value) {
    append_varint(to, Wire::MakeTag(number, Wire::WIRETYPE_VARINT));
    append_varint(to, value);
}

void begin_bytes_field(std::string& to, int number, std::size_t size) {
    append_varint(to, Wire::MakeTag(number, Wire::WIRETYPE_LENGTH_DELIMITED));
    append_varint(to, size);
}

void append_bytes_field(std::string& to, int number, std::string_view bytes) {
    begin_bytes_field(to, number, bytes.size());
    to += bytes;
}

}  // namespace drover::schema
