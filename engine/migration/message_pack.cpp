#include "engine/migration/message_pack.hpp"

#include <bit>
#include <cmath>
#include <utility>

#include "engine/base/numbers.hpp"

namespace drover::migration {
namespace {

// The first tag of each family. The following ones double the size of the number or the length.
enum Tag : std::uint8_t {
    fixed_map = 0x80,
    fixed_array = 0x90,
    fixed_string = 0xa0,
    nil = 0xc0,
    false_value = 0xc2,
    true_value = 0xc3,
    binary_8 = 0xc4,
    extension_8 = 0xc7,
    float_32 = 0xca,
    float_64 = 0xcb,
    unsigned_8 = 0xcc,
    signed_8 = 0xd0,
    fixed_extension = 0xd4,
    string_8 = 0xd9,
    array_16 = 0xdc,
    map_16 = 0xde,
    fixed_negative = 0xe0,
};

schema::JsonValue from_real(double real) {
    if (!std::isfinite(real)) return {};
    if (std::trunc(real) != real || std::abs(real) > 9e15) return real;
    return static_cast<std::int64_t>(real);
}

}  // namespace

bool MessagePackReader::is_at_end() {
    if (rest_.empty()) rest_ = source_();
    return rest_.empty();
}

Result<schema::JsonValue> MessagePackReader::next() {
    spent_ = 0;
    Json json = value(0);
    if (error_ != nullptr) return fail(Errc::corrupt, error_);
    return json;
}

schema::JsonValue MessagePackReader::refuse(const char* why) {
    if (error_ == nullptr) error_ = why;
    return {};
}

bool MessagePackReader::spend(std::uint64_t bytes) {
    spent_ += bytes;
    if (spent_ > memory_bytes_max) refuse("it takes more than 256 MiB, the limit for a record");
    return error_ == nullptr;
}

std::string MessagePackReader::bytes(std::uint64_t count) {
    std::string all;
    if (!spend(count)) return all;
    while (all.size() < count && !is_at_end()) {
        const std::string_view part = rest_.substr(0, count - all.size());
        all += part;
        rest_.remove_prefix(part.size());
    }
    if (all.size() < count) refuse("it is cut short");
    return all;
}

std::uint64_t MessagePackReader::number(unsigned size) { return big_endian(bytes(size)); }

schema::JsonValue MessagePackReader::value(int depth) {
    if (depth > depth_max) return refuse("it is nested more than 100 levels deep");
    const auto tag = static_cast<unsigned>(number(1));
    if (tag < fixed_map || tag >= fixed_negative) return int{static_cast<std::int8_t>(tag)};
    if (tag < fixed_array) return object(tag - fixed_map, depth);
    if (tag < fixed_string) return array(tag - fixed_array, depth);
    if (tag >= map_16) return object(number(2U << (tag - map_16)), depth);
    if (tag >= array_16) return array(number(2U << (tag - array_16)), depth);
    return scalar(tag);
}

schema::JsonValue MessagePackReader::scalar(unsigned tag) {
    const auto size_from = [tag](unsigned first) { return 1U << (tag - first); };
    if (tag < nil) return bytes(tag - fixed_string);
    if (tag >= string_8) return bytes(number(size_from(string_8)));
    if (tag >= fixed_extension) return bytes(1 + size_from(fixed_extension));
    if (tag >= signed_8) {
        const unsigned unused_bits = 64 - 8 * size_from(signed_8);
        return static_cast<std::int64_t>(number(size_from(signed_8)) << unused_bits) >> unused_bits;
    }
    if (tag >= unsigned_8) return number(size_from(unsigned_8));
    if (tag == float_64) return from_real(std::bit_cast<double>(number(8)));
    if (tag == float_32)
        return from_real(
            static_cast<double>(std::bit_cast<float>(static_cast<std::uint32_t>(number(4)))));
    if (tag >= extension_8) return bytes(1 + number(size_from(extension_8)));
    if (tag >= binary_8) return bytes(number(size_from(binary_8)));
    if (tag >= false_value) return tag == true_value;
    return tag == nil ? Json{} : refuse("it is not MessagePack");
}

schema::JsonValue MessagePackReader::array(std::uint64_t count, int depth) {
    Json::Array items;
    while (items.size() < count && spend(sizeof(Json))) items.push_back(value(depth + 1));
    return items;
}

schema::JsonValue MessagePackReader::object(std::uint64_t count, int depth) {
    Json::Object members;
    while (members.size() < count && spend(sizeof(Json::Member))) {
        const Json key = value(depth + 1);
        if (key.text() == nullptr && key.integer() == nullptr)
            return refuse("a key is neither a string nor an integer");
        members.emplace_back(key.text() != nullptr ? *key.text() : std::to_string(*key.integer()),
                             value(depth + 1));
    }
    return members;
}

ByteSource source_of(std::string_view bytes) {
    return [bytes]() mutable { return std::exchange(bytes, {}); };
}

Result<schema::JsonValue> parse_message_pack(std::string_view bytes) {
    return MessagePackReader{source_of(bytes)}.next();
}

}  // namespace drover::migration
