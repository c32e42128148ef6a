#include "drivers/qemu/machine.hpp"

#include <charconv>

namespace drover::drivers {
namespace {

constexpr std::int64_t default_memory_mib = 512;

// Escapes a QEMU option value by doubling its commas.
std::string quoted(const std::string& text) {
    std::string quoted;
    for (const char c : text) quoted += c == ',' ? ",," : std::string{c};
    return quoted;
}

// Returns the port on which QEMU must listen for a label: the host port, or the mapped port if the
// allocation has its own network namespace.
int arriving_port(const TaskSpec& spec, const std::string& label) {
    for (const TaskPort& port : spec.network.ports) {
        if (port.label != label) continue;
        const bool own_network = !spec.network.namespace_path.empty();
        return own_network && port.task_port != 0 ? port.task_port : port.host_port;
    }
    int number = 0;
    for (const auto& [name, value] : spec.environment) {
        if (name != "NOMAD_HOST_PORT_" + label) continue;
        std::from_chars(value.data(), value.data() + value.size(), number);
    }
    return number;
}

bool is_port(const std::string& text) {
    int number = 0;
    const auto parsed = std::from_chars(text.data(), text.data() + text.size(), number);
    return parsed.ec == std::errc{} && parsed.ptr == text.data() + text.size() && number > 0 &&
           number < 65536;
}

std::string forwards_of(const Machine& machine, const TaskSpec& spec, ConfigReader& reader) {
    std::string forwards;
    for (const auto& [label, inside] : machine.ports) {
        const int port = arriving_port(spec, label);
        if (port == 0) {
            reader.refuse("port_map", "names \"" + label + "\", which is no port of the group");
        }
        if (!is_port(inside)) {
            reader.refuse("port_map", label + " must be a port of the machine, from 1 to 65535");
        }
        for (const char* protocol : {"tcp", "udp"}) {
            forwards +=
                std::string{",hostfwd="} + protocol + "::" + std::to_string(port) + "-:" + inside;
        }
    }
    return forwards;
}

}  // namespace

Machine Machine::read(ConfigReader& reader) {
    Machine machine;
    machine.image = reader.text("image_path").value_or("");
    machine.emulator = reader.text("emulator").value_or("qemu-system-x86_64");
    machine.type = reader.text("machine_type").value_or("pc");
    machine.drive_interface = reader.text("drive_interface").value_or("ide");
    machine.accelerator = reader.text("accelerator").value_or("tcg");
    machine.graceful_shutdown = reader.truth("graceful_shutdown").value_or(false);
    machine.guest_agent = reader.truth("guest_agent").value_or(false);
    machine.arguments = reader.texts("args");
    machine.ports = reader.pairs("port_map");
    if (machine.image.empty()) reader.refuse("image_path", "is required: the disk to start from");
    return machine;
}

std::vector<std::string> command_line(const Machine& machine, const TaskSpec& spec,
                                      ConfigReader& reader) {
    const std::int64_t memory =
        spec.limits.memory_mib > 0 ? spec.limits.memory_mib : default_memory_mib;
    std::vector<std::string> line{
        "-machine",  "type=" + quoted(machine.type) + ",accel=" + quoted(machine.accelerator),
        "-name",     quoted(spec.task),
        "-m",        std::to_string(memory) + "M",
        "-drive",    "file=" + quoted(machine.image) + ",if=" + quoted(machine.drive_interface),
        "-nographic"};
    const auto add = [&](const char* option, std::string value) {
        line.insert(line.end(), {option, std::move(value)});
    };
    if (machine.graceful_shutdown) {
        add("-monitor", std::string{"unix:"} + monitor_socket + ",server=on,wait=off");
    }
    if (machine.guest_agent) {
        add("-chardev",
            std::string{"socket,path="} + guest_agent_socket + ",server=on,wait=off,id=qga0");
        add("-device", "virtio-serial");
        add("-device", "virtserialport,chardev=qga0,name=org.qemu.guest_agent.0");
    }
    if (const std::string forwards = forwards_of(machine, spec, reader); !forwards.empty()) {
        add("-netdev", "user,id=user.0" + forwards);
        add("-device", "virtio-net,netdev=user.0");
    }
    line.insert(line.end(), machine.arguments.begin(), machine.arguments.end());
    return line;
}

}  // namespace drover::drivers
