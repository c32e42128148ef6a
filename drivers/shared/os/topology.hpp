// Which cores a machine has, how fast they are and which memory node each belongs to, as the
// kernel tells below /sys. A machine that tells less is one memory node of equal cores.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace drover::drivers {

struct Core {
    std::uint32_t id = 0;
    std::uint32_t memory_node = 0;
    std::uint32_t socket = 0;
    bool efficient = false;  // slower than others of this machine, to save power
    std::int64_t base_mhz = 0;
    std::int64_t max_mhz = 0;  // 0, as above: not told

    [[nodiscard]] std::int64_t mhz() const { return base_mhz != 0 ? base_mhz : max_mhz; }
};

struct Topology {
    std::vector<std::uint32_t> memory_nodes;  // ids, ascending; never empty
    std::vector<Core> cores;                  // in use by the kernel, ascending
    // PCI addresses of what tasks may want to be near to, by memory node; only where there are
    // several.
    std::map<std::uint32_t, std::vector<std::string>> devices;
};

// `sys` is /sys.
[[nodiscard]] Topology read_topology(const std::string& sys);

// "0-3,6" as ids, ascending and each once; none where the text is not such a list.
[[nodiscard]] std::optional<std::vector<std::uint32_t>> parse_cores(std::string_view text);

}  // namespace drover::drivers
