#include "tests/e2e/harness/wire.hpp"

#include <poll.h>

#include <filesystem>
#include <stdexcept>

#include "tests/e2e/harness/tools.hpp"

namespace drover::agent::hosts {
namespace {

constexpr int timeout_ms = 30000;

std::string near_end(unsigned number) { return "near" + std::to_string(number); }
std::string far_end(unsigned number) { return "far" + std::to_string(number); }
std::string joint(unsigned number) { return "joint" + std::to_string(number); }

}  // namespace

std::string port_of(unsigned host) { return "port" + std::to_string(host); }

// Packets travel: host - port - joint - near end - hub - filter - far end - bridge.
DelayLine::DelayLine(const InitProcess& host, unsigned number, std::chrono::milliseconds one_way)
    : number_{number} {
    run_tool({"ip", "-batch", "-"},
             "tuntap add dev " + near_end(number) + " mode tap\ntuntap add dev " + far_end(number) +
                 " mode tap\nlink add " + joint(number) +
                 " up type bridge forward_delay 0 mcast_snooping 0\nlink set " + near_end(number) +
                 " master " + joint(number) + " up\nlink set " + far_end(number) +
                 " master bridge up\n");
    // The socket is in the host's private /run, so it disappears with the host.
    const std::string socket = "/run/hub";
    hub_ = std::make_unique<Tool>(std::vector<std::string>{"vde_switch", "--hub", "--tap",
                                                           near_end(number), "--sock", socket},
                                  host);
    for (int waited = 0; !std::filesystem::exists(host.host_path(socket + "/ctl")); waited += 2) {
        if (waited > timeout_ms) throw std::runtime_error{"vde_switch: " + hub_->output()};
        ::poll(nullptr, 0, 2);
    }
    // wirefilter counts whole milliseconds, and its timer may fire up to 1 ms early. Add 1 ms so
    // that no packet is faster than the requested delay.
    const auto counted = one_way.count() + 1;
    filter_ = std::make_unique<Tool>(
        std::vector<std::string>{"wirefilter", "-v", socket + ":tap://" + far_end(number), "-d",
                                 std::to_string(counted)},
        host);
    run_tool({"ip", "-batch", "-"},
             "link set " + port_of(number) + " master " + joint(number) + "\n");
}

DelayLine::~DelayLine() {
    run_tool({"ip", "-batch", "-"},
             "link set " + port_of(number_) + " master bridge\nlink del " + joint(number_) + "\n");
    filter_.reset();
    hub_.reset();
    run_tool({"ip", "-batch", "-"},
             "link del " + near_end(number_) + "\nlink del " + far_end(number_) + "\n");
}

}  // namespace drover::agent::hosts
