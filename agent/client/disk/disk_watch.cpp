#include "agent/client/disk/disk_watch.hpp"

#include <algorithm>
#include <filesystem>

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

// The names of a file share its blocks.
std::uint64_t share_of(const os::FileStatus& file) {
    if (!file.is_regular()) return 0;
    return static_cast<std::uint64_t>(file.allocated_bytes) /
           std::max<std::uint64_t>(file.links, 1);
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
    const Duration pause = std::min<Duration>(next_scan_ - io::now(), space_interval);
    strand_.after(scan_ ? Duration{} : pause, [this] { look(); });
}

void DiskWatch::look() {
    if (!scan_ || io::now() >= next_space_report_) {
        report_space(space_);
        next_space_report_ = io::now() + space_interval;
    }
    if (!scan_ && io::now() >= next_scan_) scan_ = begin_scan();
    if (scan_ && !walk_some(*scan_)) {
        client::DisksMeasured& measured = scan_->measured;
        const bool nearly_full = measured.used_percent >= 70 || measured.inodes_percent >= 60;
        next_scan_ = saturating_add(io::now(),
                                    nearly_full ? std::min(interval_, pause_when_full) : interval_);
        report_(std::move(measured));
        scan_.reset();
    }
    look_later();
}

DiskWatch::Scan DiskWatch::begin_scan() {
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
    reported_ = std::move(held);
    return {std::move(measured), std::min(reported_.size(), walked_at_once)};
}

bool DiskWatch::walk_some(Scan& scan) {
    constexpr int entries_at_a_time = 1024;
    if (!scan.walk) {
        if (scan.allocations_left-- == 0) return false;
        const auto next = reported_.upper_bound(walked_last_);
        walked_last_ = (next == reported_.end() ? reported_.begin() : next)->first;
        const fs::path folder = fs::path{directory_} / walked_last_.text();
        scan.root.reset(os::open_file(folder.string(), O_RDONLY | os::only_directory));
        scan.walk.emplace(scan.root.get());
        scan.bytes = 0;
    }
    for (int i = 0; const auto entry = scan.walk->next();) {
        scan.bytes += share_of(entry->status);
        if (++i == entries_at_a_time) return true;
    }
    scan.walk.reset();
    if (std::uint64_t& reported = reported_[walked_last_]; scan.bytes >= reported + step)
        scan.measured.bytes.emplace_back(walked_last_, reported = scan.bytes);
    return true;
}

}  // namespace drover::agent
