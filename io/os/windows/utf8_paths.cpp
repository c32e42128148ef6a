// libstdc++ before 12.3 turns a string into a std::filesystem::path with mbrtowc(), which knows no
// UTF-8 in Windows' C library. The linker's --wrap option puts this function in its place.
#include <algorithm>
#include <cstring>
#include <cwchar>

#include "io/os/windows/win32.hpp"

// A character of four bytes becomes two units. The first call takes three bytes, and the state
// keeps the second unit for the last byte. An invalid byte becomes U+FFFD.
extern "C" std::size_t __wrap_mbrtowc(wchar_t* unit, const char* bytes, std::size_t size,
                                      std::mbstate_t* state) {
    thread_local std::mbstate_t own_state{};
    if (state == nullptr) state = &own_state;
    wchar_t units[2]{};
    std::memcpy(units, state, sizeof(wchar_t));
    *state = {};
    if (bytes == nullptr) return 0;
    if (size == 0) return static_cast<std::size_t>(-2);
    std::size_t taken = 1;
    if (units[0] == 0) {
        const auto first = static_cast<unsigned char>(*bytes);
        const std::size_t length = first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        const int count = ::MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, bytes,
                                                static_cast<int>(std::min(length, size)), units, 2);
        if (count == 0) units[0] = 0xfffd;
        if (count == 2) std::memcpy(state, &units[1], sizeof(wchar_t));
        if (count > 0) taken = std::min<std::size_t>(length, 3);
    }
    if (unit != nullptr) *unit = units[0];
    return units[0] == 0 ? 0 : taken;
}
