// The config block of a qemu task, and the command line that it makes.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "drivers/shared/plugin/config.hpp"
#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// In the task's directory, which is where the emulator starts.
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
    std::map<std::string, std::string> ports;  // of the machine, by the label of the group's

    [[nodiscard]] static Machine read(ConfigReader& reader);
};

// Refuses a port that the group's network does not have.
[[nodiscard]] std::vector<std::string> command_line(const Machine& machine, const TaskSpec& spec,
                                                    ConfigReader& reader);

}  // namespace drover::drivers
