// Parses the `source` of an artifact. The syntax is go-getter's: a URL with an optional "git::" or
// "s3::" prefix, the shorthand "github.com/owner/repository", a "//subdirectory" suffix, and
// options in the query.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "agent/client/artifacts/getter/s3.hpp"
#include "engine/base/result.hpp"

namespace drover::agent::fetch {

enum class Mode : std::uint8_t { any, file, folder };

// Returns the URL without its user information and query, which may hold secrets.
[[nodiscard]] std::string without_secrets(const std::string& url);

struct Source {
    enum class Kind : std::uint8_t { http, git, local };

    Kind kind{};
    std::string url;        // without the options below; a path for a local source
    std::string folder;     // the subdirectory after "//"
    std::string checksum;   // "sha256:...", "file:URL", or the hexadecimal digits alone
    std::string archive;    // the format; "false" disables unpacking; empty means by extension
    std::string file_name;  // overrides the name of the downloaded file
    std::string ref, ssh_key;
    std::uint32_t depth{};
    std::optional<S3Access> s3;

    [[nodiscard]] std::string shown() const { return without_secrets(url); }
    // Returns `file_name` if it is set, and otherwise the last segment of the URL.
    [[nodiscard]] std::string name() const;
};

// `options` are treated as additional query parameters.
[[nodiscard]] Result<Source> parse_source(std::string text,
                                          const std::map<std::string, std::string>& options);

// Returns the format for a file name, such as "tar.gz" or "zip", or an empty string if the name has
// no archive extension.
[[nodiscard]] std::string archive_kind(const std::string& name);

}  // namespace drover::agent::fetch
