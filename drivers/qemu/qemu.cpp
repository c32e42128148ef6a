#include "drivers/qemu/qemu.hpp"

#include <linux/capability.h>

#include <filesystem>

#include "drivers/qemu/machine.hpp"
#include "drivers/shared/os/host_program.hpp"
#include "drivers/shared/process/isolation_config.hpp"
#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "qemu";
constexpr const char* default_emulator = "qemu-system-x86_64";
// Memory allowed for the emulator on top of the guest's. Translated code takes up to 1 GiB of it.
constexpr std::int64_t emulator_mib = 1280;

std::string above(const std::string& path) {
    return std::filesystem::path{path}.parent_path().string();
}

bool holds(const std::vector<std::string>& list, const std::string& one) {
    return std::ranges::find(list, one) != list.end();
}

bool lies_in(const std::string& path, const std::string& folder) {
    return !folder.empty() && (path == folder || path.starts_with(folder + "/"));
}

// Resolves a path of the task on the host, or returns an empty string if it does not exist. For an
// isolated task, absolute paths are looked up in the task's own directories first.
std::string found_on_host(const std::string& path, const TaskSpec& spec, bool isolated) {
    if (!path.starts_with('/')) return real_path(spec.task_dir + "/" + path);
    if (isolated) {
        const std::string own =
            path.starts_with("/alloc/") ? spec.alloc_dir + path.substr(6) : spec.task_dir + path;
        if (auto found = real_path(own); !found.empty()) return found;
    }
    return real_path(path);
}

void check_arguments(const Machine& machine, const QemuOptions& options, ConfigReader& reader) {
    const bool allowed =
        options.emulators_allowed.empty()
            ? machine.emulator.starts_with("qemu-system-") && !machine.emulator.contains('/')
            : holds(options.emulators_allowed, machine.emulator);
    if (!allowed) {
        reader.refuse("emulator", "\"" + machine.emulator +
                                      "\" is not allowed here; see emulators_allowlist of the "
                                      "agent's plugin \"qemu\"");
    }
    for (const std::string& argument : machine.arguments) {
        if (options.arguments_allowed.empty() || !argument.starts_with('-')) continue;
        if (holds(options.arguments_allowed, argument)) continue;
        reader.refuse("args", "\"" + argument +
                                  "\" is not allowed here; see args_allowlist of the agent's "
                                  "plugin \"qemu\"");
    }
}

}  // namespace

Result<QemuOptions> qemu_options_of(const Config& options) {
    ConfigReader reader{"plugin \"qemu\"", options};
    QemuOptions read;
    read.image_paths = reader.texts("image_paths");
    read.arguments_allowed = reader.texts("args_allowlist");
    read.emulators_allowed = reader.texts("emulators_allowlist");
    for (const std::string& path : read.image_paths) {
        if (!path.starts_with('/') || path == "/") {
            reader.refuse("image_paths", "\"" + path + "\" must be an absolute path below /");
        }
    }
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    return read;
}

DriverKind qemu::kind() {
    using Form = DriverOption::Form;
    return {.name = driver_name,
            .options = {{"image_paths", Form::texts},
                        {"args_allowlist", Form::texts},
                        {"emulators_allowlist", Form::texts}},
            .has_slow_fingerprint = true,
            .check = check_options<qemu_options_of>,
            .make = make_driver<Qemu, qemu_options_of>};
}

Qemu::Qemu(QemuOptions options)
    : ProcessDriver{driver_name, options.launch},
      options_{std::move(options)},
      isolates_{can_isolate().has_value()} {}

Result<void> Qemu::check_image(const TaskSpec& spec) const {
    ConfigReader reader{"task \"" + spec.task + "\": qemu config", spec.config};
    const std::string image = reader.text("image_path").value_or("");
    const std::string found = found_on_host(image, spec, isolates_);
    if (found.empty()) {
        return fail(Errc::not_found, "task \"" + spec.task + "\": image_path \"" + image +
                                         "\" does not exist; fetch it with an artifact");
    }
    const bool allowed = lies_in(found, real_path(above(spec.task_dir))) ||
                         std::ranges::any_of(options_.image_paths, [&](const std::string& folder) {
                             return lies_in(found, real_path(folder));
                         });
    if (allowed) return {};
    return fail(Errc::permission_denied,
                "task \"" + spec.task + "\": image_path \"" + image + "\" leads to " + found +
                    ", which lies neither in the allocation's directory nor in image_paths of the "
                    "agent's plugin \"qemu\"");
}

