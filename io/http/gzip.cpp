#include "io/http/gzip.hpp"

#define ZLIB_CONST
#include <zlib.h>

#include <array>
#include <boost/beast/http/rfc7230.hpp>
#include <limits>

#include "engine/base/ensure.hpp"

namespace drover::io {

bool accepts_gzip(const HttpFields& request_headers) {
    const std::string* const header = find_header(request_headers, "Accept-Encoding");
    if (header == nullptr) return false;
    for (const auto& [coding, parameters] : boost::beast::http::ext_list{*header}) {
        if (!boost::beast::iequals(coding, "gzip")) continue;
        for (const auto& [name, value] : parameters) {
            if (boost::beast::iequals(name, "q"))
                return value.find_first_not_of("0.") != std::string_view::npos;
        }
        return true;
    }
    return false;
}

struct Gzip::Impl {
    std::string pack(std::string_view plain, int flush) {
        ENSURE(plain.size() <= std::numeric_limits<uInt>::max());
        stream.next_in = reinterpret_cast<const Bytef*>(plain.data());
        stream.avail_in = static_cast<uInt>(plain.size());
        std::string packed;
        std::array<char, std::size_t{16} << 10> buffer;
        do {
            stream.next_out = reinterpret_cast<Bytef*>(buffer.data());
            stream.avail_out = static_cast<uInt>(buffer.size());
            const int outcome = ::deflate(&stream, flush);
            ENSURE(outcome != Z_STREAM_ERROR);
            packed.append(buffer.data(), buffer.size() - stream.avail_out);
        } while (stream.avail_out == 0);
        return packed;
    }

    z_stream stream{};
};

Gzip::Gzip() : impl_{std::make_unique<Impl>()} {
    constexpr int window_and_gzip_frame = MAX_WBITS + 16;
    constexpr int memory_level = 8;  // zlib's default
    const int outcome = deflateInit2(&impl_->stream, Z_BEST_SPEED, Z_DEFLATED,
                                     window_and_gzip_frame, memory_level, Z_DEFAULT_STRATEGY);
    ENSURE(outcome == Z_OK);
}

Gzip::~Gzip() { ::deflateEnd(&impl_->stream); }

std::string Gzip::add(std::string_view plain) { return impl_->pack(plain, Z_SYNC_FLUSH); }

std::string Gzip::finish(std::string_view plain) {
    std::string packed = impl_->pack(plain, Z_FINISH);
    ::deflateReset(&impl_->stream);
    return packed;
}

}  // namespace drover::io
