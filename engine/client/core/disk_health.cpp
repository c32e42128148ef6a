// Conditions that keep a node from accepting work: servers of another cluster, and a full disk.
#include <algorithm>
#include <utility>

#include "engine/base/text.hpp"
#include "engine/client/core/core.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/disk_problem.hpp"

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

Conditions Client::Core::conditions() const {
    Conditions now;
    now.cluster_problem = registration_.rejection();
    now.disk_problem = disk_problem();
    now.orphaned_allocations = orphaned_.size();
    now.quarantined_allocations = quarantined_.size();
    return now;
}

std::string Client::Core::disk_problem() const {
    if (!disk_shortage_.empty() || !journal_.failure()) return disk_shortage_;
    return clean_text("the agent cannot store its state: " + *journal_.failure(),
                      problem_bytes_max);
}

void Client::Core::on(const DiskSpaceMeasured& event, Turn& turn) {
    const bool was_full = !disk_shortage_.empty();
    disk_shortage_ = clean_text(shortage_of(event.disks, was_full), problem_bytes_max);
    if (disk_shortage_.empty()) journal_.retry();
    publish_disk_problem(turn);
}

// Only the start and the end of a disk problem are published: the servers keep the first text.
void Client::Core::publish_disk_problem(Turn& turn) {
    std::string problem = disk_problem();
    if (problem.empty() == published_disk_problem_.empty()) return;
    if (problem.empty()) {
        turn.report(Severity::info, "the disk has space again: the node takes new allocations");
    } else {
        turn.report(Severity::error, problem +
                                         "; the node takes no new allocations until there "
                                         "is space again, and running tasks go on");
        for (auto& [id, runner] : runners_) {
            if (runner.client_status() != "running") continue;
            runner.tasks().note_all(events::disk_full(), turn);
            touched_.insert(id);
        }
    }
    published_disk_problem_ = std::move(problem);
    registration_.renew(turn.now);
}

void Client::Core::on(const AbandonClusterAsked& event, Turn& turn) {
    if (registration_.rejection().empty()) {
        return turn.ask(
            Answer{event.ask, Error{Errc::conflict,
                                    "no servers have refused this node, so it has no cluster to "
                                    "give up; to empty the node, use `drover node drain`"}});
    }
    ownership_.abandon();
    registration_.renew(turn.now);
    turn.report(Severity::warning,
                "an operator gave up the node's cluster: the node joins the servers that it "
                "reaches, and stops the allocations that they do not have");
    turn.ask(Answer{event.ask, std::nullopt});
}

NodeRegistration::Facts Client::Core::registration_facts() const {
    NodeRegistration::Facts facts{std::nullopt, takeover_.attributes()};
    if (!published_disk_problem_.empty())
        facts.attributes.emplace(schema::disk_problem_attribute, published_disk_problem_);
    const bool holds_allocations = std::ranges::any_of(runners_, [](const auto& entry) {
        return !entry.second.is_orphaned() && !entry.second.is_removed();
    });
    if (holds_allocations) facts.owner = ownership_.owner();
    facts.is_urgent = stored_contact_ != WallTime{};
    return facts;
}

}  // namespace drover::client
