// Compresses HTTP bodies with gzip, at zlib's fastest level. The server compresses a response that
// has the header "Vary: Accept-Encoding" if the request accepts gzip.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "io/http/http.hpp"

namespace drover::io {

// Whether the request's Accept-Encoding header lists gzip with a weight above 0.
[[nodiscard]] bool accepts_gzip(const HttpFields& request_headers);

// Compressing a smaller body saves almost nothing, and a larger one would block the thread for too
// long. Long lists are streamed, and streams are compressed chunk by chunk.
[[nodiscard]] constexpr bool is_worth_gzip(std::size_t bytes) {
    return bytes >= 256 && bytes <= std::size_t{4} << 20;
}

// Compresses one body at a time and holds about 256 KiB of state. Not thread-safe.
class Gzip {
public:
    Gzip();
    ~Gzip();
    Gzip(const Gzip&) = delete;
    Gzip& operator=(const Gzip&) = delete;

    // Compresses and flushes `plain`, so that the receiver can decompress everything added so far.
    [[nodiscard]] std::string add(std::string_view plain);
    // Ends the body. The next call starts a new body.
    [[nodiscard]] std::string finish(std::string_view plain = {});

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::io
