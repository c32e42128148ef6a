#include "engine/client/core/disk_health.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/base/text.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/status_values.hpp"

namespace drover::client {
namespace {

// A disk is full when less than this is free. On a small disk the limit is 1/50 of its size.
constexpr std::uint64_t free_bytes_min = std::uint64_t{64} << 20;
constexpr std::uint64_t free_inodes_min = 256;
constexpr std::uint64_t small_disk_share = 50;
constexpr std::size_t problem_bytes_max = 512;

// A full disk recovers only at twice the minimum, so that the condition does not flap.
bool is_short(std::uint64_t free, std::uint64_t total, std::uint64_t minimum, bool was_full) {
    const std::uint64_t needed = std::clamp<std::uint64_t>(total / small_disk_share, 1, minimum);
    return total != 0 && free < (was_full ? 2 * needed : needed);
}

// The text contains no numbers, because each change of the text is a write to the Raft log.
std::string shortage_of(const std::vector<DiskSpace>& disks, bool was_full) {
    for (const DiskSpace& disk : disks) {
        if (is_short(disk.free_bytes, disk.total_bytes, free_bytes_min, was_full))
            return "the disk of " + disk.path + " is full";
        if (is_short(disk.free_inodes, disk.total_inodes, free_inodes_min, was_full))
            return "the disk of " + disk.path + " is full: it has no free inodes";
    }
    return {};
}

}  // namespace

std::string DiskHealth::problem(const StateJournal& journal) const {
    if (!shortage_.empty() || !journal.failure()) return shortage_;
    return clean_text("the agent cannot store its state: " + *journal.failure(), problem_bytes_max);
}

void DiskHealth::on(const DiskSpaceMeasured& input, RunnerTable& runners, Turn& turn) {
    const bool was_full = !shortage_.empty();
    shortage_ = clean_text(shortage_of(input.disks, was_full), problem_bytes_max);
    if (shortage_.empty()) turn.journal.retry();
    publish(runners, turn);
}

void DiskHealth::on(const StateWritten& input, RunnerTable& runners, Turn& turn) {
    const bool had_failed = turn.journal.failure().has_value();
    if (!turn.journal.written(input.write)) return;
    if (had_failed) {
        SOMETIMES("client.disk_writable_again");
        turn.report(Severity::info, "the agent can store its state again");
        publish(runners, turn);
        runners.touch_all();
    }
    runners.touch_awaiting_disk();
}

// The failure is published with the next measurement, which may name a full disk as its cause.
void DiskHealth::on(const StateWriteFailed& input, RunnerTable& runners, Turn& turn) {
    const bool had_failed = turn.journal.failure().has_value();
    if (!turn.journal.write_failed(input.write, input.reason) || had_failed) return;
    turn.report(Severity::error, "the agent cannot store its state (" + input.reason +
                                     "): it starts no task until it can; what runs "
                                     "keeps running");
    runners.touch_all();
}

void DiskHealth::publish(RunnerTable& runners, Turn& turn) {
    std::string text = problem(turn.journal);
    if (text.empty() == published_.empty()) return;
    if (text.empty()) {
        turn.report(Severity::info, "the disk has space again: the node takes new allocations");
    } else {
        turn.report(Severity::error, text +
                                         "; the node takes no new allocations until there "
                                         "is space again, and running tasks go on");
        for (auto& [id, runner] : runners) {
            if (runner.client_status() != stored_text(schema::ClientStatus::running)) continue;
            runner.tasks().note_all(events::disk_full(), turn);
            runners.touch(id);
        }
    }
    published_ = std::move(text);
    has_changed_ = true;
}

}  // namespace drover::client
