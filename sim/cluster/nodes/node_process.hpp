// One simulated machine that runs tasks: the node agent's engine, its durable state, and a driver
// whose tasks are entries in a table. Tasks belong to the machine: they outlive the agent's
// process, and die with the machine.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/client/client.hpp"
#include "sim/cluster/network/requests.hpp"
#include "sim/cluster/nodes/node_integrations.hpp"
#include "sim/cluster/nodes/node_link.hpp"
#include "sim/cluster/nodes/node_networks.hpp"
#include "sim/cluster/nodes/node_plugin.hpp"
#include "sim/cluster/nodes/node_templates.hpp"
#include "sim/cluster/nodes/node_volumes.hpp"
#include "sim/kernel/engine_slot.hpp"
#include "sim/releases/either_engine.hpp"
#include "sim/releases/released_client.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::schema {
class Allocation;
class Node;
}  // namespace drover::schema

namespace drover::sim {

class World;

class NodeProcess {
public:
    NodeProcess(std::uint32_t number, std::shared_ptr<const schema::Node> node, const Prng& root);

    // Call this before the first start of an imported node. All nodes share `jobs`.
    using ImportedJobs = std::map<const schema::Job*, std::shared_ptr<const client::SharedJob>>;
    void import_allocations(World& world, ImportedJobs& jobs);

    void start(World& world);
    // From its next start on; empty: today's, whose engine is linked in.
    void configure_release(const std::string& release) { release_ = release; }
    // The agent's process ends at once; its tasks go on.
    void kill_agent(World& world);
    // From now on, or from its next start on, the machine has another address.
    void move(World& world);
    // The agent's process ends while it writes what it is to write next.
    void kill_agent_in_next_write(Duration restart_after) { killed_in_write_ = restart_after; }
    // For so long the container engine answers nothing; its tasks go on.
    void restart_engine(World& world, Duration away);
    // For so long nothing can be written.
    void fill_disk(World& world, Duration lasting);
    // For so long the disk is fuller than the agent's threshold for garbage collection.
    void press_disk(World& world, Duration lasting);
    // The job's tasks here react each after a random part of the splay, or in their turn. After a
    // `broken` change, and until the next one, the job's tasks that start here fail their checks.
    void change_templates(World& world, const std::string& job, Duration splay, ChangeMode mode,
                          bool broken = false);
    // An operator's request to the agent, about each of its allocations: restart_tasks,
    // signal_tasks, pause_tasks (for so long), collect_allocations or renew_identity. Returns false
    // if there was nothing to ask about.
    bool operate(World& world, Verb verb, Duration lasting, bool all_tasks = false);
    // For so long every probe fails.
    void fail_checks(World& world, Duration lasting);
    // The agent does nothing for so long; its tasks go on. Its inputs wait in their order.
    void pause(World& world, Duration time);
    // Returns false if no task runs.
    bool exit_tasks(World& world, int code);
    void abandon_cluster(World& world);
    // From now on the agent crashes whenever it sets up a task of the job.
    void poison(const std::string& job) { poisoned_jobs_.insert(job); }
    // The machine is gone with all its tasks; its disk stays.
    void lose(World& world);

    [[nodiscard]] bool agent_runs() const { return engine_.has_value(); }
    [[nodiscard]] Instant agent_started_at() const { return agent_started_at_; }
    // The end of the agent's latest pause, which may lie in the future.
    [[nodiscard]] Instant resumes_at() const { return resumes_at_; }
    [[nodiscard]] Instant container_runtime_back_at() const { return engine_away_until_; }
    // Of the running agent or of the next one. It is empty for today's release.
    [[nodiscard]] const std::string& release() const { return release_; }
    [[nodiscard]] std::uint32_t number() const { return number_; }
    [[nodiscard]] bool lost() const { return lost_; }
    [[nodiscard]] const std::string& pool() const { return pool_; }
    [[nodiscard]] const std::string& datacenter() const;
    [[nodiscard]] const std::string& name() const;
    [[nodiscard]] const schema::Node& fingerprinted() const { return *node_; }
    [[nodiscard]] std::string rack() const;  // empty: it does not say
    [[nodiscard]] const Uuid& id() const { return id_; }
    // Names something that a healthy agent would have done by now; empty if there is nothing.
    [[nodiscard]] std::string overdue_work(const World& world, const state::StateView& view) const;
    [[nodiscard]] std::string leftover() const;
    // Of an agent that runs.
    [[nodiscard]] std::vector<client::AllocationSummary> allocations() const;
    [[nodiscard]] bool has_task_ended(const Uuid& allocation, const std::string& task) const;

