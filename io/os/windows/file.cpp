#include "io/os/file.hpp"

#include <algorithm>
#include <ranges>
#include <system_error>
#include <vector>

#include "io/os/file_status.hpp"
#include "io/os/path.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::os {
namespace {

constexpr DWORD share_all = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;

int fail_with(int number) {
    errno = number;
    return -1;
}

DWORD access_of(int flags) {
    if ((flags & only_path) != 0) return FILE_READ_ATTRIBUTES;
    if ((flags & O_RDWR) != 0) return GENERIC_READ | GENERIC_WRITE;
    return (flags & O_WRONLY) != 0 ? GENERIC_WRITE | FILE_READ_ATTRIBUTES : GENERIC_READ;
}

DWORD disposition_of(int flags) {
    if ((flags & O_CREAT) == 0) return OPEN_EXISTING;
    return (flags & O_EXCL) != 0 ? CREATE_NEW : OPEN_ALWAYS;
}

// Returns why the open file does not fit the flags, or 0.
int misfit_of(int file, int flags) {
    const auto status = status_of(file);
    if (!status) return errno;
    if (status->is_link() && (flags & only_path) == 0) return ELOOP;
    if (!status->is_directory()) return (flags & only_directory) != 0 ? ENOTDIR : 0;
    return (flags & (O_WRONLY | O_RDWR)) != 0 ? EISDIR : 0;
}

OVERLAPPED position_at(std::int64_t offset) {
    OVERLAPPED position{};
    position.Offset = static_cast<DWORD>(offset);
    position.OffsetHigh = static_cast<DWORD>(offset >> 32);
    return position;
}

DWORD part_of(std::size_t size) { return static_cast<DWORD>(std::min<std::size_t>(size, 1 << 30)); }

ssize_t read_from(int file, void* room, std::size_t size, OVERLAPPED* position) {
    DWORD count = 0;
    if (::ReadFile(handle_of(file), room, part_of(size), &count, position)) return count;
    const DWORD error = ::GetLastError();
    if (error == ERROR_HANDLE_EOF || error == ERROR_BROKEN_PIPE) return 0;
    set_errno(error);
    return -1;
}

// Windows locks keep others from reading, so the lock covers one byte far beyond the end.
bool lock_last_byte(int file, DWORD flags) {
    OVERLAPPED position = position_at(INT64_MAX - 1);
    return ::LockFileEx(handle_of(file), flags | LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, &position) ||
           set_errno();
}

bool passes_link(int directory, const std::string& path) {
    for (auto end = path.find('/'); end != std::string::npos; end = path.find('/', end + 1)) {
        const auto status = status_at(directory, path.substr(0, end), no_follow);
        if (status && status->is_link()) return true;
    }
    return false;
}

bool climbs_out(const std::string& path) {
    int depth = 0;
    for (const auto range : std::views::split(path, '/')) {
        const std::string_view part{range.begin(), range.end()};
        if (!part.empty() && part != ".") depth += part == ".." ? -1 : 1;
        if (depth < 0) return true;
    }
    return path.starts_with('/');
}

}  // namespace

int open_at(int directory, const std::string& name, int flags, unsigned mode) {
    const auto path = native_path(directory, name);
    if (!path) return -1;
    const DWORD options =
        FILE_FLAG_BACKUP_SEMANTICS | ((flags & no_follow) != 0 ? FILE_FLAG_OPEN_REPARSE_POINT : 0) |
        ((flags & unbuffered) != 0 ? FILE_FLAG_NO_BUFFERING | FILE_FLAG_WRITE_THROUGH : 0);
    Handle handle{::CreateFileW(path->c_str(), access_of(flags), share_all,
                                (mode & 0077U) == 0 ? private_attributes() : nullptr,
                                disposition_of(flags), options, nullptr)};
    if (!handle && !set_errno()) return -1;
    const int file = descriptor_of(std::move(handle), flags & O_APPEND);
    if (file < 0) return -1;
    int error = misfit_of(file, flags);
    if (error == 0 && (flags & O_TRUNC) != 0 && !resize_file(file, 0)) error = errno;
    if (error == 0) return file;
    ::close(file);
    return fail_with(error);
}

// A mounted volume is a link on Windows.
int open_beneath(int directory, const std::string& path, int flags, Steps steps) {
    if (climbs_out(path)) return fail_with(EXDEV);
    if (steps == Steps::no_links && passes_link(directory, path)) return fail_with(ELOOP);
    const int file = open_at(directory, path, flags | (steps == Steps::no_links ? no_follow : 0));
    if (file < 0) return -1;
    const std::string top = path_of(directory);
    if (!top.empty() && (path_of(file) + "/").starts_with(top + "/")) return file;
    ::close(file);
    return fail_with(EXDEV);
}

