// What the `source` of an artifact means. Its forms are those of the library go-getter: URLs,
// "git::" and "s3::" before them, "github.com/owner/repository", "//folder" behind a repository,
// and options in the query.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "agent/client/artifacts/getter/s3.hpp"
#include "engine/base/result.hpp"

namespace drover::agent::fetch {

enum class Mode : std::uint8_t { any, file, folder };

// Without what could be a secret: neither user nor query.
[[nodiscard]] std::string without_secrets(const std::string& url);

struct Source {
    enum class Kind : std::uint8_t { http, git, local };

    Kind kind{};
    std::string url;        // without the options below; of a local one the path
    std::string folder;     // behind "//": only this part of it
    std::string checksum;   // "sha256:...", "file:URL", or the hexadecimal digits alone
    std::string archive;    // its kind; "false": it stays packed; empty: as its name says
    std::string file_name;  // what it is to be called
    std::string ref, ssh_key;
    std::uint32_t depth{};
    std::optional<S3Access> s3;

    [[nodiscard]] std::string shown() const { return without_secrets(url); }
    // The name that it has behind its last slash, or is given.
    [[nodiscard]] std::string name() const;
};

// `options` stand for more of the query.
[[nodiscard]] Result<Source> parse_source(std::string text,
                                          const std::map<std::string, std::string>& options);

// "tar.gz", "zip", ...; empty where the name is not that of an archive.
[[nodiscard]] std::string archive_kind(const std::string& name);

}  // namespace drover::agent::fetch
