#include "io/os/file_status.hpp"

#include "io/os/windows/win32.hpp"

#include <aclapi.h>

#include <algorithm>

namespace drover::os {
namespace {

WallTime wall_time(const FILETIME& time) {
    constexpr std::int64_t ticks_max = INT64_MAX / nanoseconds_per_tick;
    const auto ticks = static_cast<std::int64_t>(ticks_of(time) - ticks_before_1970);
    return WallTime{std::clamp(ticks, -ticks_max, ticks_max) * nanoseconds_per_tick};
}

// Other reparse points, such as deduplicated files, are no links.
bool is_link(HANDLE file, DWORD attributes) {
    if ((attributes & FILE_ATTRIBUTE_REPARSE_POINT) == 0) return false;
    FILE_ATTRIBUTE_TAG_INFO info{};
    return !::GetFileInformationByHandleEx(file, FileAttributeTagInfo, &info, sizeof info) ||
           IsReparseTagNameSurrogate(info.ReparseTag);
}

bool has_own_access_list(const std::wstring& path) {
    PSECURITY_DESCRIPTOR descriptor{};
    if (::GetNamedSecurityInfoW(path.c_str(), SE_FILE_OBJECT, DACL_SECURITY_INFORMATION, nullptr,
                                nullptr, nullptr, nullptr, &descriptor) != ERROR_SUCCESS)
        return false;
    SECURITY_DESCRIPTOR_CONTROL control{};
    DWORD revision{};
    ::GetSecurityDescriptorControl(descriptor, &control, &revision);
    ::LocalFree(descriptor);
    return (control & SE_DACL_PROTECTED) != 0;
}

}  // namespace

std::optional<FileStatus> status_of(int file) {
    using Kind = FileStatus::Kind;
    const HANDLE handle = handle_of(file);
    const DWORD type = ::GetFileType(handle);
    if (type == FILE_TYPE_PIPE) return FileStatus{.kind = Kind::pipe};
    if (type == FILE_TYPE_CHAR) return FileStatus{.kind = Kind::character};
    BY_HANDLE_FILE_INFORMATION info{};
    if (!::GetFileInformationByHandle(handle, &info) && !set_errno()) return std::nullopt;
    const bool is_directory = (info.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
    const auto size = std::int64_t{info.nFileSizeHigh} << 32 | info.nFileSizeLow;
    const bool is_read_only = (info.dwFileAttributes & FILE_ATTRIBUTE_READONLY) != 0;
    return FileStatus{.kind = is_link(handle, info.dwFileAttributes) ? Kind::link
                              : is_directory                         ? Kind::directory
                                                                     : Kind::regular,
                      .mode = is_directory   ? 0755U
                              : is_read_only ? 0444U
                                             : 0644U,
                      .size = size,
                      .allocated_bytes = size,
                      .device = info.dwVolumeSerialNumber,
                      .inode = std::uint64_t{info.nFileIndexHigh} << 32U | info.nFileIndexLow,
                      .links = info.nNumberOfLinks,
                      .modified = wall_time(info.ftLastWriteTime)};
}

std::optional<FileStatus> status_at(int directory, const std::string& name, int flags) {
    const int file = open_at(directory, name, flags | only_path);
    if (file < 0) return std::nullopt;
    const auto status = status_of(file);
    ::close(file);
    return status;
}

// NTFS gives a new file the creation time of one that has just had its name, as after a rotation.
std::optional<WallTime> creation_time_of(int /*file*/) { return std::nullopt; }

bool set_mode(int /*file*/, unsigned /*mode*/) { return true; }

bool set_mode(const std::string& /*path*/, unsigned /*mode*/) { return true; }

bool set_owner(int /*file*/, unsigned /*user*/, unsigned /*group*/) { return true; }

bool set_owner_at(int /*directory*/, const std::string& /*name*/, unsigned /*user*/,
                  unsigned /*group*/) {
    return true;
}

bool set_modified(int file, WallTime time) {
    const std::int64_t ticks = time.value() / nanoseconds_per_tick + ticks_before_1970;
    const FILETIME modified{static_cast<DWORD>(ticks), static_cast<DWORD>(ticks >> 32)};
    return ::SetFileTime(handle_of(file), nullptr, nullptr, &modified) || set_errno();
}

// A file inherits from its directory. A list that an administrator has set stays as it is.
bool make_private(const std::string& path, bool is_directory) {
    if (!is_directory) return true;
    auto native = native_path(working_directory, path);
    if (!native) return false;
    if (has_own_access_list(*native)) return true;
    PACL list{};
    BOOL is_present{}, is_default{};
    ::GetSecurityDescriptorDacl(private_attributes()->lpSecurityDescriptor, &is_present, &list,
                                &is_default);
    const DWORD error =
        ::SetNamedSecurityInfoW(native->data(), SE_FILE_OBJECT,
                                DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION,
                                nullptr, nullptr, list, nullptr);
    return error == ERROR_SUCCESS || set_errno(error);
}

std::optional<FileSystemStatus> file_system_of(const std::string& path) {
    ULARGE_INTEGER available{}, all{}, free{};
    if (!::GetDiskFreeSpaceExW(to_utf16(path).c_str(), &available, &all, &free) && !set_errno())
        return std::nullopt;
    // A quota limits the first two figures, and not the third.
    return FileSystemStatus{all.QuadPart, std::min(free.QuadPart, all.QuadPart),
                            available.QuadPart};
}

bool is_mount_point(const std::string& path) {
    const auto status = status_of(path, no_follow);
    return status && status->is_link();
}

bool is_in_memory(int /*file*/) { return false; }

}  // namespace drover::os
