#include "drivers/shared/container/container_driver.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "drivers/shared/container/bind_mounts.hpp"
#include "drivers/shared/container/container_address.hpp"
#include "drivers/shared/container/container_builder.hpp"
#include "drivers/shared/container/container_labels.hpp"
#include "drivers/shared/container/files/pinned_paths.hpp"
#include "drivers/shared/container/files/task_folders.hpp"
#include "drivers/shared/container/runtime/runtime_exec.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::drivers {
namespace {

// A container name may contain letters, digits, '_', '.' and '-', and must start with a letter or a
// digit.
std::string container_name(const TaskSpec& spec) {
    std::string name = spec.task + "-" + spec.alloc_id;
    for (char& c : name) {
        if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '_' && c != '.') c = '-';
    }
    return std::isalnum(static_cast<unsigned char>(name.front())) != 0 ? name : "task" + name;
}

// Returns the driver's private directory for this attempt to start the task.
std::string folder_of(const TaskSpec& spec) {
    return spec.task_dir + "/container/" + attempt_text(spec);
}

// Whether the agent's user owns the socket, so that the runtime has no more privileges than the
// agent.
bool owns(const std::string& socket) {
    struct stat info{};
    return ::stat(socket.c_str(), &info) == 0 && info.st_uid == ::geteuid();
}

// Raw access to a block device is equivalent to root, so it requires allow_privileged.
Result<void> check_devices(const ContainerSpec& order) {
    for (const std::string& device : order.devices) {
        struct stat info{};
        if (order.may_use_disks || ::stat(device.c_str(), &info) != 0) continue;
        if (!S_ISBLK(info.st_mode)) continue;
        return fail(Errc::permission_denied,
                    device +
                        " is a disk, which needs allow_privileged = true in this node's "
                        "plugin");
    }
    return {};
}

// Runtimes report every start failure with the same status. A missing or non-executable command is
// an error in the job; any other failure may be transient and is retried.
Errc classify_start_error(std::string_view message) {
    for (const std::string_view part : {"not found", "o such file", "ermission denied"}) {
        if (message.contains(part)) return Errc::invalid_argument;
    }
    return Errc::overloaded;
}

// Mounts an empty, read-only directory over each driver directory. A container that mounts the
// whole task directory at `target` then cannot read, rename or remove them.
Result<void> cover_driver_folders(const TaskSpec& spec, const std::string& target,
                                  ConfigValue::List& binds) {
    const std::string empty = folder_of(spec) + "/empty";
    if (auto made = make_directories(empty); !made) return made;
    for (const char* name : driver_folders) {
        if (auto made = make_directories(spec.task_dir + "/" + name); !made) return made;
        binds.emplace_back(empty + ":" + target + "/" + name + ":ro");
    }
    return {};
}

Result<void> bind_name_files(ContainerSpec& order, const std::string& folder) {
    NameFiles& names = order.names;
    if (auto written = write_name_files(names, folder); !written) return written;
    if (!names.hosts_file.empty()) order.binds.push_back({names.hosts_file, "/etc/hosts", ""});
    if (!names.resolv_conf.empty()) {
        order.binds.push_back({names.resolv_conf, "/etc/resolv.conf", "ro"});
    }
    return {};
}

// Prepends the init program to the entrypoint. Overriding the entrypoint makes the runtime drop the
// image's command, so the command is set explicitly too.
void run_init_first(ContainerSpec& order, const ConfigValue& image) {
    const ConfigValue body{order.body};
    const bool has_entry = order.body.contains("Entrypoint");
    if (!has_entry && !order.body.contains("Cmd")) {
        order.body["Cmd"] = list_in(image, {"Config", "Cmd"});
    }
    ConfigValue::List entry =
        has_entry ? list_in(body, {"Entrypoint"}) : list_in(image, {"Config", "Entrypoint"});
    entry.insert(entry.begin(), {ConfigValue{order.init_program}, ConfigValue{"--"}});
    order.body["Entrypoint"] = std::move(entry);
}

constexpr const char* no_such_container = "the container does not exist any more";

}  // namespace