    struct RunningTask {
        client::TaskKey key;
        std::string job;
        std::uint64_t started_number{};  // tells this process from every other of the run
    };
    [[nodiscard]] std::vector<RunningTask> running_tasks() const;
    // Whether a task of the allocation runs, and would pass its check now.
    [[nodiscard]] bool answers(const Uuid& allocation, Instant now) const;
    [[nodiscard]] bool runs_task_of(const Uuid& allocation) const;
    // Whether a task of the allocation has ever ended here by itself with exit code 0.
    [[nodiscard]] bool has_exited_with_zero(const Uuid& allocation) const {
        return exited_with_zero_.contains(allocation);
    }
    // Whether the allocation's first task started at least this long ago. Releases before 0.5.0
    // count from the allocation's creation, so it is always true once the node has run one.
    [[nodiscard]] bool has_run_for(const World& world, const Uuid& allocation, Duration time) const;
    [[nodiscard]] bool reports_services() const;  // its release has the catalogue
    // What the agent knew when it sent the latest report that the servers have taken.
    struct Confirmed {
        std::uint64_t index{};
        std::set<Uuid> with_process;
        std::set<Uuid> not_ended;
    };
    [[nodiscard]] const Confirmed& confirmed() const { return confirmed_; }
    // Another attempt at the same task that still runs.
    [[nodiscard]] std::optional<client::TaskKey> other_attempt_at(const client::TaskKey& key) const;
    [[nodiscard]] std::size_t running_task_count() const { return running_; }
    // Ever, on this machine.
    [[nodiscard]] std::uint64_t started_task_count() const { return next_task_ - 1; }

    // ---- for the parts of the agent

