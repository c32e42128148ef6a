// Periodically measures how full the allocation disk is, and how much each allocation uses.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/client/boundary.hpp"
#include "io/os/files/tree_walk.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {

class DiskWatch {
public:
    using Notify = std::function<void(client::DisksMeasured)>;
    // The file systems whose free space is reported every few seconds.
    struct Space {
        std::vector<std::string> paths;
        std::function<void(client::DiskSpaceMeasured)> report;
    };

    // `directory` holds one directory per allocation. `notify` is called on a separate thread.
    DiskWatch(std::string directory, Duration interval, Notify notify, Space space = {});

private:
    // The allocations are walked in steps, so that a large tree delays neither the reports of free
    // space nor the agent's exit.
    struct Scan {
        client::DisksMeasured measured;
        std::size_t allocations_left{};
        drivers::UniqueFd root{};
        std::optional<drivers::TreeWalk> walk{};
        std::uint64_t bytes{};
    };

    void look_later();
    void look();
    [[nodiscard]] Scan begin_scan();
    // Returns false when the scan is complete.
    [[nodiscard]] bool walk_some(Scan& scan);

    const std::string directory_;
    const Duration interval_;
    const Notify report_;
    const Space space_;
    std::map<Uuid, std::uint64_t> reported_;
    Uuid walked_last_;
    Instant next_scan_, next_space_report_{};
    std::optional<Scan> scan_;
    io::Strand strand_;
};

}  // namespace drover::agent