struct ContainerDriver::Task {
    std::string container;
    std::string image;
    std::string task;
    std::string folder;  // the driver's private directory for this attempt
    std::string log_dir;
    LogLimits logs;
    bool has_terminal = false;
    std::string node;
    std::string engine;
    // Handles written by release 0.3.0 lack the following fields.
    std::string fetched_image{};  // image ID, if the agent pulled or loaded the image
    std::string helper{};         // ID of the task's network helper container
    std::string cores{};          // the task's directory in the cpuset partition

    [[nodiscard]] std::string text() const {
        return to_json(ConfigValue::Object{{"container", container},
                                           {"image", image},
                                           {"task", task},
                                           {"folder", folder},
                                           {"log_dir", log_dir},
                                           {"log_files", logs.files_max},
                                           {"log_size", logs.file_size_bytes_max},
                                           {"no_logs", logs.disabled},
                                           {"terminal", has_terminal},
                                           {"node", node},
                                           {"engine", engine},
                                           {"fetched_image", fetched_image},
                                           {"helper", helper},
                                           {"cores", cores}});
    }
};

ContainerDriver::ContainerDriver(std::string name, ContainerOptions options)
    : name_{std::move(name)},
      options_{std::move(options)},
      runtime_{options_.address, options_.call_timeout},
      images_{runtime_, options_.images} {
    if (!options_.dangling.enabled || !options_.remove_containers) return;
    // Delay the first sweep: containers of running tasks look dangling until the agent recovers
    // them.
    runtime_.client().after(std::max(options_.dangling.period, options_.dangling.grace),
                            [this] { sweep(); });
}

ContainerDriver::~ContainerDriver() {
    runtime_.client().stop();
    reports_.stop();
}

Result<ContainerDriver::Task> ContainerDriver::task_of(const TaskHandle& handle) const {
    const auto read = parse_json(handle.opaque);
    if (handle.driver != name_ || !read || text_in(*read, {"container"}).empty()) {
        return fail(Errc::invalid_argument, "handle \"" + handle.opaque + "\" of driver \"" +
                                                handle.driver + "\" is not one of " + name_);
    }
    return Task{text_in(*read, {"container"}),
                text_in(*read, {"image"}),
                text_in(*read, {"task"}),
                text_in(*read, {"folder"}),
                text_in(*read, {"log_dir"}),
                {number_in(*read, {"log_files"}), number_in(*read, {"log_size"}),
                 bool_in(*read, {"no_logs"})},
                bool_in(*read, {"terminal"}),
                text_in(*read, {"node"}),
                options_.runtime_name,
                text_in(*read, {"fetched_image"}),
                text_in(*read, {"helper"}),
                text_in(*read, {"cores"})};
}

TaskHandle ContainerDriver::foreign_handle(const std::string& driver, const std::string& container,
                                           const std::string& folder, const std::string& node) {
    return {driver,
            Task{container, "", "", folder, "", {.disabled = true}, false, node, ""}.text()};
}

std::string ContainerDriver::runtime_name_of(const TaskHandle& handle) {
    return text_in(parse_json(handle.opaque).value_or(ConfigValue{}), {"engine"});
}

ContainerDriver::Task ContainerDriver::task_of(const TaskSpec& spec,
                                               const ContainerSpec& order) const {
    Task task{"",        order.image.name,   spec.task,    folder_of(spec),      spec.log_dir,
              spec.logs, order.has_terminal, spec.node_id, options_.runtime_name};
    task.logs.disabled = spec.logs.disabled || !order.copies_output || !options_.copies_output;
    return task;
}

Result<void> ContainerDriver::validate(const TaskSpec& spec) const {
    return order_of(spec).map([](const ContainerSpec&) {});
}

// The first request has a short timeout because it delays the agent's start. Later requests wait
// longer, because a slow runtime still runs its tasks and the node must not lose the driver.
Result<ConfigValue> ContainerDriver::describe(std::string path) {
    auto response = runtime_.get(std::move(path), std::chrono::seconds{has_answered_ ? 60 : 10});
    if (response) has_answered_ = true;
    return response;
}

// ---- Starting a task