int reopen_for_reading(int file) {
    Handle handle{::ReOpenFile(handle_of(file), GENERIC_READ, share_all, 0)};
    return handle || set_errno() ? descriptor_of(std::move(handle)) : -1;
}

std::string path_of(int file) {
    std::wstring path(::GetFinalPathNameByHandleW(handle_of(file), nullptr, 0, 0), L'\0');
    const DWORD size = ::GetFinalPathNameByHandleW(handle_of(file), path.data(),
                                                   static_cast<DWORD>(path.size()), 0);
    if (size == 0 || size >= path.size()) return {};
    const std::string text = with_slashes(to_utf8({path.data(), size}));
    return text.starts_with("//?/UNC/") ? "/" + text.substr(7) : text.substr(4);
}

ssize_t read_some(int file, void* room, std::size_t size) {
    return read_from(file, room, size, nullptr);
}

// The C library seeks to the end for O_APPEND.
ssize_t write_some(int file, const void* bytes, std::size_t size) {
    return file < 0 ? fail_with(EBADF) : ::_write(file, bytes, part_of(size));
}

ssize_t read_at(int file, void* room, std::size_t size, std::int64_t offset) {
    OVERLAPPED position = position_at(offset);
    return read_from(file, room, size, &position);
}

ssize_t write_at(int file, const void* bytes, std::size_t size, std::int64_t offset) {
    OVERLAPPED position = position_at(offset);
    DWORD count = 0;
    if (::WriteFile(handle_of(file), bytes, part_of(size), &count, &position)) return count;
    set_errno();
    return -1;
}

ssize_t copy_some(int from, int to) {
    std::vector<char> part(std::size_t{256} << 10);
    const ssize_t count = read_some(from, part.data(), part.size());
    if (count <= 0) return count;
    const ssize_t written = write_some(to, part.data(), static_cast<std::size_t>(count));
    return written < 0 || written == count ? written : fail_with(ENOSPC);
}

bool resize_file(int file, std::int64_t size) {
    FILE_END_OF_FILE_INFO end{};
    end.EndOfFile.QuadPart = size;
    return ::SetFileInformationByHandle(handle_of(file), FileEndOfFileInfo, &end, sizeof end) ||
           set_errno();
}

bool reserve_space(int file, std::int64_t size) { return resize_file(file, size); }

// Many disks ignore the flag that write-through sets.
bool sync_unbuffered(int file) { return sync_file(file); }

// Flushing needs write access, which a directory or a file that is read lacks.
bool sync_file(int file) {
    if (::FlushFileBuffers(handle_of(file))) return true;
    if (::GetLastError() != ERROR_ACCESS_DENIED) return set_errno();
    const auto path = native_path(working_directory, path_of(file));
    if (!path) return false;
    const Handle writable{::CreateFileW(path->c_str(), FILE_APPEND_DATA, share_all, nullptr,
                                        OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, nullptr)};
    if (writable && ::FlushFileBuffers(writable.get())) return true;
    // Not every user and file system can flush a directory. NTFS logs its changes in order, so the
    // next flush of a file makes them durable.
    const DWORD error = ::GetLastError();
    const auto status = status_of(file);
    const bool is_refused = error == ERROR_ACCESS_DENIED || error == ERROR_INVALID_FUNCTION;
    return (is_refused && status && status->is_directory()) || set_errno(error);
}

bool sync_data(int file) { return sync_file(file); }

std::optional<Extent> next_data(int /*file*/, std::int64_t /*offset*/) {
    errno = ENOSYS;
    return std::nullopt;
}

// is_locked() holds a shared lock for an instant, so an exclusive lock is tried more than once.
bool try_lock(int file, Lock lock) {
    if (lock == Lock::shared) return lock_last_byte(file, 0);
    for (int tries = 0; tries < 10; ++tries) {
        if (lock_last_byte(file, LOCKFILE_EXCLUSIVE_LOCK)) return true;
        ::Sleep(10);
    }
    return false;
}

bool is_locked(int file) {
    if (!lock_last_byte(file, 0)) return errno == EAGAIN;
    OVERLAPPED position = position_at(INT64_MAX - 1);
    ::UnlockFileEx(handle_of(file), 0, 1, 0, &position);
    return false;
}

std::string error_text(int number) {
    if (number == ELOOP) return "Too many levels of symbolic links";
    if (number == ECONNREFUSED) return "Connection refused";
    if (number == ECONNRESET) return "Connection reset by peer";
    if (number == EHOSTUNREACH) return "No route to host";
    if (number == ETIMEDOUT) return "Connection timed out";
    return std::generic_category().message(number);
}

}  // namespace drover::os
