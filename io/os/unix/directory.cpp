#include "io/os/directory.hpp"

#include <dirent.h>
#include <sys/stat.h>

#include <array>
#include <climits>
#include <cstdio>
#include <memory>
#include <string_view>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {
namespace {

// Takes over the descriptor.
Listing listing_of(int directory) {
    if (directory < 0) return nullptr;
    DIR* const opened = ::fdopendir(directory);
    if (opened == nullptr) {
        ::close(directory);
        return nullptr;
    }
    return [listing = std::shared_ptr<DIR>{opened, ::closedir}]() -> std::optional<std::string> {
        while (const dirent* entry = ::readdir(listing.get())) {
            const std::string_view name = entry->d_name;
            if (name != "." && name != "..") return std::string{name};
        }
        return std::nullopt;
    };
}

std::optional<std::vector<std::string>> read_names(const Listing& listing, std::size_t count_max) {
    if (!listing) return std::nullopt;
    std::vector<std::string> names;
    while (auto name = names.size() < count_max ? listing() : std::nullopt)
        names.push_back(std::move(*name));
    return names;
}

}  // namespace

const bool makes_symlinks = true;

Listing open_listing(int directory) {
    return listing_of(open_at(directory, ".", O_RDONLY | only_directory));
}

std::optional<std::vector<std::string>> names_in(int directory, std::size_t count_max) {
    return read_names(open_listing(directory), count_max);
}

std::optional<std::vector<std::string>> names_in(const std::string& path) {
    return read_names(listing_of(open_file(path, O_RDONLY | only_directory)), SIZE_MAX);
}

bool make_directory_at(int directory, const std::string& name, unsigned mode) {
    return ::mkdirat(native_directory(directory), name.c_str(), static_cast<mode_t>(mode)) == 0;
}

bool remove_at(int directory, const std::string& name) {
    return ::unlinkat(native_directory(directory), name.c_str(), 0) == 0;
}

bool rename_at(int directory, const std::string& name, int to_directory,
               const std::string& to_name) {
    return ::renameat(native_directory(directory), name.c_str(), native_directory(to_directory),
                      to_name.c_str()) == 0;
}

std::optional<std::string> read_link_at(int directory, const std::string& name) {
    std::array<char, PATH_MAX> target{};
    const ssize_t size =
        ::readlinkat(native_directory(directory), name.c_str(), target.data(), target.size());
    if (size < 0) return std::nullopt;
    return std::string{target.data(), static_cast<std::size_t>(size)};
}

bool make_link_at(int directory, const std::string& name, const std::string& target) {
    return ::symlinkat(target.c_str(), native_directory(directory), name.c_str()) == 0;
}

}  // namespace drover::os