    [[nodiscard]] NodeLink& link() { return link_; }
    [[nodiscard]] NodeVolumes& volumes() { return volumes_; }
    [[nodiscard]] NodePlugin& plugin() { return plugin_; }
    [[nodiscard]] NodeTemplates& templates() { return templates_; }
    [[nodiscard]] const NodeTemplates& templates() const { return templates_; }
    [[nodiscard]] NodeIntegrations& integrations() { return integrations_; }
    [[nodiscard]] const NodeIntegrations& integrations() const { return integrations_; }
    [[nodiscard]] std::uint64_t agent_incarnation() const { return agent_incarnation_; }
    void set_attributes(World& world, const std::map<std::string, std::string>& attributes);
    [[nodiscard]] bool is_disk_full(Instant now) const { return now < disk_full_until_; }
    // Both act after the delay, if the same agent process still lives then.
    void after(World& world, Duration delay, std::function<void(World&, NodeProcess&)> work) const;
    void tell_later(World& world, Duration delay, client::Input input);
    // Acts at once, or at the end of the agent's pause.
    void when_awake(World& world, std::function<void(World&, NodeProcess&)> work);
    // Ends the step `templates` or `tokens` of a task's setup.
    void end_waiting_step(World& world, const client::TaskKey& key, client::SetupStep step,
                          const std::optional<templates::SetupFailure>& failure);

private:
    using Engine = EitherEngine<client::Client, ReleasedClient>;
    [[nodiscard]] Result<Engine> make_engine(World& world);
    // Whether its release knows the completions of cleanups and the steps of a task's setup.
    [[nodiscard]] bool is_current() const;
    struct Task {
        std::string job;
        bool running{true};
        client::ExitStatus status;
        std::uint64_t number{};
        Instant ready_at{};
        Instant hangs_at{Instant::max()};
        std::shared_ptr<const schema::Task> definition{};  // see Order::task
    };
    [[nodiscard]] const Task* running_task_of(const Uuid& allocation) const;
    void import_task(World& world, const state::AllocationRow& row, const schema::TaskState& task);
    void run_probe(World& world, const client::RunProbe& effect);
    [[nodiscard]] std::optional<Confirmed> known_with(const schema::Request& request) const;
    void tell(World& world, client::Input input);
    void step(World& world, std::vector<client::Input> inputs);
    void finish_step(World& world, std::vector<client::Effect> effects);
    void carry_out(World& world, client::Effect& effect);
    void wake_later(World& world);
    void send_request(World& world, const client::SendRequest& effect);
    void write_state(World& world, client::WriteState& effect);
    void sync_oldest_write();
    void pass_crash_point(World& world);
    void measure_disk(World& world);
    // True if the agent has crashed on it.
    [[nodiscard]] bool crashes_on(World& world, const client::StartTask& effect);
    void die_within(World& world, Duration span);
    // What is left to know of a StartTask while the driver is at it: no environment of kilobytes.
    struct Order {
        client::TaskKey key;
        std::shared_ptr<const schema::Allocation> allocation;
        std::string driver;
        std::optional<std::pair<Duration, int>> end;  // that its environment asks for
        bool keeps_data{};
        Instant asked_at{};
        Duration ready_after{};
        std::optional<Duration> hangs_after{};
        std::shared_ptr<const schema::Task> task{};  // only if it has a template or a token
    };
    // Data that come from another node.
    struct Fetch {
        client::FetchData effect;
        std::uint32_t from{};
        std::uint64_t agent{};  // there, which must not die meanwhile
        std::uint64_t number{};
        Instant end;
        std::uint64_t bytes{};
    };
    void fetch_data(World& world, const client::FetchData& effect);
    void fetch_on(World& world, Fetch fetch);
    void look_at(World& world, Fetch fetch);
    void take_over_data(World& world, const client::PrepareGround& effect);
    void keep_data(World& world, const schema::Allocation& allocation, const Uuid& id);
    void forget_data(const Uuid& allocation);
    void prepare_ground(World& world, const client::PrepareGround& effect);

    // ---- node_cleanups.cpp
    void destroy_task(World& world, const client::TaskKey& key);
    void end_network(World& world, const Uuid& allocation);
    void destroy_directory(World& world, const Uuid& allocation);
    void clean_up(World& world, std::function<void(World&, NodeProcess&)> work, client::Input done);
    void check_may_build(World& world, const client::PrepareGround& effect) const;
    void check_may_start(World& world, const client::TaskKey& key) const;
    void report_disk_use(World& world);

    // ---- node_setup.cpp
    struct Setup {
        std::set<client::SetupStep> done;
        std::optional<client::SetupStep> running;
        std::vector<std::string> identities;  // that the task was given
    };
    struct Token {
        WallTime received;
        std::optional<Duration> lifetime;
        WallTime signed_at;  // by the true time; `received` is by the node's clock
        [[nodiscard]] bool is_expired(WallTime wall) const {
            return lifetime && signed_at + *lifetime <= wall;
        }
    };
    using TokenKey = std::tuple<Uuid, std::string, std::string>;  // allocation, task, name
    void run_setup_step(World& world, const client::RunSetupStep& effect);
    void end_setup_step(World& world, const client::TaskKey& key, client::SetupStep step);
    // Follows the task's templates and tokens for as long as the engine knows that it runs.
    void note_task_input(World& world, const client::Input& input);
    void interrupt_setup(World& world, const client::TaskKey& key);
    void finish_setup(World& world, const client::StartTask& effect);
    void fetch_identity(World& world, const client::FetchIdentity& effect);
    void store_identity(World& world, const client::FetchIdentity& effect, const Answer& answer);

    // ---- node_requests.cpp
    [[nodiscard]] client::AskId new_ask();
    void answer(World& world, client::AskId ask, bool is_refused);
    void resume_tasks(World& world);
    void signal_tasks(World& world, const client::SignalTasks& effect);
    void run_scripts(World& world, const client::RunScripts& effect);