Result<StartedTask> Qemu::start(const TaskSpec& spec, ExitCallback on_exit) {
    if (auto valid = validate(spec); !valid) return tl::unexpected{valid.error()};
    if (auto checked = check_image(spec); !checked) return tl::unexpected{checked.error()};
    return ProcessDriver::start(spec, std::move(on_exit));
}

Result<std::unique_ptr<ExecSession>> Qemu::exec(const TaskHandle&, const ExecCommand&,
                                                ExecReceiver) {
    return fail(Errc::unsupported,
                "the qemu driver cannot run commands inside a virtual machine; log in to the guest "
                "through one of its ports");
}

// Most of /etc is hidden, because the emulator gets CAP_DAC_OVERRIDE to use the operator's images.
void Qemu::isolate(const TaskSpec& spec, TaskOrder& order) const {
    IsolationOptions options;
    options.host_paths = default_host_paths();
    options.host_paths.erase("/etc");
    options.host_paths.emplace("/etc/alternatives", "/etc/alternatives");
    Isolation isolation = isolation_of(spec, options);
    for (const std::string& path : options_.image_paths) {
        isolation.host_paths.push_back({path, path, false, "private"});
    }
    for (const char* device : {"/dev/kvm", "/dev/vhost-net"}) {
        isolation.host_paths.push_back({device, device, false, "private"});
    }
    isolation.capabilities_of_root = std::uint64_t{1} << unsigned{CAP_DAC_OVERRIDE};
    order.isolation = std::move(isolation);
    order.directory = "/";
    if (order.user.empty()) order.user = "root";
    // For directory-backed disks, QEMU uses /var/tmp if TMPDIR is unset or /tmp, and the isolated
    // root has no /var/tmp.
    const bool configured = std::ranges::any_of(order.environment, [](const std::string& variable) {
        return variable.starts_with("TMPDIR=");
    });
    if (!configured) order.environment.emplace_back("TMPDIR=/alloc/tmp");
    complete_isolated(order);
}

Result<void> Qemu::describe(const TaskSpec& spec, TaskOrder& order) const {
    ConfigReader reader{"task \"" + spec.task + "\": qemu config", spec.config};
    const Machine machine = Machine::read(reader);
    check_arguments(machine, options_, reader);
    order.command = machine.emulator;
    order.arguments = command_line(machine, spec, reader);
    if (machine.graceful_shutdown) {
        order.stop_socket = spec.task_dir + "/" + monitor_socket;
        order.stop_line = "system_powerdown\n";
    }
    if (order.memory_mib > 0 && order.memory_max_mib >= 0) {
        order.memory_max_mib = std::max(order.memory_mib, order.memory_max_mib) + emulator_mib;
    }
    read_hard_limits(reader, order);
    if (isolates_) isolate(spec, order);
    return reader.finish();
}

Result<void> Qemu::allow(const TaskOrder&) const { return {}; }

// Returns the emulators that are both allowed and installed.
std::vector<std::string> Qemu::emulators() const {
    std::vector<std::string> found = options_.emulators_allowed.empty()
                                         ? host_programs("qemu-system-")
                                         : options_.emulators_allowed;
    std::erase_if(found, [](const auto& name) { return find_host_program(name).empty(); });
    return found;
}

DriverFingerprint Qemu::fingerprint() {
    using Health = DriverFingerprint::Health;
    const auto found = emulators();
    const std::string usual =
        holds(found, default_emulator) || found.empty() ? default_emulator : found.front();
    const std::string configured =
        found.empty() ? "" : version_text(find_host_program(usual), "--version");
    // The output looks like "QEMU emulator version 7.2.17 (Debian ...)".
    constexpr std::string_view before = "version ";
    const std::size_t begin = configured.find(before);
    if (begin == std::string::npos)
        return {Health::undetected, "no " + usual + " in the agent's PATH; install QEMU", {}};
    const std::string rest = configured.substr(begin + before.size());
    return {Health::healthy,
            "Healthy",
            {{"driver.qemu", "1"},
             {"driver.qemu.version", rest.substr(0, rest.find_first_of(" \n"))},
             {"driver.qemu.emulators", joined(found, ",")}}};
}

DriverCapabilities Qemu::capabilities() const {
    return {false, false, isolates_ ? "chroot" : "none"};
}

}  // namespace drover::drivers
