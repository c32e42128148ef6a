// See io/os/directory.hpp.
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
std::optional<std::vector<std::string>> list_and_close(int directory, std::size_t count_max) {
    if (directory < 0) return std::nullopt;
    const std::unique_ptr<DIR, int (*)(DIR*)> listing{::fdopendir(directory), ::closedir};
    if (!listing) {
        ::close(directory);
        return std::nullopt;
    }
    std::vector<std::string> names;
    while (const dirent* entry = names.size() < count_max ? ::readdir(listing.get()) : nullptr) {
        const std::string_view name = entry->d_name;
        if (name != "." && name != "..") names.emplace_back(name);
    }
    return names;
}

}  // namespace

const bool makes_symlinks = true;

std::optional<std::vector<std::string>> names_in(int directory, std::size_t count_max) {
    return list_and_close(open_at(directory, ".", O_RDONLY | only_directory), count_max);
}

std::optional<std::vector<std::string>> names_in(const std::string& path) {
    return list_and_close(open_file(path, O_RDONLY | only_directory), SIZE_MAX);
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
