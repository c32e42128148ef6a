#include "agent/api/http/ui_bundle.hpp"

#include <zlib.h>

#include <map>
#include <sstream>

#include "engine/base/ensure.hpp"

// agent/main/embedded_ui.cpp defines these symbols.
// The labels keep macOS from adding an underscore to the names.
extern "C" [[gnu::weak]] const char drover_ui_bundle[] __asm__("drover_ui_bundle");
extern "C" [[gnu::weak]] const char drover_ui_bundle_end[] __asm__("drover_ui_bundle_end");

namespace drover::agent {

std::string UiFile::uncompressed() const {
    constexpr int gzip_window_bits = 16 + MAX_WBITS;
    std::string packed{gzip}, plain(size, '\0');
    z_stream stream{};
    stream.next_in = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_in = static_cast<uInt>(packed.size());
    stream.next_out = reinterpret_cast<Bytef*>(plain.data());
    stream.avail_out = static_cast<uInt>(plain.size());
    const bool is_whole = inflateInit2(&stream, gzip_window_bits) == Z_OK &&
                          ::inflate(&stream, Z_FINISH) == Z_STREAM_END;
    ::inflateEnd(&stream);
    ENSURE(is_whole);
    return plain;
}

const UiFile* find_ui_file(std::string_view name) {
    static const auto files = [] {
        std::map<std::string, UiFile, std::less<>> by_name;
        for (std::string_view rest{+drover_ui_bundle, +drover_ui_bundle_end}; !rest.empty();) {
            const std::size_t header = rest.find('\n') + 1;
            std::string file;
            std::size_t size = 0, packed = 0;
            std::istringstream{std::string{rest.substr(0, header)}} >> file >> size >> packed;
            ENSURE(packed > 0 && header + packed <= rest.size());
            by_name[file] = {size, rest.substr(header, packed)};
            rest.remove_prefix(header + packed);
        }
        return by_name;
    }();
    const auto found = files.find(name);
    return found == files.end() ? nullptr : &found->second;
}

}  // namespace drover::agent
