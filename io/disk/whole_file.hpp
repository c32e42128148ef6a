// Reads a file that must not be truncated, such as a configuration file or a certificate.
#pragma once

#include <filesystem>
#include <string>

#include "io/disk/durable_file.hpp"

namespace drover::io {

// Like read_file(), but returns an error if the file is larger than `size_max` bytes.
[[nodiscard]] inline Result<std::string> read_whole_file(const std::filesystem::path& file,
                                                         std::size_t size_max) {
    auto bytes = read_file(file, 0, size_max + 1);
    if (!bytes || bytes->size() <= size_max) return bytes;
    constexpr std::size_t mib = std::size_t{1} << 20;
    std::error_code error;
    const auto size = std::filesystem::file_size(file, error);
    return fail(Errc::invalid_argument,
                file.string() + ": the file has " + std::to_string(error ? bytes->size() : size) +
                    " bytes, and the limit is " + std::to_string(size_max) +
                    (size_max % mib == 0 ? " (" + std::to_string(size_max / mib) + " MiB)" : ""));
}

}  // namespace drover::io
