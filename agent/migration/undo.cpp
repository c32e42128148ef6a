// Takes a machine back to the state before its takeover. See takeover.hpp.
#include <filesystem>

#include "agent/migration/takeover.hpp"
#include "drivers/shared/executor/executor_client.hpp"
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

}  // namespace

Result<std::string> undo_takeover(const Config& config) {
    if (!config.takes_over || !os::status_of(config.data_dir))
        return fail(Errc::not_found, config.data_dir + " holds no takeover");
    for (const std::string& store :
         {config.client_dir() + "/state", config.server_dir() + "/raft/store"}) {
        if (!os::status_of(store)) continue;
        if (const auto opened = io::RocksStore::open(store); !opened)
            return fail(Errc::conflict, "stop the agent first: " + opened.error().message);
    }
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
