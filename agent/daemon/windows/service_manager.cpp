// See agent/daemon/service_manager.hpp. The manager's requests become signals.
#include "agent/daemon/service_manager.hpp"

#include "io/os/windows/win32.hpp"

#include <atomic>
#include <thread>

#include "io/os/path.hpp"
#include "io/os/processes/windows/process_handle.hpp"
#include "io/os/signals.hpp"

namespace drover::agent {
namespace {

constexpr DWORD pending_milliseconds = 120'000;

// The manager's callbacks take no arguments of ours.
std::atomic<SERVICE_STATUS_HANDLE> service{};
std::atomic<bool> is_settled{false};

// The manager, services.exe, starts each service itself.
bool runs_as_service() {
    const auto own = drivers::process_stat(::GetCurrentProcessId());
    const auto parent = own ? drivers::identify(own->parent) : std::nullopt;
    if (!parent) return false;
    std::wstring program(MAX_PATH, L'\0');
    DWORD size = MAX_PATH;
    ::QueryFullProcessImageNameW(drivers::open_process(*parent).get(), 0, program.data(), &size);
    return os::matches_glob("*\\services.exe", os::to_utf8(program.c_str()));
}

void report_state(DWORD state, int exit_code = 0) {
    if (service == nullptr) return;
    const bool is_pending = state == SERVICE_START_PENDING || state == SERVICE_STOP_PENDING;
    constexpr DWORD accepted =
        SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_SHUTDOWN | SERVICE_ACCEPT_PARAMCHANGE;
    SERVICE_STATUS status{SERVICE_WIN32_OWN_PROCESS,
                          state,
                          state == SERVICE_RUNNING ? accepted : 0,
                          exit_code == 0 ? DWORD{NO_ERROR} : DWORD{ERROR_SERVICE_SPECIFIC_ERROR},
                          static_cast<DWORD>(exit_code),
                          is_pending ? 1U : 0U,
                          is_pending ? pending_milliseconds : 0};
    ::SetServiceStatus(service, &status);
}

void WINAPI on_control(DWORD control) {
    if (control == SERVICE_CONTROL_PARAMCHANGE) os::post_signal(os::Signal::reload);
    if (control != SERVICE_CONTROL_STOP && control != SERVICE_CONTROL_SHUTDOWN) return;
    report_state(SERVICE_STOP_PENDING);
    os::post_signal(os::Signal::terminate);
}

void WINAPI on_start(DWORD /*count*/, wchar_t** arguments) {
    service = ::RegisterServiceCtrlHandlerW(arguments[0], on_control);
    report_state(SERVICE_START_PENDING);
    is_settled = true;
}

}  // namespace

// Windows demands a thread for its dispatcher.
ServiceManager::ServiceManager() {
    if (!runs_as_service()) return;
    std::thread{[] {
        wchar_t name[] = L"";
        const SERVICE_TABLE_ENTRYW table[]{{name, on_start}, {}};
        if (!::StartServiceCtrlDispatcherW(table)) is_settled = true;
    }}.detach();
    while (!is_settled) ::Sleep(1);
}

void ServiceManager::ready(const std::string& /*status*/) const { report_state(SERVICE_RUNNING); }

void ServiceManager::reloading() const {}

void ServiceManager::stopping(Duration /*extra_time*/) const { report_state(SERVICE_STOP_PENDING); }

void ServiceManager::stopped(int exit_code) const { report_state(SERVICE_STOPPED, exit_code); }

}  // namespace drover::agent
