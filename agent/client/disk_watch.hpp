// Periodically measures how full the allocation disk is, and how much each allocation uses.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/client/boundary.hpp"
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
    void look_later();
    void look();
    [[nodiscard]] client::DisksMeasured measure();

    const std::string directory_;
    const Duration interval_;
    const Notify report_;
    const Space space_;
    std::map<Uuid, std::uint64_t> reported_;
    Uuid walked_last_;
    Instant next_scan_;
    io::Strand strand_;
};

}  // namespace drover::agent
