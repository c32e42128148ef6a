// One node agent as a value: it registers its node, pulls the node's allocations, runs their tasks
// and reports how they fare, behind one step(). It owns no thread, clock, socket, file or process:
// a host tells it what happened and carries out what it asks for (boundary.hpp).
//
// A copy is an independent agent in the same situation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/base/prng.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/base/time_zone.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/boundary.hpp"

namespace drover::schema {
class Node;
class TaskState;
}  // namespace drover::schema

namespace drover::client {

// Durations are what operators of Nomad know; the simulator draws absurd values, so no value here
// may break safety.
struct Config {
    // Fingerprinted by the host, with its id and secret; its status is the agent's to say.
    std::shared_ptr<const schema::Node> node;
    std::string region = "global";
    // Where the host builds allocation directories; only ever written into environments.
    std::string alloc_dir;
    // Variables of the agent's own process that tasks of these drivers see beneath their own; the
    // host leaves out what must stay its secret.
    std::map<std::string, std::string> host_environment;
    std::set<std::string> host_environment_drivers;
    // Their tasks find the allocation's directories at /alloc, /local and /secrets.
    std::set<std::string> own_root_drivers;

    // What failed is tried again after this, doubled each time up to the bound of its kind, plus up
    // to a quarter by chance.
    Duration retry_first = std::chrono::milliseconds{250};
    Duration registration_retry = std::chrono::seconds{15};
    Duration heartbeat_retry = std::chrono::seconds{15};
    Duration pull_retry = std::chrono::seconds{30};
    Duration report_retry = std::chrono::seconds{5};
    // How long a pull may block. Also how long an answer that was lost on its way goes unnoticed.
    Duration pull_wait = std::chrono::seconds{30};
    // Of a stream of new allocations as many as came in this time are pulled at once.
    Duration pull_interval = std::chrono::milliseconds{200};
    // A changed client status is reported at once, those of a stream not more often than the
    // interval; events and other details wait for the lazy interval.
    Duration report_interval = std::chrono::milliseconds{200};
    Duration report_interval_lazy = std::chrono::seconds{1};
    std::uint32_t report_batch_max = 512;  // allocations in one request

    Duration kill_timeout_max = std::chrono::seconds{30};
    // A stop that nobody answered is asked for again this long after its kill timeout.
    Duration stop_retry = std::chrono::seconds{30};
    // An allocation starts without the data of the one before it on another node when nothing of
    // them has moved for so long.
    Duration data_patience = std::chrono::minutes{10};
    // Ended allocations keep their files until the servers forget them, or sooner: the oldest go
    // while there are more of them than this, or while the disk is fuller.
    std::size_t ended_max = SIZE_MAX;
    std::uint32_t disk_percent_max = 100;
    std::uint32_t inodes_percent_max = 100;
    std::size_t removed_at_once = 2;     // then the disk is measured again
    // What schedules of tasks may name; null: UTC only.
    std::shared_ptr<const TimeZones> zones;
    std::uint32_t task_events_max = 10;  // newest kept, per task
    // The host answers RunProbe. Without that, services are taken to have no checks.
    bool runs_checks{};
    // The host answers DestroyTask, EndNetwork and DestroyGround. Without that, each counts as done
    // at once, and the host must order them itself.
    bool confirms_cleanups{};
    // The host carries out RunSetupStep and FetchIdentity. Without that, StartTask includes the
    // whole setup, and the host renews identities itself.
    bool runs_setup_steps{};
    // The allocations whose directory or network exists at the start. Those without a record are
    // removed.
    std::vector<Uuid> found_directories, found_networks;
    // One entry for each time that the agent crashed while it worked on that allocation.
    std::vector<Uuid> crashes;
    // Called with the allocation that the engine begins to work on, and with null after it, so that
    // the host can attribute a crash. It must not influence the engine.
    void (*on_allocation)(const Uuid* allocation) = nullptr;
    // Where CSI volumes are mounted. It is empty if the host does not answer CallCsiPlugin.
    std::string csi_dir{};
};

// ---- what checkers and status pages see

struct CheckSummary;  // service_instance.hpp

struct TaskSummary {
    std::string name;
    std::shared_ptr<const schema::TaskState> state;
    std::uint64_t attempt{};  // of the latest start; 0: never started
    bool process_expected{};  // between an asked-for start and its reported end
};

struct AllocationSummary {
    Uuid id;
    std::string name;
    std::string client_status;  // pending, running, complete, failed
    std::string client_description;
    bool stopping{};
    std::vector<TaskSummary> tasks;  // by name
};

// The agent's decisions that no effect shows at once. It is cheap enough to read after each step.
struct AllocationProgress {
    struct Task {
        std::uint64_t attempt{};
        bool is_dead{}, has_failed{}, is_paused{};
        bool is_lost{};     // its process is gone, and it waits for the servers
        bool is_leaving{};  // a rolling restart has deregistered it
    };
    std::uint64_t modify_index{};  // of the version that the agent holds
    bool is_quarantined{};
    bool is_removed{};        // its files are about to be deleted
    std::vector<Task> tasks;  // by name
};

// What an operator must know about the node. An empty text means that all is well.
struct Conditions {
    std::string cluster_problem;  // the servers refuse the node, which keeps its tasks and data
    std::string disk_problem;     // a disk is full, or the state cannot be written
    std::size_t orphaned_allocations{};     // stopped, with files that wait for an operator
    std::size_t quarantined_allocations{};  // failed, because the agent could not handle them
};

class Client {
public:
    // `durable` is every key that WriteState ever stored and did not erase, in key order. Fails
    // where it does not belong to this release or to this node, or is damaged outside the records
    // of allocations. An allocation whose records are damaged fails.
    [[nodiscard]] static Result<Client> restore(
        Config config, std::vector<std::pair<std::string, std::string>> durable, Instant now,
        Prng prng);

    Client(const Client& other);
    Client(Client&&) noexcept;
    Client& operator=(const Client& other);
    Client& operator=(Client&&) noexcept;
    ~Client();

    // Bounded work. Effects are appended in the order in which the host must begin them; at most
    // one of them is a WriteState, and no two writes are ever in flight.
    void step(Instant now, WallTime wall, const std::vector<Input>& inputs,
              std::vector<Effect>& effects);

    // When the host must next call step at the latest; none while nothing is pending.
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    // ---- for checkers and status pages; nothing here changes anything

    [[nodiscard]] std::vector<AllocationSummary> allocations() const;  // by id
    // The same, but much cheaper, because only a pending allocation has the states of its tasks.
    [[nodiscard]] std::vector<AllocationSummary> brief_allocations() const;
    [[nodiscard]] std::optional<AllocationProgress> progress(const Uuid& allocation) const;
    // Whether the task will not restart by itself. An unknown task counts as ended.
    [[nodiscard]] bool has_task_ended(const Uuid& allocation, const std::string& task) const;
    // By id; none where the node does not hold the allocation.
    [[nodiscard]] std::optional<std::vector<CheckSummary>> checks(const Uuid& allocation) const;
    [[nodiscard]] bool registered() const;
    [[nodiscard]] Conditions conditions() const;
    // A failed write of its state: no further task is started until a write has succeeded.
    [[nodiscard]] bool refuses_starts() const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    class Core;
    explicit Client(std::unique_ptr<Core> core);
    std::unique_ptr<Core> core_;
};

}  // namespace drover::client