    // ---- node_tasks.cpp
    bool attach_task(World& world, const client::StartTask& effect);
    void start_task(World& world, const client::StartTask& effect);
    [[nodiscard]] Duration time_to_pull(World& world, const client::StartTask& effect);
    void start_pulled_task(World& world, const client::StartTask& effect);
    bool ask_again_later(World& world, std::function<void(World&, NodeProcess&)> ask);
    void task_starts(World& world, const Order& order);
    void end_earlier_attempt(World& world, const client::TaskKey& key);
    void reap(World& world);
    void reap_later(World& world);
    void recover_task(World& world, const client::RecoverTask& effect);
    void stop_task(World& world, const client::StopTask& effect);
    void task_ends(World& world, const client::TaskKey& key, std::uint64_t number,
                   client::ExitStatus status);
    // When this task will end by itself, and how; none for one that runs until it is stopped.
    std::optional<std::pair<Duration, int>> own_end(World& world, const Order& order);

    std::uint32_t number_;
    std::shared_ptr<const schema::Node> node_;
    Uuid id_;
    std::string pool_;
    Prng prng_;
    std::map<std::string, client::StoredBytes> durable_;
    std::string release_;
    EngineSlot<Engine, client::Input, client::Effect> engine_;
    std::vector<client::Input> waiting_;  // for the end of a step, in the order of arrival
    std::uint64_t agent_incarnation_{0};
    std::uint64_t machine_incarnation_{0};
    std::uint32_t moves_{0};
    bool lost_{};
    std::optional<Duration> killed_in_write_;  // and how much later it comes back
    std::optional<Instant> wake_at_;
    Instant agent_started_at_{}, resumes_at_{};
    NodeLink link_;
    NodeTemplates templates_;
    NodeIntegrations integrations_;
    NodeVolumes volumes_;
    NodePlugin plugin_;
    std::map<client::TaskKey, Task> tasks_;
    std::map<client::TaskKey, Instant> destroyed_at_;
    std::set<client::TaskKey> failed_starts_;
    std::set<Uuid> exited_with_zero_;
    std::map<Uuid, Instant> first_starts_;  // by the machine's monotonic clock
    bool had_wall_run_limits_{};
    std::uint64_t next_task_{1};
    std::size_t running_{0};
    std::map<std::string, Instant> images_;  // by job, and when each is there
    Instant engine_away_until_{};
    bool engine_restarted_{};  // ever
    Instant disk_full_until_{};
    std::set<std::string> poisoned_jobs_;
    std::vector<Uuid> crashes_;  // the host's crash log
    Instant checks_fail_until_{};
    std::set<std::string> broken_templates_;  // by job
    bool has_services_{};                     // some job of the scenario
    Confirmed confirmed_;
    NodeNetworks networks_;
    std::set<Uuid> directories_;
    std::set<Uuid> collected_;                 // their directories were removed after a task ran
    std::set<Uuid> has_run_;                   // allocations of which a task has started here
    std::set<client::TaskKey> launching_;      // the driver is starting them
    std::map<TokenKey, Token> tokens_;         // on the disk
    Instant disk_pressed_until_{};
    std::set<Uuid> paused_;  // ever, by an operator
    Instant paused_until_{};
    std::uint64_t last_ask_{};
    // What is lost with the agent's process.
    struct InProgress {
        std::set<client::TaskKey> destroyed_tasks;
        std::multiset<Uuid> ended_networks, destroyed_directories;
        std::map<client::TaskKey, Setup> setups;
        std::set<client::AskId> asks;
        std::deque<client::WriteState> unsynced;
        bool is_paused{};
        std::vector<std::function<void(World&, NodeProcess&)>> deferred;
        std::set<client::TaskKey> rendered;  // their templates are known to the watch
    } in_progress_;
    // By allocation.
    struct {
        std::map<Uuid, std::uint64_t> kept;
        std::map<Uuid, std::uint64_t> arrived;   // whole, for one that has not begun
        std::map<Uuid, std::uint64_t> fetching;  // and by which fetching
    } data_;
    std::uint64_t next_fetch_{0};
};

}  // namespace drover::sim
