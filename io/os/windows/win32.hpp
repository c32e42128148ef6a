// The Windows API, and the helpers that all code in `windows` folders shares.
#pragma once

// clang-format off
#include <winsock2.h>
#include <windows.h>
// clang-format on

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::os {

// Owns a handle. Windows has two values for "none", and both become null.
class Handle {
public:
    Handle() = default;
    explicit Handle(HANDLE handle) : handle_{handle == INVALID_HANDLE_VALUE ? nullptr : handle} {}
    Handle(Handle&& other) noexcept : handle_{other.release()} {}
    Handle& operator=(Handle&& other) noexcept {
        const Handle earlier{std::exchange(handle_, other.release())};
        return *this;
    }
    ~Handle() {
        if (handle_ != nullptr) ::CloseHandle(handle_);
    }

    [[nodiscard]] HANDLE get() const { return handle_; }
    explicit operator bool() const { return handle_ != nullptr; }
    HANDLE release() { return std::exchange(handle_, nullptr); }

private:
    HANDLE handle_{};
};

// Invalid sequences become U+FFFD.
[[nodiscard]] std::wstring to_utf16(std::string_view text);
[[nodiscard]] std::string to_utf8(std::wstring_view text);

// Sets errno from an error code of Windows or Winsock, and returns false.
bool set_errno(DWORD code = ::GetLastError());
[[nodiscard]] std::string windows_error_text(DWORD code);
// "<what>: <reason>", with the code that fits the reason.
[[nodiscard]] tl::unexpected<Error> fail_windows(DWORD code, const std::string& what);

// The descriptor keeps the handle.
[[nodiscard]] HANDLE handle_of(int descriptor);
// The descriptor takes the handle over. Returns -1 on failure.
[[nodiscard]] int descriptor_of(Handle handle, int flags = 0);

// Returns an absolute path that may be longer than 260 characters. Fails with EINVAL if a name
// below a directory has a reserved component.
[[nodiscard]] std::optional<std::wstring> native_path(int directory, const std::string& name);
// Only this process's user, SYSTEM and Administrators have access. Entries inherit that.
[[nodiscard]] SECURITY_ATTRIBUTES* private_attributes();

// Windows counts time in steps of 100 ns, and dates from 1601.
[[nodiscard]] inline std::uint64_t ticks_of(const FILETIME& time) {
    return std::uint64_t{time.dwHighDateTime} << 32U | time.dwLowDateTime;
}
inline constexpr std::int64_t nanoseconds_per_tick = 100;
inline constexpr std::int64_t ticks_before_1970 = 116'444'736'000'000'000;
// Rounds up, and never returns INFINITE.
[[nodiscard]] DWORD milliseconds_of(Duration time);

// Both read below HKEY_LOCAL_MACHINE, and return "" or 0 for a missing value.
[[nodiscard]] std::string registry_text(const wchar_t* key, const wchar_t* name);
[[nodiscard]] DWORD registry_number(const wchar_t* key, const wchar_t* name);
// Returns a path such as "C:/Windows/System32".
[[nodiscard]] std::string system_folder();

}  // namespace drover::os
