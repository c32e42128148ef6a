#include "agent/client/disk_watch.hpp"

#include <algorithm>
#include <filesystem>

#include "drivers/shared/os/tree_walk.hpp"
#include "engine/base/saturating.hpp"
#include "io/os/file_status.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr Duration pause_when_full = std::chrono::seconds{5};
constexpr Duration space_interval = std::chrono::seconds{5};
// Each scan measures at most this many allocations, and the next scan continues with the rest. This
// bounds the cost on a full node.
constexpr std::size_t walked_at_once = 64;
// An allocation's disk usage is reported again only after it has grown by this many bytes.
constexpr std::uint64_t step = std::uint64_t{1} << 20;

std::uint32_t percent(std::uint64_t used, std::uint64_t all) {
    return all == 0 ? 0 : static_cast<std::uint32_t>(used * 100 / all);
}

// Sums the blocks below `folder`. The names of a file share its blocks.
std::uint64_t bytes_below(const fs::path& folder) {
    const drivers::UniqueFd root{os::open_file(folder.string(), O_RDONLY | os::only_directory)};
    std::uint64_t bytes = 0;
    for (drivers::TreeWalk walk{root.get()}; const auto entry = walk.next();) {
        const os::FileStatus& file = entry->status;
        if (file.is_regular())
            bytes += static_cast<std::uint64_t>(file.allocated_bytes) /
                     std::max<std::uint64_t>(file.links, 1);
    }
    return bytes;
}

// Blocks that are reserved for root do not count as free, because tasks cannot use them.
void report_space(const DiskWatch::Space& space) {
    if (!space.report) return;
    client::DiskSpaceMeasured measured;
    for (const std::string& path : space.paths) {
        const auto disk = os::file_system_of(path);
        if (!disk) continue;
        measured.disks.push_back(
            {path, disk->available_bytes, disk->bytes, disk->available_inodes, disk->inodes});
    }
    space.report(std::move(measured));
}

}  // namespace

DiskWatch::DiskWatch(std::string directory, Duration interval, Notify notify, Space space)
    : directory_{std::move(directory)},
      interval_{interval},
      report_{std::move(notify)},
      space_{std::move(space)},
      next_scan_{io::now() + std::min(interval, pause_when_full)} {
    report_space(space_);
    look_later();
}

void DiskWatch::look_later() {
    strand_.after(std::min<Duration>(next_scan_ - io::now(), space_interval), [this] { look(); });
}

void DiskWatch::look() {
    report_space(space_);
    if (io::now() >= next_scan_) {
        auto measured = measure();
        const bool nearly_full = measured.used_percent >= 70 || measured.inodes_percent >= 60;
        next_scan_ = saturating_add(io::now(),
                                    nearly_full ? std::min(interval_, pause_when_full) : interval_);
        report_(std::move(measured));
    }
    look_later();
}

client::DisksMeasured DiskWatch::measure() {
    client::DisksMeasured measured;
    if (const auto disk = os::file_system_of(directory_)) {
        const std::uint64_t used = disk->bytes - disk->free_bytes;
        measured.used_percent = percent(used, used + disk->available_bytes);
        measured.inodes_percent = percent(disk->inodes - disk->free_inodes, disk->inodes);
    }
    std::map<Uuid, std::uint64_t> held;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{directory_, error}) {
        const auto id = Uuid::from_text(entry.path().filename().string());
        if (id) held[*id] = reported_[*id];
    }
    auto next = held.upper_bound(walked_last_);
    for (std::size_t i = 0; i < std::min(held.size(), walked_at_once); ++i, ++next) {
        if (next == held.end()) next = held.begin();
        auto& [id, reported] = *next;
        walked_last_ = id;
        const std::uint64_t bytes = bytes_below(fs::path{directory_} / id.text());
        if (bytes >= reported + step) measured.bytes.emplace_back(id, reported = bytes);
    }
    reported_ = std::move(held);
    return measured;
}

}  // namespace drover::agent
