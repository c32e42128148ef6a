#include "io/os/directory.hpp"

#include <memory>

#include "io/os/file_status.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::os {
namespace {

// Virus scanners and readers hold files for a moment without sharing them.
template <class Call>
bool retry_while_in_use(Call call) {
    for (int tries = 0; !call(); ++tries) {
        const DWORD error = ::GetLastError();
        if ((error != ERROR_SHARING_VIOLATION && error != ERROR_ACCESS_DENIED) || tries == 50)
            return set_errno(error);
        ::Sleep(20);
    }
    return true;
}

std::optional<std::vector<std::string>> list_folder(const std::optional<std::wstring>& path,
                                                    std::size_t count_max) {
    if (!path) return std::nullopt;
    WIN32_FIND_DATAW entry{};
    const std::wstring pattern = *path + (path->ends_with(L'\\') ? L"*" : L"\\*");
    const HANDLE search = ::FindFirstFileW(pattern.c_str(), &entry);
    if (search == INVALID_HANDLE_VALUE && !set_errno()) return std::nullopt;
    const std::unique_ptr<void, decltype(&::FindClose)> owned{search, ::FindClose};
    std::vector<std::string> names;
    do {
        const std::wstring_view name = entry.cFileName;
        if (name != L"." && name != L"..") names.push_back(to_utf8(name));
    } while (names.size() < count_max && ::FindNextFileW(search, &entry));
    return names;
}

}  // namespace

const bool makes_symlinks = false;

std::optional<std::vector<std::string>> names_in(int directory, std::size_t count_max) {
    if (const auto status = status_of(directory); status && !status->is_directory()) {
        errno = ENOTDIR;
        return std::nullopt;
    }
    return list_folder(native_path(directory, "."), count_max);
}

std::optional<std::vector<std::string>> names_in(const std::string& path) {
    return list_folder(native_path(working_directory, path), SIZE_MAX);
}

Listing open_listing(int directory) {
    auto names = names_in(directory);
    if (!names) return nullptr;
    return [all = std::move(*names), next = std::size_t{}]() mutable {
        return next < all.size() ? std::optional{std::move(all[next++])} : std::nullopt;
    };
}

bool make_directory_at(int directory, const std::string& name, unsigned mode) {
    const auto path = native_path(directory, name);
    if (!path) return false;
    if (::CreateDirectoryW(path->c_str(), (mode & 0077U) == 0 ? private_attributes() : nullptr))
        return true;
    // Windows denies access to the root of a drive, and does not say that it exists.
    const DWORD error = ::GetLastError();
    const bool exists = ::GetFileAttributesW(path->c_str()) != INVALID_FILE_ATTRIBUTES;
    return set_errno(exists ? ERROR_ALREADY_EXISTS : error);
}

bool remove_at(int directory, const std::string& name) {
    const auto path = native_path(directory, name);
    if (!path) return false;
    const DWORD attributes = ::GetFileAttributesW(path->c_str());
    if (attributes == INVALID_FILE_ATTRIBUTES) return set_errno();
    const bool is_directory = (attributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
    if (is_directory && (attributes & FILE_ATTRIBUTE_REPARSE_POINT) == 0) {
        errno = EISDIR;
        return false;
    }
    if ((attributes & FILE_ATTRIBUTE_READONLY) != 0)
        ::SetFileAttributesW(path->c_str(), FILE_ATTRIBUTE_NORMAL);
    return retry_while_in_use(
        [&] { return (is_directory ? ::RemoveDirectoryW : ::DeleteFileW)(path->c_str()); });
}

bool rename_at(int directory, const std::string& name, int to_directory,
               const std::string& to_name) {
    const auto from = native_path(directory, name), to = native_path(to_directory, to_name);
    const auto moved = status_at(directory, name, no_follow);
    if (!from || !to || !moved) return false;
    if (const auto target = status_at(to_directory, to_name, no_follow)) {
        if (target->is_directory() != moved->is_directory()) {
            errno = moved->is_directory() ? ENOTDIR : EISDIR;
            return false;
        }
        if (target->is_directory() && !::RemoveDirectoryW(to->c_str())) return set_errno();
    }
    return retry_while_in_use([&] {
        return ::MoveFileExW(from->c_str(), to->c_str(),
                             MOVEFILE_REPLACE_EXISTING | MOVEFILE_WRITE_THROUGH);
    });
}

std::optional<std::string> read_link_at(int /*directory*/, const std::string& /*name*/) {
    errno = ENOSYS;
    return std::nullopt;
}

bool make_link_at(int /*directory*/, const std::string& /*name*/, const std::string& /*target*/) {
    errno = ENOSYS;
    return false;
}

}  // namespace drover::os
