// Speaks systemd's sd_notify(3) protocol. It does not use libsystemd, because an executor may run
// the same binary and should not have to load that library.
#include "agent/daemon/service_manager.hpp"

#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstring>

#include "agent/log/log.hpp"
#include "io/os/unix/system_calls.hpp"

namespace drover::agent {
namespace {

constexpr const char* variable = "NOTIFY_SOCKET";

tl::unexpected<Error> failed(const std::string& what) {
    return fail(Errc::internal, what + ": " + std::strerror(errno));
}

std::string monotonic_microseconds() {
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    return std::to_string(std::int64_t{now.tv_sec} * 1'000'000 + now.tv_nsec / 1000);
}

Result<void> send_state(const std::string& path, std::string_view state) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    if ((path.front() != '/' && path.front() != '@') || path.size() >= sizeof address.sun_path) {
        return fail(Errc::invalid_argument,
                    std::string{variable} + " \"" + path +
                        "\": must be a path, or @ and the name of an abstract socket");
    }
    std::memcpy(address.sun_path, path.data(), path.size());
    if (path.front() == '@') address.sun_path[0] = '\0';
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
    const int socket = os::make_socket(AF_UNIX, SOCK_DGRAM);
    if (socket < 0) return failed("no socket");
    const ssize_t sent = ::sendto(socket, state.data(), state.size(), MSG_NOSIGNAL,
                                  reinterpret_cast<const sockaddr*>(&address), size);
    Result<void> outcome;
    if (sent < 0) outcome = failed(path);
    ::close(socket);
    return outcome;
}

// Sends newline-separated KEY=VALUE pairs. Does nothing without a service manager.
void notify(const std::string& path, std::string_view state) {
    if (path.empty()) return;
    if (auto sent = send_state(path, state); !sent)
        log(LogLevel::warn, "agent", "cannot notify the service manager: " + sent.error().message);
}

}  // namespace

ServiceManager::ServiceManager() {
    if (const char* value = ::getenv(variable)) socket_ = value;
    ::unsetenv(variable);
}

void ServiceManager::ready(const std::string& status) const {
    notify(socket_, "READY=1\nSTATUS=" + status);
}
void ServiceManager::reloading() const {
    notify(socket_, "RELOADING=1\nMONOTONIC_USEC=" + monotonic_microseconds());
}
void ServiceManager::stopping(Duration extra_time) const {
    using namespace std::chrono_literals;
    const std::string timeout = std::to_string(extra_time / 1us + 90s / 1us);
    notify(socket_, extra_time > 0s ? "STOPPING=1\nEXTEND_TIMEOUT_USEC=" + timeout : "STOPPING=1");
}
void ServiceManager::stopped(int /*exit_code*/) const {}  // systemd sees the exit

}  // namespace drover::agent
