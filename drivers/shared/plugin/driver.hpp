// How a task runs: the interface between the agent, which connects it to the client engine's
// effects and inputs, and the kinds of tasks. No driver decides whether to restart, when to stop or
// what the environment is: that is the client engine's, and reaches a driver as a finished
// TaskSpec.
//
// Threads. Every call may come from any thread and may block, start() for minutes, so it belongs on
// a worker, never on the engine's thread. Exits are
// reported on a thread of the driver, with no lock held: the receiver should enqueue and return,
// and may call back into the driver. An exit is reported at most once per start() or recover(),
// possibly before that call has returned; none is reported once the driver is destroyed.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "drivers/shared/plugin/config.hpp"
#include "drivers/shared/plugin/exec_session.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::drivers {

// A limit below 1 means the default.
struct LogLimits {
    std::int64_t files_max = 10;
    std::int64_t file_size_bytes_max = 10 * 1024 * 1024;
    bool disabled = false;  // output is discarded and no file is created
};

struct TaskLimits {
    std::int64_t cpu_mhz = 0;
    std::vector<std::uint32_t> cores;  // that the task has to itself, and runs on; empty: on all
    std::int64_t memory_mib = 0;
    std::int64_t memory_max_mib = 0;  // negative: no limit
    bool has_gpu = false;             // the scheduler has given it one
};

// A file or folder of the host that the task sees at a place of its own.
struct TaskMount {
    std::string source;  // on the host
    std::string target;  // in the task
    bool read_only = false;
    std::string propagation = "private";  // or "host-to-task", "bidirectional"
    std::string selinux_label{};          // "z" or "Z"; only container engines relabel
    std::string device_permissions{};     // set for a device file: some of "rwm"
};

// A port that the allocation holds on the host, and the one on which the task listens for it.
struct TaskPort {
    std::string label;
    std::string host_ip;
    int host_port = 0;
    int task_port = 0;
    bool of_task = false;  // asked for in the task's own resources, as old job files do
};

struct TaskNetwork {
    std::string mode = "host";   // or "none", "bridge", "cni/NAME"
    std::string namespace_path;  // of the allocation, shared by its tasks; empty: the host's
    std::string hostname;
    std::string hosts_file;   // to be seen as /etc/hosts; empty: the usual one
    std::string resolv_conf;  // likewise
    std::vector<TaskPort> ports;
    bool has_dns = false;  // resolv_conf holds what the group's `dns` block says
};

struct TaskSpec {
    std::string namespace_id, job_id, group, alloc_id, alloc_name, task;
    std::string job_name, parent_job_id, node_id, node_name;
    // Which start of this task it is, minted and stored by the caller before start(): starting the
    // same attempt twice attaches to the first, so that a crash between the start and the storing
    // of its handle never leaves a task running unseen. Without one the driver takes the next free
    // number.
    std::optional<std::uint64_t> attempt;
    Config config;
    std::string task_dir;   // <alloc>/<task>
    std::string alloc_dir;  // <alloc>/alloc, shared by the tasks of the allocation
    std::string log_dir;    // <alloc>/alloc/logs
    std::vector<std::pair<std::string, std::string>> environment;  // complete: nothing is added
    std::string user;                                              // empty: the agent's own
    // For whoever ends the task without the agent. Empty: the driver's default.
    std::string kill_signal;
    Duration kill_timeout{std::chrono::seconds{5}};
    LogLimits logs;
    TaskLimits limits;
    std::string control_groups;  // the folder of all tasks' groups; empty: none can be made
    std::vector<TaskMount> mounts;
    TaskNetwork network;
    // Told what a start is at that takes long, as the download of an image; may be empty.
    std::function<void(std::string)> on_progress{};
    // Asked to stop when the task is no longer wanted: a start that waits for a download ends then.
    std::stop_token given_up{};
};

// Enough to find a task again after the agent has restarted; stored by the client.
struct TaskHandle {
    std::string driver;
    std::string opaque;

    friend bool operator==(const TaskHandle&, const TaskHandle&) = default;
};

// The `opaque` of a task that a plugin has started begins with this.
inline constexpr std::string_view plugin_handle_prefix = "plugin:";
// The same for a task that was taken over from Nomad.
inline constexpr std::string_view adopted_handle_prefix = "adopted:";

// The address that a driver gave a task, as a container's.
struct TaskAddress {
    std::string address;               // empty: it has none of its own
    bool is_advertised = false;        // services take it unless they say otherwise
    std::map<std::string, int> ports;  // by label: where the task listens
};

struct StartedTask {
    TaskHandle handle;
    std::int64_t pid = 0;  // 0 where the driver has no process of its own
    WallTime started_at{};
    TaskAddress address{};
};

struct TaskExit {
    int exit_code = 0;  // 128 + signal when a signal ended it
    int signal = 0;
    bool oom_killed = false;
    std::string error;  // set when the driver itself failed: the status is then unknown
    WallTime finished_at{};

    [[nodiscard]] bool succeeded() const {
        return exit_code == 0 && signal == 0 && !oom_killed && error.empty();
    }
    friend bool operator==(const TaskExit&, const TaskExit&) = default;
};

