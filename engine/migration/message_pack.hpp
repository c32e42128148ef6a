// Reads MessagePack as Nomad writes it. The engine links no library for this, and a snapshot must
// be read while it is decompressed.
#pragma once

#include <functional>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::migration {

// Each call returns the next bytes, which stay valid until the following call, or none at the end.
using ByteSource = std::function<std::string_view()>;

class MessagePackReader {
public:
    static constexpr int depth_max = 100;
    static constexpr std::size_t memory_bytes_max = std::size_t{256} << 20;  // of one value

    explicit MessagePackReader(ByteSource source) : source_{std::move(source)} {}

    [[nodiscard]] bool is_at_end();
    // Strings, binaries and extensions become strings of any bytes. A float without a fraction
    // becomes an integer, as it does in JSON.
    [[nodiscard]] Result<schema::JsonValue> next();

private:
    using Json = schema::JsonValue;

    [[nodiscard]] Json value(int depth);
    [[nodiscard]] Json scalar(unsigned tag);
    [[nodiscard]] Json array(std::uint64_t count, int depth);
    [[nodiscard]] Json object(std::uint64_t count, int depth);
    [[nodiscard]] std::string bytes(std::uint64_t count);
    [[nodiscard]] std::uint64_t number(unsigned size);
    [[nodiscard]] bool spend(std::uint64_t bytes);
    Json refuse(const char* why);

    ByteSource source_;
    std::string_view rest_;
    std::uint64_t spent_{};
    const char* error_{};
};

[[nodiscard]] ByteSource source_of(std::string_view bytes);
[[nodiscard]] Result<schema::JsonValue> parse_message_pack(std::string_view bytes);

}  // namespace drover::migration