Result<std::optional<ConfigValue>> ContainerDriver::find_earlier(const std::string& name,
                                                                 const TaskSpec& spec) {
    auto found = runtime_.get("/containers/" + name + "/json");
    if (!found && found.error().code == Errc::not_found) return std::nullopt;
    if (!found) return tl::unexpected{found.error()};
    if (!belongs_to(*found, spec)) {
        return fail(Errc::conflict,
                    "container " + name + " exists and is not this task's; remove or rename it");
    }
    const bool began = text_in(*found, {"State", "Status"}) != "created";
    if (began && is_attempt(*found, spec)) return std::optional{std::move(*found)};
    const std::string container = "/containers/" + text_in(*found, {"Id"});
    // A previous attempt may still be in removal, and its name stays taken until that finishes.
    for (int tries = 0; tries < 100; ++tries) {
        const auto removed = runtime_.remove(container + "?force=1&v=1");
        if (removed || removed.error().code == Errc::not_found) return std::nullopt;
        if (removed.error().code != Errc::conflict) return tl::unexpected{removed.error()};
        std::this_thread::sleep_for(std::chrono::milliseconds{100});
    }
    return fail(Errc::timed_out, "the engine does not end the removal of container " + name);
}

Result<std::string> ContainerDriver::create(const std::string& name, const TaskSpec& spec,
                                            ContainerSpec& order) {
    // Since API 1.44 the MAC address is set on the endpoint, and API 1.52 rejects it here.
    if (runtime_.client().api_version() >= 44) order.body.erase("MacAddress");
    for (int tries = 1;; ++tries) {
        const auto created = runtime_.post("/containers/create?name=" + name, order.body);
        if (created) return text_in(*created, {"Id"});
        const Error& error = created.error();
        // Two errors are retried: the image was garbage-collected since it was found, or the
        // runtime is still removing the previous container with this name.
        const bool image_gone = error.code == Errc::not_found;
        if (tries >= order.name_attempts || (!image_gone && error.code != Errc::conflict)) {
            return fail(error.code, "cannot create the container: " + error.message);
        }
        if (image_gone) {
            const auto image = images_.provide(order.image, spec.on_progress);
            if (!image) return tl::unexpected{image.error()};
        } else {
            std::this_thread::sleep_for(std::chrono::milliseconds{100} * tries);
            // A slow runtime may have just created the container that a killed agent had requested.
            const auto earlier = find_earlier(name, spec);
            if (!earlier) return tl::unexpected{earlier.error()};
            if (*earlier) return text_in(**earlier, {"Id"});
        }
    }
}

// Adds the container's binds and mounts to the create request.
Result<void> ContainerDriver::bind(const TaskSpec& spec, ContainerSpec& order,
                                   PinnedPaths& places) const {
    ConfigValue::List binds = list_of(order.named_volumes);
    for (const ContainerBind& bind : order.binds) {
        std::string source = bind.source;
        if (bind.must_exist) {
            // Prefer the runtime's check, because the runtime may see paths that the agent cannot.
            const bool by_engine = options_.checks_bind_sources && source.starts_with('/');
            if (auto mount = by_engine ? as_checked_mount(bind) : std::nullopt) {
                order.mounts.push_back(std::move(*mount));
                continue;
            }
            if (auto found = check_bind_source(bind, spec.task_dir); !found) return found;
        }
        if (!source.starts_with('/')) {
            const auto held = places.hold(spec.task_dir, source, owns(options_.address.socket));
            if (!held)
                return fail(held.error().code, "volume " + source + ": " + held.error().message);
            source = *held;
            if (std::error_code error; std::filesystem::equivalent(source, spec.task_dir, error)) {
                if (auto covered = cover_driver_folders(spec, bind.target, binds); !covered)
                    return covered;
            }
        }
        const std::string options = bind.options.empty() ? std::string{} : ":" + bind.options;
        binds.emplace_back(source + ":" + bind.target + options);
    }
    auto& host = std::get<ConfigValue::Object>(order.body["HostConfig"].value);
    host["Binds"] = std::move(binds);
    if (!order.mounts.empty()) host["Mounts"] = order.mounts;
    return {};
}

