#include "tests/tidy/layers.hpp"

#include <algorithm>
#include <optional>
#include <sstream>
#include <string_view>

namespace drover::tidy {

const std::map<std::string, std::string>& layers_by_parent() {
    static const std::map<std::string, std::string> layers{
        {"agent/",
         "main > cli > daemon > migration discovery > api server client debug > streams > cloud "
         "rpc dns metrics offline "
         "flight_recorder > "
         "config go_template > log crypto job_functions ui/tools package/portable"},
        {"agent/api/", ". > routes > routing > answers > http > json"},
        {"agent/api/routes/", "jobs > access agents operator > ."},
        {"agent/cli/", "commands > jobs > allocations files > . > text"},
        {"agent/cli/commands/", "job node operator > acl alloc var volume > ."},
        {"agent/client/",
         ". > consul_vault plugins disk recovery > templates identity artifacts fingerprint "
         "volumes > task_dir "
         "network "
         "checks"},
        {"agent/client/artifacts/", ". > getter"},
        {"agent/config/", ". > blocks"},
        {"agent/go_template/", "functions > ."},
        {"agent/server/", ". > login membership backups > keyring"},
        {"drivers/",
         ". > docker podman exec raw_exec java qemu mock_driver nvidia external adopted > shared"},
        {"drivers/shared/",
         "process container > alloc_dir > executor alloc_exec fingerprint > "
         "isolation cgroup logs > os plugin"},
        {"drivers/shared/container/", ". > images > runtime files"},
        {"engine/",
         "host migration > server regions templates consul_vault > identity > "
         "control acl client jobspec membership storage views > "
         "scheduler state/query > state policy > cron hcl raft > schema > base"},
        {"engine/scheduler/", ". > system rebalance > placement > reconcile > feasible"},
        {"engine/acl/", ". > policy"},
        {"engine/client/",
         "core > handover > volumes > allocation > services > task > node > records > ."},
        {"engine/control/", "leader > watchers > evaluations keys backups > ."},
        {"engine/jobspec/", "connect consul_vault > . > hcl"},
        {"engine/hcl/", "functions > ."},
        {"engine/schema/", "diff objects > json > wire > ."},
        {"engine/server/", "core > members > writes > tracking stored_jobs > snapshots > ."},
        {"engine/server/writes/", "jobs > ."},
        {"engine/state/", "query > apply > snapshot quotas > disruptions > rules > ."},
        {"engine/state/query/", "reads > ."},
        {"engine/views/", ". > causes > waits"},
        {"io/",
         "http transport store address_template recording nomad_snapshot > tls > net disk curl "
         "grpc > runtime "
         "time_zones system_ca archive_names > os"},
        {"io/os/", "processes > files > ."},
        {"sim/", "cli > tools > run > checks > script > world > scenario model"},
        {"sim/tools/",
         "what_if upgrade_plan replay real explore hunt > upgrade_proof shrink timeline "
         "crash_points > coverage downtime"},
        {"sim/run/", ". > regions > narration"},
        {"sim/script/", "verbs > faults > workloads draw"},
        {"sim/model/", "jobs > placement tasks access > ."},
        {"sim/checks/", ". > data > decisions rollouts tasks > placement raft sampling"},
        {"sim/script/workloads/", "tenants waits > ."},
        {"sim/world/", "nodes servers > external network > . > kernel > releases"},
        {"sim/scenario/", "reader > . > import"},
    };
    return layers;
}

namespace {

// The layer of a folder, counted from the top.
struct Position {
    std::string folder;  // ends in a slash
    int depth = 0;
};

// A source for one system belongs to the folder above that system's.
std::string without_system(std::string path) {
    for (const std::string_view system :
         {"/linux/", "/macos/", "/windows/", "/unix/", "/generic/"}) {
        if (const auto at = path.find(system); at != std::string::npos)
            path.erase(at, system.size() - 1);
    }
    return path;
}

std::string folder_of(const std::string& path) { return path.substr(0, path.rfind('/') + 1); }

// Returns the innermost of the parent's folders that holds `path`, if there is one.
std::optional<Position> position_of(const std::string& path, const std::string& parent) {
    std::optional<Position> found;
    std::istringstream words{layers_by_parent().at(parent)};
    int depth = 0;
    for (std::string word; words >> word;) {
        if (word == ">") {
            ++depth;
            continue;
        }
        const std::string folder = word == "." ? parent : parent + word + "/";
        const bool holds = word == "." ? folder_of(path) == parent : path.starts_with(folder);
        if (holds && (!found || folder.size() > found->folder.size())) found = {folder, depth};
    }
    return found;
}

// Returns the reason why no source file may lie at `path`, or an empty string.
std::string_view why_misplaced(const std::string& path) {
    const std::string folder = folder_of(path);
    if (layers_by_parent().contains(folder)) {
        const bool allowed = folder == "drivers/" ? path.starts_with("drivers/registry.") ||
                                                        path == "drivers/built_in.cpp"
                                                  : position_of(path, folder).has_value();
        return allowed ? "" : "is a loose source file; move it into a sub-folder";
    }
    const bool listed = std::ranges::any_of(layers_by_parent(), [&](const auto& row) {
        const auto position = position_of(path, row.first);
        return position && position->folder == folder;
    });
    return listed ? ""
                  : "is in an unknown folder; give the folder a layer in tests/tidy/layers.cpp";
}

// The simulator's model must not share the engine's mistakes, so it knows only the messages.
bool is_open_to_the_model(const std::string& header) {
    if (header.starts_with("sim/")) return header.starts_with("sim/model/");
    return !header.starts_with("engine/") || header.starts_with("engine/base/") ||
           header.ends_with(".pb.h");
}

}  // namespace

std::vector<std::string> layer_violations(const Includes& sources) {
    std::vector<std::string> violations;
    for (const auto& [file, headers] : sources) {
        const std::string path = without_system(file);
        if (!layers_by_parent().contains(path.substr(0, path.find('/') + 1))) continue;
        if (const std::string_view why = why_misplaced(path); !why.empty())
            violations.push_back(path + " " + std::string{why});
        for (const std::string& header : headers) {
            const bool asks_engine =
                (header.starts_with("engine/scheduler/") || header.starts_with("engine/cron/")) &&
                (path.starts_with("sim/checks/") || path.starts_with("sim/run/"));
            if (asks_engine || (path.starts_with("sim/model/") && !is_open_to_the_model(header)))
                violations.push_back(path + " includes " + header +
                                     ", but the engine must not be its own judge");
        }
        for (const auto& [parent, layers] : layers_by_parent()) {
            const auto from = position_of(path, parent);
            // The world owns the machines and the network, and they all act on the world.
            if (!from || path == parent + "world.hpp") continue;
            for (const std::string& header : headers) {
                const auto to = position_of(without_system(header), parent);
                if (!to || to->folder == from->folder || to->depth > from->depth) continue;
                std::ostringstream line;
                line << path << " includes " << header << ", but " << to->folder << " is not below "
                     << from->folder;
                violations.push_back(line.str());
            }
        }
    }
    return violations;
}

}  // namespace drover::tidy
