#include "io/os/process.hpp"

#include "io/os/windows/win32.hpp"

#include <bcrypt.h>
#include <cxxabi.h>
#include <fcntl.h>
#include <io.h>
#include <psapi.h>

#include <array>
#include <cstdlib>

#include "io/os/path.hpp"

namespace drover::os {
namespace {

// When a thread ends, mingw frees its thread_local objects and runs their destructors in the order
// in which each was first needed (GCC bug 80816). This call makes the destructors come first.
// Protobuf needs such an object at priority 101, the first that is not reserved.
#pragma GCC diagnostic ignored "-Wprio-ctor-dtor"
[[gnu::constructor(100)]] void order_thread_destructors() {
    abi::__cxa_thread_atexit([](void*) {}, nullptr, nullptr);
}

}  // namespace

// The manifest (io/os/windows/program.manifest) makes arguments and paths UTF-8.
void prepare_process() {
    ::SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOGPFAULTERRORBOX);  // no dialog waits for a click
    _fmode = O_BINARY;
    for (const int standard : {0, 1, 2}) ::_setmode(standard, O_BINARY);
    WSADATA ignored{};
    ::WSAStartup(MAKEWORD(2, 2), &ignored);
    for (const int output : {1, 2}) {
        if (DWORD mode = 0; ::GetConsoleMode(handle_of(output), &mode))
            ::SetConsoleMode(handle_of(output), mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
    }
    static const UINT earlier_code_page = ::GetConsoleOutputCP();
    if (::SetConsoleOutputCP(CP_UTF8)) std::atexit([] { ::SetConsoleOutputCP(earlier_code_page); });
}

const char* const program_suffix = ".exe";

const bool runs_tasks = true;

std::string own_program() {
    std::wstring path(32768, L'\0');
    path.resize(::GetModuleFileNameW(nullptr, path.data(), static_cast<DWORD>(path.size())));
    return with_slashes(to_utf8(path));
}

std::vector<std::string> own_arguments() { return {__argv, __argv + __argc}; }

unsigned own_user() { return 0; }

unsigned own_group() { return 0; }

bool is_root() { return false; }

std::vector<std::string> own_environment() {
    std::vector<std::string> variables;
    wchar_t* const block = ::GetEnvironmentStringsW();
    for (const wchar_t* at = block; at != nullptr && *at != L'\0'; at += std::wcslen(at) + 1) {
        std::wstring one = at;
        ::CharUpperBuffW(one.data(), static_cast<DWORD>(std::wcscspn(at, L"=")));
        variables.push_back(to_utf8(one));
    }
    ::FreeEnvironmentStringsW(block);
    return variables;
}

char** environment_block() { return environ; }

void set_variable(const std::string& name, const std::string& value) {
    ::_putenv_s(name.c_str(), value.c_str());
}

// Windows has no such limit. Asio's select() gets slow with more sockets than this.
std::optional<std::uint64_t> open_files_max() { return 16384; }

std::uint64_t peak_memory_bytes() {
    PROCESS_MEMORY_COUNTERS counters{};
    ::GetProcessMemoryInfo(::GetCurrentProcess(), &counters, sizeof counters);
    return counters.PeakWorkingSetSize;
}

bool random_bytes(void* room, std::size_t size) {
    return BCRYPT_SUCCESS(::BCryptGenRandom(nullptr, static_cast<PUCHAR>(room),
                                            static_cast<ULONG>(size),
                                            BCRYPT_USE_SYSTEM_PREFERRED_RNG)) ||
           set_errno(ERROR_GEN_FAILURE);
}

void on_fork(void (* /*in_child*/)()) {}

// GetVersionEx() tells the truth because the manifest names Windows 10.
SystemNames system_names() {
    OSVERSIONINFOW version{};
    version.dwOSVersionInfoSize = sizeof version;
    ::GetVersionExW(&version);
    std::array<wchar_t, 256> host{};
    DWORD size = host.size();
    ::GetComputerNameExW(ComputerNamePhysicalDnsHostname, host.data(), &size);
    return {"windows",
            std::to_string(version.dwMajorVersion) + "." + std::to_string(version.dwMinorVersion) +
                "." + std::to_string(version.dwBuildNumber),
            registry_text(LR"(SOFTWARE\Microsoft\Windows NT\CurrentVersion)", L"ProductName"),
            "x86_64", to_utf8(host.data())};
}

std::vector<std::string> machine_ids() {
    return {registry_text(LR"(SOFTWARE\Microsoft\Cryptography)", L"MachineGuid")};
}

}  // namespace drover::os