Result<std::string> ContainerDriver::launch(const std::string& name, const TaskSpec& spec,
                                            ContainerSpec& order, const std::string& folder) {
    for (const std::string& warning : order.warnings) {
        if (spec.on_progress) spec.on_progress(name_ + " config: " + warning);
    }
    order.image.given_up = spec.given_up;
    const auto image = images_.provide(order.image, spec.on_progress);
    if (!image) return tl::unexpected{image.error()};
    if (auto allowed = check_devices(order); !allowed) return tl::unexpected{allowed.error()};
    if (!order.init_program.empty()) run_init_first(order, *image);
    if (auto named = bind_name_files(order, folder); !named) return tl::unexpected{named.error()};
    PinnedPaths places{folder};
    if (auto bound = bind(spec, order, places); !bound) return tl::unexpected{bound.error()};
    if (order.namespace_path.empty()) {
        auto container = run(name, spec, order);
        // The task whose network this container joins may still be starting, so allow a retry.
        if (!container && order.joins_task) container.error().code = Errc::overloaded;
        return container;
    }
    const auto entered = enter_network(spec, order, folder);
    if (!entered) return fail(entered.error().code, "network: " + entered.error().message);
    return run(name, spec, order);
}

Result<void> ContainerDriver::enter_network(const TaskSpec&, ContainerSpec&, const std::string&) {
    return {};
}

Result<std::string> ContainerDriver::run(const std::string& name, const TaskSpec& spec,
                                         ContainerSpec& order) {
    auto container = create(name, spec, order);
    if (!container) return container;
    const auto started = runtime_.post("/containers/" + *container + "/start");
    if (started) return container;
    (void)runtime_.remove("/containers/" + *container + "?force=1&v=1");
    const Error& error = started.error();
    const Errc code =
        error.code == Errc::internal ? classify_start_error(error.message) : error.code;
    return fail(code, "cannot start the container: " + error.message);
}

Result<StartedTask> ContainerDriver::start(const TaskSpec& spec, ExitCallback on_exit) {
    auto order = order_of(spec);
    if (!order) return tl::unexpected{order.error()};
    const std::string name = container_name(spec);
    const auto earlier = find_earlier(name, spec);
    if (!earlier) return tl::unexpected{earlier.error()};
    Task task = task_of(spec, *order);
    if (*earlier) {
        task.container = text_in(**earlier, {"Id"});
    } else {
        remove_network_helpers(spec);
        // Open the task's directories before creating task.folder, whose existence tells a
        // restarted agent to look for a container.
        if (auto opened = open_task_folders(spec); !opened) return tl::unexpected{opened.error()};
        // After a second takeover, attempts count anew, and the log position there is outdated.
        if (auto made =
                remove_tree(task.folder).and_then([&] { return make_directories(task.folder); });
            !made)
            return tl::unexpected{made.error()};
        auto launched = launch(name, spec, *order, task.folder);
        if (!launched) {
            remove_network_helpers(spec);
            (void)remove_tree(task.folder);
            return tl::unexpected{launched.error()};
        }
        task.container = *launched;
    }
    return follow(std::move(task), spec, *order, std::move(on_exit));
}

Result<std::optional<StartedTask>> ContainerDriver::attach(const TaskSpec& spec,
                                                           ExitCallback on_exit) {
    if (::access(folder_of(spec).c_str(), F_OK) != 0) return std::nullopt;
    const auto order = order_of(spec);
    if (!order) return tl::unexpected{order.error()};
    const auto earlier = find_earlier(container_name(spec), spec);
    if (!earlier) return tl::unexpected{earlier.error()};
    if (!*earlier) {
        remove_network_helpers(spec);
        return std::nullopt;
    }
    Task task = task_of(spec, *order);
    task.container = text_in(**earlier, {"Id"});
    return follow(std::move(task), spec, *order, std::move(on_exit));
}

