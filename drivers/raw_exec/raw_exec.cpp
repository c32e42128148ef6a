#include "drivers/raw_exec/raw_exec.hpp"

#include <algorithm>

#include "io/os/path.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "raw_exec";

bool is_denied(const std::string& name, const std::vector<std::string>& globs) {
    return std::any_of(globs.begin(), globs.end(),
                       [&](const std::string& glob) { return os::matches_glob(glob, name); });
}

// Returns the directories of operator-managed cgroups that the task joins: one path for cgroup v2,
// or one per controller for v1, such as {"memory": "path"}.
std::vector<std::string> joined_groups(ConfigReader& reader) {
    const std::string root = "/sys/fs/cgroup/";
    std::vector<std::string> folders;
    if (const auto path = reader.text("cgroup_v2_override")) {
        folders.push_back(path->starts_with(root) ? *path : root + *path);
    }
    for (const auto& [controller, path] : reader.pairs("cgroup_v1_override")) {
        folders.push_back(root + controller + "/" + path);
    }
    return folders;
}

}  // namespace

Result<RawExecOptions> raw_exec_options_of(const Config& options) {
    ConfigReader reader{"plugin \"raw_exec\"", options};
    RawExecOptions read;
    read.enabled = reader.truth("enabled").value_or(false);
    read.no_cgroups = reader.truth("no_cgroups").value_or(false);
    read.denied_envvars = reader.texts("denied_envvars");
    read.denied_users.read(reader);
    if (auto checked = read.denied_users.check(driver_name); !checked) {
        return tl::unexpected{checked.error()};
    }
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    return read;
}

DriverKind raw_exec::kind() {
    using Form = DriverOption::Form;
    return {.name = driver_name,
            .options = {{"enabled", Form::truth},
                        {"denied_envvars", Form::texts},
                        {"denied_host_uids", Form::text},
                        {"denied_host_gids", Form::text},
                        {"no_cgroups", Form::truth}},
            .client_options = {{"driver.raw_exec.enable", "enabled"}},
            .inherits_environment = true,
            .check = check_options<raw_exec_options_of>,
            .make = make_driver<RawExec, raw_exec_options_of>};
}

RawExec::RawExec(RawExecOptions options)
    : ProcessDriver{driver_name, options.launch}, options_{std::move(options)} {}

Result<void> RawExec::describe(const TaskSpec& spec, TaskOrder& order) const {
    ConfigReader reader{"task \"" + spec.task + "\": raw_exec config", spec.config};
    order.command = reader.text("command").value_or("");
    order.arguments = reader.texts("args");
    order.directory = reader.text("work_dir").value_or(order.directory);
    order.oom_score_adjustment = reader.number("oom_score_adj");
    auto denied = reader.texts("denied_envvars");
    order.joins = joined_groups(reader);
    if (options_.no_cgroups) order.control_groups.clear();
    read_hard_limits(reader, order);
    if (order.command.empty()) reader.refuse("command", "is required: the program to run");
    if (!os::is_absolute(order.directory)) reader.refuse("work_dir", "must be an absolute path");
    const auto score = order.oom_score_adjustment.value_or(0);
    if (score < 0 || score > 1000) reader.refuse("oom_score_adj", "must be from 0 to 1000");
    if (auto finished = reader.finish(); !finished) return finished;

    denied.insert(denied.end(), options_.denied_envvars.begin(), options_.denied_envvars.end());
    std::erase_if(order.environment, [&](const std::string& variable) {
        return is_denied(variable.substr(0, variable.find('=')), denied);
    });
    return {};
}

Result<void> RawExec::allow(const TaskOrder& order) const {
    if (!options_.enabled) {
        return fail(Errc::unsupported,
                    "driver raw_exec is disabled; enable it in the agent's plugin \"raw_exec\"");
    }
    return options_.denied_users.allow(driver_name, order.user);
}

DriverFingerprint RawExec::fingerprint() {
    using Health = DriverFingerprint::Health;
    if (!options_.enabled) return {Health::undetected, "disabled", {}};
    return {Health::healthy, "Healthy", {{"driver.raw_exec", "1"}}};
}

DriverCapabilities RawExec::capabilities() const { return {true, true, "none"}; }

}  // namespace drover::drivers
