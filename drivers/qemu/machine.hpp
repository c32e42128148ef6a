// Parses the config block of a qemu task and builds the QEMU command line.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "drivers/shared/plugin/config.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Both paths are relative to the task directory, which is the emulator's working directory.
constexpr const char* monitor_socket = "qemu-monitor.sock";
constexpr const char* guest_agent_socket = "qga.sock";

struct Machine {
    std::string image;
    std::string emulator;
    std::string type;
    std::string drive_interface;
    std::string accelerator;
    bool graceful_shutdown = false;
    bool guest_agent = false;
    std::vector<std::string> arguments;
    std::map<std::string, std::string> ports;  // guest port by port label

    [[nodiscard]] static Machine read(ConfigReader& reader);
};

// Records an error in `reader` for a port label that the group's network does not define.
[[nodiscard]] std::vector<std::string> command_line(const Machine& machine, const TaskSpec& spec,
                                                    ConfigReader& reader);

}  // namespace drover::drivers