Result<StartedTask> ContainerDriver::follow(Task task, const TaskSpec& spec,
                                            const ContainerSpec& order, ExitCallback on_exit) {
    // If inspection fails, the task still runs, and a service that needs the address reports an
    // error.
    const ConfigValue container =
        runtime_.get("/containers/" + task.container + "/json").value_or(ConfigValue{});
    const std::string mode = text_in(container, {"HostConfig", "NetworkMode"});
    if (!order.namespace_path.empty() && mode.starts_with("container:")) {
        task.helper = mode.substr(mode.find(':') + 1);
    }
    task.fetched_image = images_.fetched_id(task.image);
    // A task that sets `cpuset_cpus` keeps those cores and does not join the partition.
    if (!spec.limits.cores.empty() || text_in(order.body, {"HostConfig", "CpusetCpus"}).empty()) {
        task.cores = join_core_partition(spec);
    }
    StartedTask started{{name_, task.text()}, 0, wall_now()};
    if (order.namespace_path.empty() && !order.joins_task) {
        started.address = address_of_container(container, order);
    }
    const auto process = ContainerProcess::record(container, task.folder);
    if (auto watched = watch(task, process, std::move(on_exit)); !watched) {
        (void)destroy(started.handle);
        return tl::unexpected{watched.error()};
    }
    return started;
}

Result<void> ContainerDriver::watch(const Task& task, const ContainerProcess& process,
                                    ExitCallback on_exit) {
    ContainerWatch::Host host{process, nullptr,
                              SharedCores::of(task.cores, task.container, process),
                              options_.follow_drops_lines, options_.exit_timeout};
    if (!options_.reports_oom) host.memory = MemoryWatch::of(process.id.pid);
    // Without frames, Podman's timestamps of the parts of a line look like output.
    const bool asks_podman = task.has_terminal && options_.frames_terminal_output;
    if (asks_podman) host.logs_api = "/v4.0.0/libpod";
    // Replace watches one at a time, because a new log copier resumes where the old one stopped.
    const std::lock_guard one{watching_mutex_};
    if (const auto before = watch_of(task.container)) before->forget();
    std::unique_ptr<LogCopier> logs;
    if (!task.logs.disabled) {
        if (auto made = make_directories(task.folder); !made) return made;
        logs = std::make_unique<LogCopier>(
            LogCopier::Place{task.log_dir, task.task, task.folder, task.logs},
            task.has_terminal && !asks_podman,
            [this, container = task.container](const std::string& message) {
                report_gap(container, message);
            });
        if (auto opened = logs->open(); !opened) return opened;
    }
    auto watch = std::make_shared<ContainerWatch>(
        runtime_.client(), task.container, wait_path(task.container), std::move(logs),
        std::move(host), [this, cores = task.cores, on_exit = std::move(on_exit)](TaskExit exit) {
            reports_.post([cores, on_exit, exit = std::move(exit)] {
                leave_core_partition(cores);
                if (on_exit) on_exit(exit);
            });
        });
    {
        const std::lock_guard lock{mutex_};
        auto& known = watches_[task.container];
        if (!known) images_.use(task.image, task.fetched_image);
        if (!task.helper.empty()) helpers_.insert(task.helper);
        known = watch;
        node_id_ = task.node;
    }
    watch->begin();
    return {};
}

std::shared_ptr<ContainerWatch> ContainerDriver::watch_of(const std::string& container) {
    const std::lock_guard lock{mutex_};
    const auto found = watches_.find(container);
    return found == watches_.end() ? nullptr : found->second;
}

void ContainerDriver::watch_output(const TaskHandle& handle, const OutputGapCallback& on_gap) {
    const auto task = task_of(handle);
    const std::lock_guard lock{mutex_};
    if (task) gap_callbacks_[task->container] = on_gap;
}

void ContainerDriver::report_gap(const std::string& container, const std::string& message) {
    const std::lock_guard lock{mutex_};
    const auto found = gap_callbacks_.find(container);
    if (found == gap_callbacks_.end()) return;
    reports_.post([on_gap = found->second, message] { on_gap(message); });
}

// ---- Operations on a started task

