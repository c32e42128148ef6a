#include "io/os/windows/win32.hpp"

#include <io.h>
#include <sddl.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "io/os/file.hpp"
#include "io/os/path.hpp"

namespace drover::os {
namespace {

constexpr std::pair<DWORD, int> error_numbers[]{
    {ERROR_FILE_NOT_FOUND, ENOENT},
    {ERROR_PATH_NOT_FOUND, ENOENT},
    {ERROR_INVALID_DRIVE, ENOENT},
    {ERROR_DELETE_PENDING, ENOENT},
    {ERROR_FILE_EXISTS, EEXIST},
    {ERROR_ALREADY_EXISTS, EEXIST},
    {ERROR_ACCESS_DENIED, EACCES},
    {ERROR_PRIVILEGE_NOT_HELD, EPERM},
    {ERROR_WRITE_PROTECT, EROFS},
    {ERROR_SHARING_VIOLATION, EAGAIN},
    {ERROR_LOCK_VIOLATION, EAGAIN},
    {ERROR_DISK_FULL, ENOSPC},
    {ERROR_HANDLE_DISK_FULL, ENOSPC},
    {ERROR_DIRECTORY, ENOTDIR},
    {ERROR_DIR_NOT_EMPTY, ENOTEMPTY},
    {ERROR_NOT_SAME_DEVICE, EXDEV},
    {ERROR_INVALID_NAME, EINVAL},
    {ERROR_INVALID_PARAMETER, EINVAL},
    {ERROR_INVALID_HANDLE, EBADF},
    {ERROR_FILENAME_EXCED_RANGE, ENAMETOOLONG},
    {ERROR_CANT_RESOLVE_FILENAME, ELOOP},
    {ERROR_TOO_MANY_OPEN_FILES, EMFILE},
    {ERROR_NOT_ENOUGH_MEMORY, ENOMEM},
    {ERROR_COMMITMENT_LIMIT, ENOMEM},
    {ERROR_NO_SYSTEM_RESOURCES, ENOMEM},
    {ERROR_BROKEN_PIPE, EPIPE},
    {ERROR_NO_DATA, EPIPE},
    {WSAEWOULDBLOCK, EAGAIN},
    {WSAEINTR, EINTR},
    {WSAECONNRESET, ECONNRESET},
    {WSAECONNABORTED, ECONNRESET},
    {WSAECONNREFUSED, ECONNREFUSED},
    {WSAETIMEDOUT, ETIMEDOUT},
    {WSAEHOSTUNREACH, EHOSTUNREACH},
    {WSAENETUNREACH, EHOSTUNREACH},
    {WSAESHUTDOWN, EPIPE},
};

int errno_of(DWORD code) {
    const auto found = std::ranges::find(error_numbers, code, &std::pair<DWORD, int>::first);
    return found == std::end(error_numbers) ? EIO : found->second;
}

std::wstring own_sid() {
    alignas(TOKEN_USER) std::array<char, sizeof(TOKEN_USER) + SECURITY_MAX_SID_SIZE> user{};
    HANDLE opened{};
    ::OpenProcessToken(::GetCurrentProcess(), TOKEN_QUERY, &opened);
    const Handle token{opened};
    DWORD size = 0;
    wchar_t* text = nullptr;
    if (!::GetTokenInformation(token.get(), TokenUser, user.data(), user.size(), &size) ||
        !::ConvertSidToStringSidW(reinterpret_cast<TOKEN_USER*>(user.data())->User.Sid, &text))
        return L"OW";  // whoever owns the file
    std::wstring sid = text;
    ::LocalFree(text);
    return sid;
}

}  // namespace

std::wstring to_utf16(std::string_view text) {
    std::wstring wide(text.size(), L'\0');
    const auto size = static_cast<int>(text.size());
    const int count = ::MultiByteToWideChar(CP_UTF8, 0, text.data(), size, wide.data(), size);
    wide.resize(static_cast<std::size_t>(count));
    return wide;
}

std::string to_utf8(std::wstring_view text) {
    std::string narrow(3 * text.size(), '\0');
    const int count =
        ::WideCharToMultiByte(CP_UTF8, 0, text.data(), static_cast<int>(text.size()), narrow.data(),
                              static_cast<int>(narrow.size()), nullptr, nullptr);
    narrow.resize(static_cast<std::size_t>(count));
    return narrow;
}

bool set_errno(DWORD code) {
    errno = errno_of(code);
    return false;
}

std::string windows_error_text(DWORD code) {
    std::array<wchar_t, 512> room{};
    const DWORD size = ::FormatMessageW(FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS,
                                        nullptr, code, 0, room.data(), room.size(), nullptr);
    const std::string text = to_utf8({room.data(), size});
    if (text.empty()) return "error " + std::to_string(code);
    return text.substr(0, text.find_last_not_of(".\r\n ") + 1);
}

tl::unexpected<Error> fail_windows(DWORD code, const std::string& what) {
    const int number = errno_of(code);
    return fail(number == ENOENT                       ? Errc::not_found
                : number == EACCES || number == EPERM  ? Errc::permission_denied
                : number == EAGAIN || number == ENOMEM ? Errc::overloaded
                                                       : Errc::internal,
                what + ": " + windows_error_text(code));
}

HANDLE handle_of(int descriptor) {
    return descriptor < 0 ? INVALID_HANDLE_VALUE
                          : reinterpret_cast<HANDLE>(::_get_osfhandle(descriptor));
}

int descriptor_of(Handle handle, int flags) {
    const int descriptor = ::_open_osfhandle(reinterpret_cast<std::intptr_t>(handle.get()),
                                             flags | O_BINARY | O_NOINHERIT);
    if (descriptor >= 0) handle.release();
    return descriptor;
}

std::optional<std::wstring> native_path(int directory, const std::string& name) {
    std::string path = name;
    bool is_valid = !name.contains('\0');
    if (directory != working_directory) {
        for (const auto part : std::views::split(name, '/'))
            is_valid = is_valid && !is_reserved_name({part.begin(), part.end()});
        const std::string folder = path_of(directory);
        is_valid = is_valid && !folder.empty();
        path = folder + "/" + name;
    }
    const std::wstring given = to_utf16(path);
    std::wstring full(::GetFullPathNameW(given.c_str(), 0, nullptr, nullptr), L'\0');
    full.resize(
        ::GetFullPathNameW(given.c_str(), static_cast<DWORD>(full.size()), full.data(), nullptr));
    if (!is_valid || full.empty()) {
        errno = name.empty() ? ENOENT : EINVAL;
        return std::nullopt;
    }
    return full.starts_with(LR"(\\)") ? full : LR"(\\?\)" + full;
}

SECURITY_ATTRIBUTES* private_attributes() {
    static SECURITY_ATTRIBUTES attributes = [] {
        const std::wstring rule =
            L"D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;" + own_sid() + L")";
        SECURITY_ATTRIBUTES made{sizeof made, nullptr, FALSE};
        ::ConvertStringSecurityDescriptorToSecurityDescriptorW(rule.c_str(), SDDL_REVISION_1,
                                                               &made.lpSecurityDescriptor, nullptr);
        return made;
    }();
    return &attributes;
}

DWORD milliseconds_of(Duration time) {
    return static_cast<DWORD>(std::clamp<std::int64_t>(
        std::chrono::ceil<std::chrono::milliseconds>(time).count(), 0, INFINITE - 1));
}

std::string registry_text(const wchar_t* key, const wchar_t* name) {
    std::array<wchar_t, 512> text{};
    DWORD size = sizeof text;
    const LSTATUS read =
        ::RegGetValueW(HKEY_LOCAL_MACHINE, key, name, RRF_RT_REG_SZ, nullptr, text.data(), &size);
    return read == ERROR_SUCCESS ? to_utf8(text.data()) : "";
}

DWORD registry_number(const wchar_t* key, const wchar_t* name) {
    DWORD number = 0, size = sizeof number;
    ::RegGetValueW(HKEY_LOCAL_MACHINE, key, name, RRF_RT_REG_DWORD, nullptr, &number, &size);
    return number;
}

std::string system_folder() {
    std::array<wchar_t, MAX_PATH> folder{};
    ::GetSystemDirectoryW(folder.data(), folder.size());
    return with_slashes(to_utf8(folder.data()));
}

}  // namespace drover::os
