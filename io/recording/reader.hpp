// Reads and decrypts a recording, one record at a time.
#pragma once

#include <fstream>

#include "io/recording/sealing.hpp"

namespace drover::io::recording {

class Reader {
public:
    [[nodiscard]] static Result<Reader> open(const std::string& file, std::string_view private_pem);

    // Returns nullopt at the end, also inside an unfinished record. An error names the step.
    [[nodiscard]] Result<std::optional<std::string>> next();
    [[nodiscard]] std::uint64_t percent_read() const { return offset_ * 100 / size_; }

private:
    Reader(std::ifstream in, RecordCipher cipher, std::uint64_t size)
        : in_{std::move(in)}, cipher_{std::move(cipher)}, size_{size} {}

    std::ifstream in_;
    RecordCipher cipher_;
    std::uint64_t size_, offset_{header_bytes}, records_{};
};

}  // namespace drover::io::recording