Result<Recovered> ContainerDriver::recover(const TaskHandle& handle, ExitCallback on_exit) {
    const auto task = task_of(handle);
    if (!task) return tl::unexpected{task.error()};
    Recovered found;
    const auto container = runtime_.get("/containers/" + task->container + "/json");
    if (!container && container.error().code == Errc::not_found) {
        found.state = Recovered::State::gone;
        found.reason = no_such_container;
        return found;
    }
    const auto process = container ? ContainerProcess::record(*container, task->folder)
                                   : ContainerProcess::read(task->folder);
    if (process.is_of_earlier_boot) {
        found.state = Recovered::State::gone;
        found.reason =
            "the host was restarted while the task ran, and " + container.error().message;
        return found;
    }
    // An unreachable runtime may come back with the container still running. The watch handles
    // that.
    found.state = Recovered::State::running;
    if (container) {
        found.pid = number_in(*container, {"State", "Pid"});
        found.started_at =
            parse_time(text_in(*container, {"State", "StartedAt"})).value_or(WallTime{});
    }
    if (auto watched = watch(*task, process, std::move(on_exit)); !watched) {
        return tl::unexpected{watched.error()};
    }
    return found;
}

Result<void> ContainerDriver::stop(const TaskHandle& handle, const std::string& signal,
                                   Duration kill_timeout) {
    const auto task = task_of(handle);
    if (!task) return tl::unexpected{task.error()};
    const auto watch = watch_of(task->container);
    if (!watch) return {};
    const Duration timeout =
        std::clamp<Duration>(kill_timeout, Duration{}, std::chrono::hours{24 * 36500});
    const int number = stop_signal(signal, 0);
    watch->stop(number == 0 ? std::string{} : signal_parameter(number), timeout);
    return {};
}

Result<void> ContainerDriver::signal(const TaskHandle& handle, const std::string& name) {
    const auto task = task_of(handle);
    if (!task) return tl::unexpected{task.error()};
    const auto number = parse_signal(name);
    if (!number) return tl::unexpected{number.error()};
    const auto sent = runtime_.post("/containers/" + task->container +
                                    "/kill?signal=" + signal_parameter(*number));
    if (sent) return {};
    if (sent.error().code == Errc::conflict) return fail(Errc::not_found, "the task has ended");
    return tl::unexpected{sent.error()};
}

Result<void> ContainerDriver::destroy(const TaskHandle& handle) {
    const auto task = task_of(handle);
    if (!task) return tl::unexpected{task.error()};
    std::shared_ptr<ContainerWatch> watched;
    {
        const std::lock_guard lock{mutex_};
        if (auto known = watches_.extract(task->container)) watched = std::move(known.mapped());
        gap_callbacks_.erase(task->container);
        helpers_.erase(task->helper);
    }
    if (watched) {
        watched->forget();
        images_.release(task->image);
    }
    const std::string path = "/containers/" + task->container;
    const auto ended = options_.remove_containers ? runtime_.remove(path + "?force=1&v=1")
                                                  : runtime_.post(path + "/kill?signal=SIGKILL");
    leave_core_partition(task->cores);
    // If removing the helper fails, the sweep for dangling containers removes it later.
    if (!task->helper.empty())
        (void)runtime_.remove("/containers/" + task->helper + "?force=1&v=1");
    if (!ended && ended.error().code != Errc::not_found && ended.error().code != Errc::conflict) {
        return tl::unexpected{ended.error()};
    }
    return remove_tree(task->folder);
}

Result<TaskStatus> ContainerDriver::inspect(const TaskHandle& handle) {
    const auto task = task_of(handle);
    if (!task) return tl::unexpected{task.error()};
    const auto container = runtime_.get("/containers/" + task->container + "/json");
    if (!container && container.error().code != Errc::not_found) {
        return tl::unexpected{container.error()};
    }
    TaskStatus status;
    status.state = TaskStatus::State::unknown;
    if (!container) return status;
    status.state = TaskStatus::State::running;
    status.pid = number_in(*container, {"State", "Pid"});
    status.started_at =
        parse_time(text_in(*container, {"State", "StartedAt"})).value_or(WallTime{});
    if (has_ended(*container)) {
        status.state = TaskStatus::State::exited;
        status.exit = exit_of(*container);
    }
    return status;
}

Result<std::unique_ptr<ExecSession>> ContainerDriver::exec(const TaskHandle& handle,
                                                           const ExecCommand& command,
                                                           ExecReceiver receiver) {
    const auto task = task_of(handle);
    if (!task) return tl::unexpected{task.error()};
    return RuntimeExec::start(runtime_, task->container, command, std::move(receiver));
}

}  // namespace drover::drivers
