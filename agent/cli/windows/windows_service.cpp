#include "agent/cli/windows_service.hpp"

#include "io/os/windows/win32.hpp"

#include <iostream>
#include <memory>

#include "agent/cli/windows/service_files.hpp"
#include "io/os/processes/windows/command_line.hpp"

namespace drover::agent::cli {
namespace {

using Service = std::unique_ptr<std::remove_pointer_t<SC_HANDLE>, decltype(&::CloseServiceHandle)>;

constexpr const wchar_t* service_name = L"drover";
constexpr Duration change_timeout = std::chrono::minutes{2};

Service owned(SC_HANDLE handle) { return {handle, ::CloseServiceHandle}; }

tl::unexpected<Error> service_error(const char* action) {
    const DWORD code = ::GetLastError();
    Error error = os::fail_windows(code, std::string{"cannot "} + action).value();
    if (code == ERROR_ACCESS_DENIED) error.message += "; run this as an administrator";
    return tl::unexpected{error};
}

// Returns the state once no change is pending, or after the timeout.
DWORD settled_state(const Service& service) {
    const auto deadline = std::chrono::steady_clock::now() + change_timeout;
    SERVICE_STATUS status{};
    while (::QueryServiceStatus(service.get(), &status) &&
           (status.dwCurrentState == SERVICE_START_PENDING ||
            status.dwCurrentState == SERVICE_STOP_PENDING) &&
           std::chrono::steady_clock::now() < deadline)
        ::Sleep(50);
    return status.dwCurrentState;
}

Result<void> stop_service(const Service& service) {
    if (settled_state(service) == SERVICE_STOPPED) return {};
    std::cout << "Stopping the service; its tasks keep running" << std::endl;
    SERVICE_STATUS status{};
    if (!::ControlService(service.get(), SERVICE_CONTROL_STOP, &status))
        return service_error("stop the service");
    if (settled_state(service) == SERVICE_STOPPED) return {};
    return fail(Errc::timed_out, "the service has not stopped after two minutes; see its log");
}

void describe_service(const Service& service) {
    wchar_t text[] = L"Runs the Drover agent.";
    SERVICE_DESCRIPTIONW description{text};
    ::ChangeServiceConfig2W(service.get(), SERVICE_CONFIG_DESCRIPTION, &description);
    SC_ACTION restart{SC_ACTION_RESTART, 2000};
    SERVICE_FAILURE_ACTIONSW actions{INFINITE, nullptr, nullptr, 1, &restart};
    ::ChangeServiceConfig2W(service.get(), SERVICE_CONFIG_FAILURE_ACTIONS, &actions);
    SERVICE_FAILURE_ACTIONS_FLAG also_after_errors{TRUE};
    ::ChangeServiceConfig2W(service.get(), SERVICE_CONFIG_FAILURE_ACTIONS_FLAG, &also_after_errors);
}

Result<void> register_service(const Service& manager, Service& service,
                              const ServiceInstallation& wanted) {
    const auto line = drivers::command_line_of(
        {wanted.install_dir + "/drover.exe", "agent", "-config", wanted.config_dir});
    if (!line) return tl::unexpected{line.error()};
    if (!service) {
        service = owned(::CreateServiceW(manager.get(), service_name, L"Drover", SERVICE_ALL_ACCESS,
                                         SERVICE_WIN32_OWN_PROCESS, SERVICE_AUTO_START,
                                         SERVICE_ERROR_NORMAL, line->c_str(), nullptr, nullptr,
                                         nullptr, nullptr, nullptr));
        if (!service) return service_error("create the service");
    } else if (!::ChangeServiceConfigW(service.get(), SERVICE_NO_CHANGE, SERVICE_NO_CHANGE,
                                       SERVICE_NO_CHANGE, line->c_str(), nullptr, nullptr, nullptr,
                                       nullptr, nullptr, nullptr)) {
        return service_error("change the service");
    }
    describe_service(service);
    return {};
}

Result<void> start_service(const Service& service, const ServiceInstallation& wanted) {
    std::cout << "Starting the service" << std::endl;
    if (::StartServiceW(service.get(), 0, nullptr) && settled_state(service) == SERVICE_RUNNING)
        return {};
    return fail(
        Errc::internal,
        "the service is installed, but did not start; see why with: drover agent -config \"" +
            wanted.config_dir + "\"");
}

}  // namespace

Result<void> install_service(ServiceInstallation wanted) {
    const Service manager = owned(::OpenSCManagerW(nullptr, nullptr, SC_MANAGER_ALL_ACCESS));
    if (!manager) return service_error("reach the service manager");
    Service service = owned(::OpenServiceW(manager.get(), service_name, SERVICE_ALL_ACCESS));
    if (service && !wanted.replaces_service)
        return fail(Errc::conflict, "the service exists already; add -reinstall to replace it");
    const bool names_data_dir = !wanted.data_dir.empty();
    complete_folders(wanted);
    if (names_data_dir && has_configuration(wanted))
        std::cerr
            << "Warning: -data-dir does not change the existing configuration; set data_dir in "
            << wanted.config_dir << "\n";
    return write_configuration(wanted)
        .and_then([&] { return copy_programs(wanted.install_dir); })
        .and_then([&] { return service ? stop_service(service) : Result<void>{}; })
        .and_then([&] { return register_service(manager, service, wanted); })
        .and_then([&] { return start_service(service, wanted); });
}

Result<void> uninstall_service() {
    const Service manager = owned(::OpenSCManagerW(nullptr, nullptr, SC_MANAGER_ALL_ACCESS));
    if (!manager) return service_error("reach the service manager");
    const Service service = owned(::OpenServiceW(manager.get(), service_name, SERVICE_ALL_ACCESS));
    if (!service) return service_error("open the service");
    if (auto stopped = stop_service(service); !stopped) return stopped;
    if (!::DeleteService(service.get())) return service_error("delete the service");
    return {};
}

}  // namespace drover::agent::cli
