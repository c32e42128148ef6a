#include "drivers/exec/exec.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "exec";

}  // namespace

Result<ExecOptions> exec_options_of(const Config& options) {
    ConfigReader reader{"plugin \"exec\"", options};
    ExecOptions read;
    read.isolation = read_isolation_options(reader);
    read.isolation.pivots = !reader.truth("no_pivot_root").value_or(false);
    read.denied_users.read(reader);
    if (auto checked = read.denied_users.check(driver_name); !checked) {
        return tl::unexpected{checked.error()};
    }
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    return read;
}

DriverKind exec::kind() {
    using Form = DriverOption::Form;
    return {.name = driver_name,
            .options = {{"no_pivot_root", Form::truth},
                        {"default_pid_mode", Form::text},
                        {"default_ipc_mode", Form::text},
                        {"allow_caps", Form::texts},
                        {"denied_host_uids", Form::text},
                        {"denied_host_gids", Form::text}},
            .uses_chroot_env = true,
            .check = check_options<exec_options_of>,
            .make = make_driver<Exec, exec_options_of>};
}

Exec::Exec(ExecOptions options)
    : ProcessDriver{driver_name, options.launch}, options_{std::move(options)} {}

Result<void> Exec::describe(const TaskSpec& spec, TaskOrder& order) const {
    ConfigReader reader{"task \"" + spec.task + "\": exec config", spec.config};
    order.command = reader.text("command").value_or("");
    order.arguments = reader.texts("args");
    order.directory = reader.text("work_dir").value_or("/");
    order.isolation = read_isolation(reader, spec, options_.isolation);
    read_hard_limits(reader, order);
    if (order.command.empty()) reader.refuse("command", "is required: the program to run");
    if (!order.directory.starts_with('/')) {
        reader.refuse("work_dir", "must be an absolute path in the task's root, as \"/local\"");
    }
    if (auto finished = reader.finish(); !finished) return finished;
    complete_isolated(order);
    return {};
}

Result<void> Exec::allow(const TaskOrder& order) const {
    return can_isolate().and_then(
        [&] { return options_.denied_users.allow(driver_name, order.user); });
}

DriverFingerprint Exec::fingerprint() {
    using Health = DriverFingerprint::Health;
    if (const auto possible = can_isolate(); !possible) {
        return {Health::undetected, possible.error().message, {}};
    }
    return {Health::healthy, "Healthy", {{"driver.exec", "1"}}};
}

DriverCapabilities Exec::capabilities() const { return {true, true, "chroot"}; }

}  // namespace drover::drivers
