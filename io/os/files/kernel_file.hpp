// Values that the kernel keeps in files, one a line.
#pragma once

#include <charconv>
#include <cstdint>
#include <string>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

// The first line; empty when there is none.
[[nodiscard]] inline std::string line_of(const std::string& path) {
    const auto text = read_file(path, 1U << 20U);
    return text ? text->substr(0, text->find('\n')) : std::string{};
}

// 0 where there is no number.
[[nodiscard]] inline std::int64_t number_in(const std::string& path) {
    const std::string line = line_of(path);
    std::int64_t number = 0;
    std::from_chars(line.data(), line.data() + line.size(), number);
    return number;
}

// In one piece, as the kernel wants it.
[[nodiscard]] Result<void> write_value(const std::string& folder, const std::string& file,
                                       const std::string& value);

}  // namespace drover::drivers
