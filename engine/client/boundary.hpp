// Everything a node agent can be told, and everything it can ask for. Inputs are things that
// happened; effects are imperatives, in the order in which the host must begin them.
//
// The agent never learns how a task is run: a driver behind the host is named by a string, and a
// running task by a handle whose content only that driver reads.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/grpc_status.hpp"
#include "engine/base/report.hpp"
#include "engine/base/result.hpp"
#include "engine/base/strong.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"

namespace drover::schema {
class AllocNetworkStatus;
class Allocation;
class ChangeScript;
class DriverNetwork;
class HostVolume;
class NetworkResource;
class Node;
class Request;
class Response;
class Task;
class WorkloadIdentity;
}  // namespace drover::schema

namespace drover::client {

class SharedJob;
struct CheckTarget;      // service_instance.hpp
struct ServiceInstance;  // service_instance.hpp

using RequestPtr = std::shared_ptr<const schema::Request>;
using ResponsePtr = std::shared_ptr<const schema::Response>;
using HostVolumePtr = std::shared_ptr<const schema::HostVolume>;
using ScriptPtr = std::shared_ptr<const schema::ChangeScript>;
using IdentityPtr = std::shared_ptr<const schema::WorkloadIdentity>;
using DriverNetworkPtr = std::shared_ptr<const schema::DriverNetwork>;
using VariablesPtr = std::shared_ptr<const std::map<std::string, std::string>>;
using CheckTargetPtr = std::shared_ptr<const CheckTarget>;
using ServiceInstancePtr = std::shared_ptr<const ServiceInstance>;

using Ticket = Strong<struct ClientTicketTag>;
using StateWriteId = Strong<struct StateWriteIdTag>;
// Of something that a person asked of a running allocation; the host's.
using AskId = Strong<struct ClientAskTag>;

struct TaskKey {
    Uuid allocation;
    std::string task;
    // Counts the starts of this task, so that news of an earlier process is told apart.
    std::uint64_t attempt{};
    friend auto operator<=>(const TaskKey&, const TaskKey&) = default;
};

struct TaskHandle {
    std::string driver;
    std::string opaque;
    friend bool operator==(const TaskHandle&, const TaskHandle&) = default;
};

struct ExitStatus {
    int exit_code{};
    int signal{};
    bool out_of_memory{};
    std::string error{};  // not empty: the driver lost the task or failed to run it to its end
};

// One run of one check.
struct ProbeKey {
    Uuid allocation;
    std::string check;  // its id
    std::uint64_t number{};
};

struct ProbeResult {
    enum class Outcome : std::uint8_t {
        passing,
        warning,
        critical,
        refused,  // nothing listens: critical, unless the task has only just started
        unknown,  // Consul runs the check and could not be asked: the status stays
    };
    Outcome outcome{};
    int status_code{};     // of HTTP
    std::string output{};  // at most 3 KiB
};

// The steps before a task's start, in their order. A task runs only the steps that it needs.
enum class SetupStep : std::uint8_t {
    attach,      // finds a process that an earlier agent has started for this key
    directory,   // the secrets tmpfs and the dispatch payload
    volumes,     // resolves the volume mounts
    artifacts,   // downloads and unpacks
    identities,  // gives the task the identities that FetchIdentity has stored
    tokens,      // logs in to Consul and Vault
    templates,   // reads the `secret` blocks and renders the templates
};

// ---- inputs

struct TimePassed {};
struct ResponseReceived {
    Ticket ticket;
    ResponsePtr response;
};
// No answer will come: connection refused, lost, or timed out. It may or may not have arrived.
struct RequestFailed {
    Ticket ticket;
    std::string reason;
};
// What the allocation stands on is there: its directories, and its network.
struct GroundPrepared {
    Uuid allocation;
    // Where it has an address of its own.
    std::shared_ptr<const schema::AllocNetworkStatus> network{};
};
struct GroundFailed {
    Uuid allocation;
    std::string reason;
};
// Answers FetchData: the data are here, whole.
struct DataFetched {
    Uuid allocation;
    std::uint64_t bytes{};
    std::string remark{};  // what did not come along, and why
};
struct DataFetchFailed {
    Uuid allocation;
    std::string reason;
    bool for_good{};  // another try would end alike
};
// So much has arrived since this fetching began.
struct DataProgress {
    Uuid allocation;
    std::uint64_t bytes{};
};
struct TaskStarted {
    TaskKey key;
    TaskHandle handle;
    DriverNetworkPtr network{};  // where the driver gave it an address
    VariablesPtr variables{};    // that its env templates and secrets added; its services see them
};
// What a start that takes long is at, as the download of an image: an event of the task.
struct TaskProgress {
    TaskKey key;
    std::string message;
    std::string event_type{};  // as "Template"; empty: "Driver"
};
// The one type of TaskProgress that also counts after the start.
inline constexpr const char* output_gap_event = "Output Lost";
struct TaskStartFailed {
    TaskKey key;
    std::string reason;  // empty: it was given up, as asked
    bool recoverable{};  // worth another attempt under the restart policy
};
struct TaskExited {
    TaskKey key;
    ExitStatus status;
};
// Answers RecoverTask: the task still runs (TaskExited follows one day), or it is gone for good.
// A task that ended while nobody watched is told as TaskExited at once.
struct TaskRecovered {
    TaskKey key;
    VariablesPtr variables{};  // as in TaskStarted
};
struct TaskRecoveryFailed {
    TaskKey key;
    std::string reason;
};
struct StateWritten {
    StateWriteId write;
};
struct StateWriteFailed {
    StateWriteId write;
    std::string reason;
};
// What the host found out about the machine has changed, its addresses say: the node is registered
// anew. Its identity stays; tasks do not notice.
struct NodeChanged {
    std::shared_ptr<const schema::Node> node;
};
// Somebody wants tasks to begin anew. Answered by Answer.
struct RestartAsked {
    AskId ask;
    Uuid allocation;
    std::string task;  // empty: all that run
    bool all_tasks{};  // also those that have ended, in the order of a first start
};
// Somebody wants a task to get a signal. Answered by SignalTasks or Answer.
struct SignalAsked {
    AskId ask;
    Uuid allocation;
    std::string task;  // empty: all that run
    std::string signal;
};
// Files that the host wrote for a task have changed, its templates above all. The task begins anew,
// or gets signals and runs scripts, once a random part of the splay is over: not all tasks of a job
// do so at once.
struct TaskFilesChanged {
    TaskKey key;
    Duration splay{};
    bool restart{};
    std::vector<std::string> signals{};
    std::vector<ScriptPtr> scripts{};
    bool is_of_identity{};  // one that was renewed, and no template
    bool rolling{};         // the restart waits for the allocation's turn, and for no splay
    std::string reason{};   // of a restart that is neither a template's nor an identity's
};
// The script of a template has run in its task.
struct ScriptEnded {
    TaskKey key;
    ScriptPtr script;
    std::string failure;  // empty: it succeeded
};
// How full the disk is that holds the allocations, and what some of them have of it.
struct DisksMeasured {
    std::uint32_t used_percent{};
    std::uint32_t inodes_percent{};
    std::vector<std::pair<Uuid, std::uint64_t>> bytes{};
};
// Somebody wants the files of ended allocations to go. Answered by Answer.
struct GarbageAsked {
    AskId ask;
    std::optional<Uuid> allocation{};  // none: all that have ended
};
// Somebody pauses a task, lets it run whatever its schedule says, or has it follow that again.
struct HoursAsked {
    enum class Wish : std::uint8_t { pause, run, follow_schedule };
    AskId ask;
    Uuid allocation;
    std::string task;  // empty: all
    Wish wish{};
};
// Answers RunProbe.
struct ProbeEnded {
    ProbeKey key;
    ProbeResult result;
};
struct DiskSpace {
    std::string path;
    std::uint64_t free_bytes{};
    std::uint64_t total_bytes{};
    std::uint64_t free_inodes{};
    std::uint64_t total_inodes{};  // 0: the file system has no fixed number
};
// The file systems of the agent's state and of the allocations, measured every few seconds.
struct DiskSpaceMeasured {
    std::vector<DiskSpace> disks;
};
// An operator gives up the cluster that owns the allocations, so that the node can join the servers
// that it reaches now. Answered by Answer.
struct AbandonClusterAsked {
    AskId ask;
};
// The next three inputs complete DestroyTask, EndNetwork and DestroyGround, also after a failure.
// See Config::confirms_cleanups.
struct TaskDestroyed {
    TaskKey key;
};
struct NetworkEnded {
    Uuid allocation;
};
struct GroundDestroyed {
    Uuid allocation;
};
// RunSetupStep has succeeded.
struct SetupStepEnded {
    TaskKey key;
    SetupStep step{};
};
// FetchIdentity has succeeded. The token itself stays with the host.
struct IdentityFetched {
    TaskKey key;
    std::string name;
    WallTime received;                 // by this machine's clock
    std::optional<Duration> lifetime;  // none: the token never expires
};
struct IdentityFetchFailed {
    TaskKey key;
    std::string name;
    Error error;  // as the server gave it; the host's own failures are Errc::internal
};
// Somebody wants the node's identity. An Answer without a refusal means that the host's stored
// identity is valid, or has been renewed.
struct NodeIdentityAsked {
    AskId ask;
    bool renews{};
};
struct VolumePluginEnded {
    Uuid volume;
    std::string path{};
    std::int64_t bytes{};
    std::string error{};  // empty if the call has succeeded
};
struct CsiCallEnded {
    std::uint64_t call{};
    GrpcStatus status{};
    std::string response{};
    // What the host has found at CallCsiPlugin::inspects.
    enum class Path : std::uint8_t { may_be_mounted, has_own_files, is_vacant };
    Path path{};
};
// The outcome of a driver or device plugin's first start, or of a SupervisePlugin.
struct PluginObserved {
    enum class State : std::uint8_t {
        healthy,
        unresponsive,
        ended,         // or it could not be started
        disconnected,  // this one answers no effect, and may come at any time
    };
    std::string name;
    State state{};
    std::string reason{};
};

using Input =
    std::variant<TimePassed, ResponseReceived, RequestFailed, GroundPrepared, GroundFailed,
                 TaskStarted, TaskStartFailed, TaskExited, TaskRecovered, TaskRecoveryFailed,
                 StateWritten, StateWriteFailed, NodeChanged, TaskProgress, RestartAsked,
                 SignalAsked, TaskFilesChanged, DisksMeasured, GarbageAsked, HoursAsked,
                 DataFetched, DataFetchFailed, DataProgress, ScriptEnded, ProbeEnded,
                 DiskSpaceMeasured, AbandonClusterAsked, TaskDestroyed, NetworkEnded,
                 GroundDestroyed, SetupStepEnded, IdentityFetched, IdentityFetchFailed,
                 NodeIdentityAsked, VolumePluginEnded, CsiCallEnded, PluginObserved>;

// ---- effects

// To any server; a blocking query stays open for its wait. Answered exactly once.
struct SendRequest {
    Ticket ticket;
    RequestPtr request;
};
// A stored value. The agent goes on reading it after it was written, so that it is held once.
using StoredBytes = std::shared_ptr<const std::string>;
// Key-value changes of the agent's durable state, atomic; an absent value erases. Synced before it
// is answered. A task is started only after the write that announces it has been answered.
struct WriteState {
    StateWriteId write;
    std::vector<std::pair<std::string, StoredBytes>> changes;
};
// Directories, and the network that the group asks for. Idempotent: what stands already is kept,
// and what a restart of the machine took is made anew.
struct PrepareGround {
    Uuid allocation;
    std::vector<std::string> tasks;
    std::shared_ptr<const schema::Allocation> placed{};        // without its job
    std::shared_ptr<const schema::NetworkResource> network{};  // interpolated; none: the host's
    std::optional<Uuid> heir_of{};  // whose data it takes over, where this node has them
};
// Gets what the tasks of an allocation that has ended on another node have kept there, for the one
// that replaces it here. Comes before PrepareGround, which puts them in their place. Asked for
// again, also by a restarted agent, it begins anew.
struct FetchData {
    Uuid allocation;
    Uuid previous;
    Uuid node;
};
// The allocation no longer needs them: the host stops fetching, and what has arrived is of no use.
struct AbandonData {
    Uuid allocation;
};
// All of its tasks have ended: its ports are free from now on. May be asked for again.
struct EndNetwork {
    Uuid allocation;
};
// Its network ends too, where it has not.
struct DestroyGround {
    Uuid allocation;
};
// Idempotent by key, also across restarts of the agent: a key that was started before is attached
// to and answered with its handle (and TaskExited where it has ended), never started twice. An
// agent that died between a start and the write of its handle relies on this.
struct StartTask {
    TaskKey key;
    std::shared_ptr<const schema::Allocation> allocation;  // without its job
    std::shared_ptr<const SharedJob> job;
    std::shared_ptr<const schema::Task> task;                      // config already interpolated
    std::vector<std::pair<std::string, std::string>> environment;  // sorted by name
    // Of a dispatched job, to be put where the task's dispatch_payload says, below local/.
    std::optional<std::string> payload{};
    // The task has run before, and its restart policy does not ask to fill in its templates again.
    bool keeps_templates{};
};
// One step before StartTask; see Config::runs_setup_steps. The host answers with SetupStepEnded or
// TaskStartFailed, or with TaskStarted if `attach` finds the process. It keeps what the steps add
// to the task until StartTask, CancelSetup or a failure.
struct RunSetupStep {
    SetupStep step{};
    std::shared_ptr<const StartTask> start;
    std::vector<std::string> identities{};  // their names, for the step `identities`
};
// No further step and no start follows for this key. No step is running.
struct CancelSetup {
    TaskKey key;
};
// Makes one attempt, without a retry. IdentityFetched or IdentityFetchFailed answers.
struct FetchIdentity {
    enum class Kind : std::uint8_t {
        load,   // reads the stored token
        sign,   // asks a server, and stores the token
        renew,  // as `sign`, and also replaces the running task's file
    };
    Kind kind{};
    TaskKey key{};  // empty for the node's own identity, as are the next two
    IdentityPtr identity{};
    std::string driver{};
};
struct RecoverTask {
    TaskKey key;
    TaskHandle handle;
    std::shared_ptr<const schema::Task> task;
};
// Signal, wait for the timeout, then kill. TaskExited tells when it is done. May be asked for again
// where no exit was told for long; stopping what has ended is answered by its TaskExited.
// Without a handle the task is only being started: the host gives up what it downloads for it, and
// answers with TaskStarted or TaskStartFailed as always.
struct StopTask {
    TaskKey key;
    TaskHandle handle;
    std::string signal;  // empty: the driver's default
    Duration kill_timeout{};
};
// The task has ended and will not be asked about again: free what the driver keeps of it. May be
// asked for again after a restart of the agent.
struct DestroyTask {
    TaskKey key;
    TaskHandle handle;
};
// Delivers a signal to each main process. How that went is the answer to whoever asked.
struct SignalTasks {
    AskId ask;
    std::string signal;
    std::vector<std::pair<TaskKey, TaskHandle>> tasks;
};
// Runs them inside the task, one after the other. ScriptEnded answers for each.
struct RunScripts {
    TaskKey key;
    TaskHandle handle;
    std::vector<ScriptPtr> scripts;
};
// Runs a check once. ProbeEnded answers within the check's timeout.
struct RunProbe {
    ProbeKey key;
    CheckTargetPtr target;
};
// All that the allocation has in Consul from now on; whatever else it has there is to go. Asked
// again by a restarted agent.
struct AnnounceServices {
    Uuid allocation;
    std::vector<ServiceInstancePtr> instances;
};
// Calls `create` or `delete` of the volume's plugin once; for a registered volume, `create` only
// checks the path. VolumePluginEnded answers, also after a timeout. Only a node that
// schema::supports_dynamic_volumes() gets this effect.
struct RunVolumePlugin {
    HostVolumePtr volume;
    bool deletes{};
};
// Makes one unary gRPC call to a plugin task; see Config::csi_dir. CsiCallEnded answers, at the
// latest after the timeout.
struct CallCsiPlugin {
    std::uint64_t call{};
    TaskKey plugin{};
    std::string socket{};
    std::string method{};
    std::string request{};
    Duration timeout{};
    std::string creates{};               // a directory that must exist before the call
    std::vector<std::string> removes{};  // directories to remove after an answer, if they are empty
    // A path to look at after the call. Without a method, the host does nothing else.
    std::string inspects{};
};
// Checks the health of a driver or device plugin, or replaces its process. PluginObserved answers.
struct SupervisePlugin {
    std::string name;
    bool restarts{};
};
// To whoever asked.
struct Answer {
    AskId ask;
    std::optional<Error> refusal;
};
using drover::Report;
using drover::Severity;
using Effect = std::variant<SendRequest, WriteState, PrepareGround, EndNetwork, DestroyGround,
                            StartTask, RecoverTask, StopTask, DestroyTask, SignalTasks, Answer,
                            Report, FetchData, AbandonData, RunScripts, RunProbe, AnnounceServices,
                            RunSetupStep, CancelSetup, FetchIdentity, RunVolumePlugin,
                            CallCsiPlugin, SupervisePlugin>;

}  // namespace drover::client
