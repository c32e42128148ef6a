// Reads and validates snapshots and state files. A state file is a magic number followed by a
// snapshot. See imported_state.hpp.
#include <algorithm>
#include <filesystem>
#include <fstream>

#include "engine/base/quoted.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/storage/snapshot_file.hpp"
#include "sim/scenario/import/imported_state.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view state_magic = "DRVSIMS\n", snapshot_magic = "DRVSNAP\n";
constexpr std::uintmax_t snapshot_bytes_max = std::uintmax_t{2} << 30;
constexpr std::size_t voters_max = 9;

Result<void> check_consistency(const Backup& backup) {
    const auto& voters = backup.meta.conf.voters;
    if (voters.empty() || voters.size() > voters_max) {
        return fail(Errc::unsupported, "the cluster has " + std::to_string(voters.size()) +
                                           " voting servers, and the simulator runs 1 to 9");
    }
    if (backup.meta.index.value() != backup.view.applied_index())
        return fail(Errc::corrupt, "the header's index is not that of the state");
    if (!std::ranges::all_of(voters, [&](auto id) { return !!backup.view.server(id.value()); }))
        return fail(Errc::corrupt, "a server has not registered yet; save another snapshot");
    const auto is_empty = [](const schema::TaskGroup& group) { return group.tasks().empty(); };
    for (const auto& job : backup.view.jobs()) {
        if (job->task_groups().empty() || std::ranges::any_of(job->task_groups(), is_empty))
            return fail(Errc::corrupt, "job " + drover::quoted(job->id()) + " has no tasks");
    }
    for (const auto& row : backup.view.allocations()) {
        if (state::indexed_group(row->job, row->body.task_group()) == nullptr)
            return fail(Errc::corrupt, "allocation " + row->id.text() + " has no task group");
    }
    return {};
}

}  // namespace

Result<std::string> read_snapshot_bytes(const std::string& file) {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(file, error);
    if (error) return fail(Errc::not_found, "the file cannot be read: " + error.message());
    if (size > snapshot_bytes_max)
        return fail(Errc::invalid_argument, "the file exceeds 2 GiB, the limit for a snapshot");
    std::string bytes(size, '\0');
    if (std::ifstream{file, std::ios::binary}.read(bytes.data(), std::ssize(bytes))) return bytes;
    return fail(Errc::not_found, "the file cannot be read; check its permissions");
}

Result<Backup> parse_backup(std::string_view bytes) {
    const bool is_imported = bytes.starts_with(state_magic);
    if (is_imported) bytes.remove_prefix(state_magic.size());
    if (!bytes.starts_with(snapshot_magic)) {
        const std::string what = bytes.empty() ? "is empty" : "is not a Drover snapshot";
        return fail(Errc::invalid_argument,
                    "the file " + what + "; save a snapshot with `drover operator snapshot save`");
    }
    const auto loaded = server::load_snapshot(bytes, {});
    if (!loaded) return tl::unexpected{loaded.error()};
    Backup backup{loaded->state.view(), loaded->meta,
                  storage::SnapshotReader::parse(bytes)->header().release, is_imported};
    return check_consistency(backup).map([&] { return backup; });
}

Result<Backup> read_backup(const std::string& file) {
    return read_snapshot_bytes(file).and_then(parse_backup);
}

std::string state_file_bytes(const ImportedState& state) {
    return std::string{state_magic} + *state.snapshot.data;
}

// A shared file may hold anything, so it is imported again.
Result<ImportedStatePtr> read_state_file(const std::string& file) {
    const auto bytes = read_snapshot_bytes(file);
    if (!bytes) return tl::unexpected{bytes.error()};
    if (!bytes->starts_with(state_magic))
        return fail(Errc::invalid_argument, "this is not a state file; `sim import` writes one");
    return parse_backup(*bytes).map([](const Backup& backup) {
        Scrubber scrubber;
        for (const auto& node : backup.view.nodes()) {
            for (const auto& pair : node->meta()) scrubber.keep_meta(pair.key());
        }
        return import_state(backup, std::move(scrubber));
    });
}

}  // namespace drover::sim
