// The gzip coding of HTTP bodies, by zlib at its fastest level. The server compresses an answer
// that has the header "Vary: Accept-Encoding", if the request accepts gzip.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "io/http/http.hpp"

namespace drover::io {

// Whether the Accept-Encoding of a request names gzip, with a weight above 0.
[[nodiscard]] bool accepts_gzip(const HttpFields& request_headers);

// A smaller body gains next to nothing. A larger whole one would hold up the other work of its
// thread; long lists come as streams, which are compressed piece by piece.
[[nodiscard]] constexpr bool is_worth_gzip(std::size_t bytes) {
    return bytes >= 256 && bytes <= std::size_t{4} << 20;
}

// One body after the other; it holds some 256 KiB. One thread at a time may use it.
class Gzip {
public:
    Gzip();
    ~Gzip();
    Gzip(const Gzip&) = delete;
    Gzip& operator=(const Gzip&) = delete;

    // A reader can unpack all of `plain` from what was returned so far.
    [[nodiscard]] std::string add(std::string_view plain);
    // Ends the body. The next call begins a new one.
    [[nodiscard]] std::string finish(std::string_view plain = {});

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::io
