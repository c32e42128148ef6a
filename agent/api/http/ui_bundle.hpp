// The files of the web UI, which the `drover` program embeds. agent/ui/tools/bundle.ts writes them
// one after the other: a line "NAME SIZE GZIP_SIZE", and then the file's gzip stream.
#pragma once

#include <string>
#include <string_view>

namespace drover::agent {

struct UiFile {
    std::size_t size{};
    std::string_view gzip;

    [[nodiscard]] std::string uncompressed() const;
};

// Returns null if there is no such file, or if the program was built without the web UI.
[[nodiscard]] const UiFile* find_ui_file(std::string_view name);

}  // namespace drover::agent
