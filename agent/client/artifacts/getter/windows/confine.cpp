// On Windows the getter keeps the agent's rights. Its job object ends it with the agent.
#include "agent/client/artifacts/getter/steps.hpp"
#include "io/os/windows/win32.hpp"

#include <shlobj.h>

#include <array>

namespace drover::agent::fetch {

void end_after(unsigned seconds) {
    HANDLE timer{};
    ::CreateTimerQueueTimer(
        &timer, nullptr, [](void*, BOOLEAN) { ::TerminateProcess(::GetCurrentProcess(), 1); },
        nullptr, os::milliseconds_of(std::chrono::seconds{seconds}), 0, WT_EXECUTEONLYONCE);
}

std::string home_directory() {
    std::array<wchar_t, MAX_PATH> folder{};
    ::SHGetFolderPathW(nullptr, CSIDL_PROFILE, nullptr, 0, folder.data());
    return os::to_utf8(folder.data());
}

void confine() {}

}  // namespace drover::agent::fetch
