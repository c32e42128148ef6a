// Lists, creates, renames and removes the entries of directories. See file.hpp for the conventions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "io/os/file.hpp"

namespace drover::os {

// Whether the agent creates symlinks. On Windows that needs a privilege.
extern const bool makes_symlinks;

// Returns at most `count_max` names in no particular order, without "." and "..".
[[nodiscard]] std::optional<std::vector<std::string>> names_in(int directory,
                                                               std::size_t count_max = SIZE_MAX);
[[nodiscard]] std::optional<std::vector<std::string>> names_in(const std::string& path);
// Each call of a listing returns another name, or nothing at the end. It is null after an error.
using Listing = std::function<std::optional<std::string>()>;
[[nodiscard]] Listing open_listing(int directory);

bool make_directory_at(int directory, const std::string& name, unsigned mode);
inline bool make_directory(const std::string& path, unsigned mode) {
    return make_directory_at(working_directory, path, mode);
}
// Removes a file or a link, but no directory.
bool remove_at(int directory, const std::string& name);
inline bool remove_file(const std::string& path) { return remove_at(working_directory, path); }
// Replaces a file or an empty directory. Fails with EXDEV between file systems.
bool rename_at(int directory, const std::string& name, int to_directory,
               const std::string& to_name);
inline bool rename_file(const std::string& path, const std::string& to_path) {
    return rename_at(working_directory, path, working_directory, to_path);
}

// An empty name stands for the link that `directory` was opened on.
[[nodiscard]] std::optional<std::string> read_link_at(int directory, const std::string& name);
[[nodiscard]] bool make_link_at(int directory, const std::string& name, const std::string& target);

}  // namespace drover::os
