#include "agent/migration/undo.hpp"

#include <filesystem>

#include "agent/client/stopped_node.hpp"
#include "agent/migration/takeover.hpp"
#include "agent/offline/read_disk.hpp"
#include "drivers/shared/executor/executor_client.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"
#include "io/os/directory.hpp"
#include "io/os/file.hpp"
#include "io/os/file_status.hpp"
#include "io/os/process.hpp"
#include "io/store/store.hpp"

namespace drover::agent {
namespace {

// Nomad would start such a task a second time. It finds a container by its name.
Result<void> end_own_processes(const std::filesystem::path& alloc_dir) {
    const auto names_in = [](const std::filesystem::path& folder) {
        return os::names_in(folder.string()).value_or(std::vector<std::string>{});
    };
    for (const std::string& allocation : names_in(alloc_dir)) {
        for (const std::string& task : names_in(alloc_dir / allocation)) {
            const std::string folder = (alloc_dir / allocation / task).string();
            const auto runs = os::status_of(folder + "/executor", os::no_follow);
            if (task == "alloc" || !runs || runs->user != os::own_user()) continue;
            for (const auto& [attempt, run] : drivers::runs_in(folder)) {
                if (auto ended = drivers::shut_down_run(run); !ended) return ended;
                (void)drivers::remove_tree(run.path());
            }
        }
    }
    return {};
}

std::string undone_mark(const Config& config) { return config.data_dir + ".undone"; }

Result<bool> has_node_seen_release(const Config& config) {
    return StoppedNode::open(config).map([](const std::unique_ptr<StoppedNode>& node) {
        using Record = schema::ClientAgentRecord;
        if (node->agent().takeover() != Record::NONE)
            return node->agent().takeover() == Record::RELEASED;
        // Release 0.5.0 has recorded nothing, but a held cluster places no allocation.
        return std::ranges::any_of(node->stored().allocations, [](const auto& allocation) {
            return std::ranges::any_of(allocation.second.tasks, [](const auto& task) {
                return task.second.stage() == schema::ClientTaskRecord::STARTED &&
                       task.second.attempt() == 1 && !task.second.is_adopted();
            });
        });
    });
}

Result<bool> is_released_in(const server::DurableState& durable) {
    bool is_released = false;
    if (durable.snapshot_bytes) {
        const auto loaded = server::load_snapshot(*durable.snapshot_bytes, {});
        if (!loaded) return tl::unexpected{loaded.error()};
        const state::StateView view = loaded->state.view();
        is_released = !state::is_held(view) && !view.tables().of<state::Jobs>().empty();
    }
    for (const raft::Entry& logged : durable.raft.entries) {
        schema::Entry entry;
        if (logged.kind != raft::EntryKind::normal ||
            (durable.raft.snapshot && logged.index <= durable.raft.snapshot->index) ||
            !schema::parse_repairing(logged.payload(), entry))
            continue;
        const auto& settings = entry.change_scheduler_configuration().configuration();
        is_released = is_released || (settings.has_held() && !settings.held());
    }
    return is_released;
}

Result<bool> has_server_seen_release(const Config& config) {
    const std::filesystem::path raft = config.server_dir() + "/raft";
    if (!os::status_of((raft / "store").string())) return false;
    const auto store = io::RocksStore::open(raft / "store");
    if (!store) return fail(Errc::conflict, "stop the agent first: " + store.error().message);
    return offline::read_disk(raft, **store, io::SnapshotFiles::at(raft / "snapshots"))
        .and_then([](const offline::DiskContent& disk) { return is_released_in(disk.durable); });
}

}  // namespace

Result<void> confirm_takeover(const Config& config, bool is_explicit) {
    const std::string mark = undone_mark(config);
    if (!config.takes_over || !os::status_of(mark)) return {};
    if (is_explicit) return drivers::remove_tree(mark);
    return fail(Errc::conflict,
                "take_over: this machine was given back to Nomad; to take it over "
                "again, remove the file " +
                    mark);
}

Result<std::string> undo_takeover(const Config& config, bool is_forced) {
    if (!config.takes_over || !os::status_of(config.data_dir))
        return fail(Errc::not_found, config.data_dir + " holds no takeover");
    for (const auto has_seen_release : {has_node_seen_release, has_server_seen_release}) {
        const Result<bool> is_released = has_seen_release(config);
        if (!is_released && (!is_forced || is_released.error().code == Errc::conflict))
            return tl::unexpected{is_released.error()};
        if (!is_forced && *is_released && !is_back_with_nomad(config))
            return fail(Errc::conflict,
                        "the cluster has been released, so Nomad's state is outdated. -force kills "
                        "the tasks that Drover has started, and loses every change since the "
                        "snapshot");
    }
    if (auto marked = io::write_file_durably(undone_mark(config), ""); !marked)
        return tl::unexpected{marked.error()};
    if (auto ended = end_own_processes(config.alloc_dir()); !ended)
        return tl::unexpected{ended.error()};
    const std::string suffix =
        ".undone-" + std::to_string(drivers::wall_now().value() / 1'000'000'000);
    for (const std::string& folder : {config.server.data_dir, config.data_dir}) {
        if (os::status_of(folder) && !os::rename_file(folder, folder + suffix))
            return drivers::fail_errno("cannot rename", folder, errno);
    }
    return config.data_dir + suffix;
}

}  // namespace drover::agent
