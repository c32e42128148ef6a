// Reads integers of up to eight bytes.
#pragma once

#include <cstdint>
#include <string_view>

namespace drover::migration {

[[nodiscard]] inline std::uint64_t big_endian(std::string_view bytes) {
    std::uint64_t number = 0;
    for (const char byte : bytes) number = number << 8U | static_cast<unsigned char>(byte);
    return number;
}

[[nodiscard]] inline std::uint64_t little_endian(std::string_view bytes) {
    std::uint64_t number = 0;
    for (; !bytes.empty(); bytes.remove_suffix(1))
        number = number << 8U | static_cast<unsigned char>(bytes.back());
    return number;
}

}  // namespace drover::migration