struct Recovered {
    enum class State : std::uint8_t {
        running,  // it is watched again; its exit will be reported
        exited,   // it ended while nobody watched; `exit` says how, and nothing will be reported
        gone,     // nothing of it is left and nobody knows how it ended; `reason` says why
    };
    State state{};
    std::int64_t pid = 0;
    WallTime started_at{};
    TaskExit exit;
    std::string reason;
};

struct TaskStatus {
    enum class State : std::uint8_t { running, exited, unknown };
    State state{};
    std::int64_t pid = 0;
    WallTime started_at{};
    TaskExit exit;
};

struct ReportedUsage {
    std::uint64_t memory_bytes = 0;
    double percent = 0, mhz = 0, system_percent = 0;  // percent of one core
};

struct DriverFingerprint {
    enum class Health : std::uint8_t { undetected, unhealthy, healthy };
    Health health{};
    std::string description;
    std::map<std::string, std::string> attributes;  // "driver.<name>" = "1" and its details
};

struct DriverCapabilities {
    bool signals = false;
    bool exec = false;
    // "none": the task sees the host's files. Otherwise ("chroot", "image") it has a root of its
    // own with /alloc, /local and /secrets in it.
    std::string isolation = "none";
};

using ExitCallback = std::function<void(TaskExit)>;
using OutputGapCallback = std::function<void(std::string message)>;

class Driver {
public:
    Driver() = default;
    Driver(const Driver&) = delete;
    Driver& operator=(const Driver&) = delete;
    // Lets go of every task without stopping it; joins the driver's threads.
    virtual ~Driver() = default;

    // The returned task runs. It may take minutes: nothing else waits for it. A failure says what
    // to change; is_recoverable(error) says whether trying the same again may help.
    [[nodiscard]] virtual Result<StartedTask> start(const TaskSpec& spec, ExitCallback on_exit) = 0;
    // Attaches to this attempt if an earlier process of the agent has started it; none otherwise.
    // The agent calls this before it prepares files for the task, since that could fail, or disturb
    // a task that runs. `spec` needs no environment yet.
    [[nodiscard]] virtual Result<std::optional<StartedTask>> attach(const TaskSpec&, ExitCallback) {
        return std::nullopt;
    }
    [[nodiscard]] virtual Result<Recovered> recover(const TaskHandle& handle,
                                                    ExitCallback on_exit) = 0;
    // From now on until destroy(), `on_gap` hears of output that never reached the task's logs.
    // It is called as an exit is, and before the exit. Call this before recover().
    virtual void watch_output(const TaskHandle&, const OutputGapCallback& /*on_gap*/) {}
    // Asks the task to end: its main process gets `signal` now (the driver's default where it is
    // empty or nobody here knows it), all of it gets SIGKILL after the timeout, whatever fails on
    // the way. The exit is reported as always. Stopping a task that has ended is a success.
    [[nodiscard]] virtual Result<void> stop(const TaskHandle& handle, const std::string& signal,
                                            Duration kill_timeout) = 0;
    // Delivers one signal to the main process; not_found once it has ended.
    [[nodiscard]] virtual Result<void> signal(const TaskHandle& handle,
                                              const std::string& name) = 0;
    // Forgets the task and what it left behind for re-attaching, killing it first if it still runs;
    // its exit is then no longer reported. Log files stay: they belong to the allocation's
    // directory.
    [[nodiscard]] virtual Result<void> destroy(const TaskHandle& handle) = 0;
    [[nodiscard]] virtual Result<TaskStatus> inspect(const TaskHandle& handle) = 0;
    // For a driver that gives no process ID, and measures its tasks itself. It does not block.
    virtual std::optional<ReportedUsage> reported_usage(const TaskHandle&) { return std::nullopt; }

    // Runs a further command inside a task that runs: with its files, rights and limits.
    [[nodiscard]] virtual Result<std::unique_ptr<ExecSession>> exec(const TaskHandle& handle,
                                                                    const ExecCommand& command,
                                                                    ExecReceiver receiver);
    [[nodiscard]] virtual DriverFingerprint fingerprint() = 0;
    // The agent logs these at its start: each names an option that has no effect as it is set.
    [[nodiscard]] virtual std::vector<std::string> warnings() const { return {}; }
    // Tells the id of the agent's node, by which a driver knows what a killed agent has left in a
    // container engine.
    virtual void serve_node(const std::string& /*id*/) {}
    [[nodiscard]] virtual DriverCapabilities capabilities() const = 0;
    // Refuses a config block that could never start, without touching the host.
    [[nodiscard]] virtual Result<void> validate(const TaskSpec& spec) const = 0;
};

inline Result<std::unique_ptr<ExecSession>> Driver::exec(const TaskHandle& handle,
                                                         const ExecCommand&, ExecReceiver) {
    return fail(Errc::unsupported,
                "driver " + handle.driver + " does not support alloc exec");
}

// Whether a failed start may succeed when tried again (and so counts against the restart policy
// instead of failing the task at once).
inline bool is_recoverable(const Error& error) {
    return error.code == Errc::overloaded || error.code == Errc::timed_out;
}

}  // namespace drover::drivers
