// Starts a real Docker or Podman daemon for tests, with its own socket, data directory, cgroups and
// network namespace.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "drivers/shared/container/container_driver.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {

class RealRuntime {
public:
    explicit RealRuntime(std::string name);
    ~RealRuntime();
    RealRuntime(const RealRuntime&) = delete;
    RealRuntime& operator=(const RealRuntime&) = delete;

    // Returns why the runtime could not be started, or an empty string if it is running.
    [[nodiscard]] const std::string& why_not() const { return why_not_; }
    [[nodiscard]] std::unique_ptr<ContainerDriver> driver(Config options = {}) const;
    [[nodiscard]] std::string socket() const { return root_.path() + "/engine.sock"; }
    // Returns the plugin options for Docker's TCP port, which requires TLS and a client
    // certificate. The port is reachable only from a thread that has entered network().
    [[nodiscard]] Config tls_options() const;
    [[nodiscard]] std::string network() const {
        return "/proc/" + std::to_string(process_) + "/ns/net";
    }

private:
    void start();
    void write_certificates() const;
    void import_image();
    [[nodiscard]] std::string command() const;

    const std::string name_;
    TemporaryDirectory root_;
    std::string control_groups_;
    std::string why_not_;
    pid_t process_ = 0;
};

}  // namespace drover::drivers
