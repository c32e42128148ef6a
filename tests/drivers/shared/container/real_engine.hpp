// Docker or Podman itself, started by hand for the tests: with a socket, files and control groups
// of its own, in a network namespace that goes away with it.
#pragma once

#include <sys/types.h>

#include <memory>
#include <string>

#include "drivers/shared/container/container_driver.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {

class RealEngine {
public:
    explicit RealEngine(std::string name);
    ~RealEngine();
    RealEngine(const RealEngine&) = delete;
    RealEngine& operator=(const RealEngine&) = delete;

    // Why there is none; empty where it runs.
    [[nodiscard]] const std::string& why_not() const { return why_not_; }
    [[nodiscard]] std::unique_ptr<ContainerDriver> driver(Config options = {}) const;
    [[nodiscard]] std::string socket() const { return root_.path() + "/engine.sock"; }
    // Docker also listens on a TCP port, where it demands TLS and a client's certificate. This is
    // the plugin block for that, for a thread that has entered network().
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
