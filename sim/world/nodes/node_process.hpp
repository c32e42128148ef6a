// One simulated machine that runs tasks: the node agent's engine, its durable state, and a driver
// whose tasks are entries in a table. Tasks belong to the machine: they outlive the agent's
// process, and die with the machine.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/client/client.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/kernel/engine_slot.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/nodes/node_checks.hpp"
#include "sim/world/nodes/node_cleanups.hpp"
#include "sim/world/nodes/node_data.hpp"
#include "sim/world/nodes/node_directories.hpp"
#include "sim/world/nodes/node_disk.hpp"
#include "sim/world/nodes/node_driver.hpp"
#include "sim/world/nodes/node_identities.hpp"
#include "sim/world/nodes/node_integrations.hpp"
#include "sim/world/nodes/node_link.hpp"
#include "sim/world/nodes/node_networks.hpp"
#include "sim/world/nodes/node_plugin.hpp"
#include "sim/world/nodes/node_requests.hpp"
#include "sim/world/nodes/node_setup.hpp"
#include "sim/world/nodes/node_tasks.hpp"
#include "sim/world/nodes/node_templates.hpp"
#include "sim/world/nodes/node_volumes.hpp"
#include "sim/world/releases/either_engine.hpp"
#include "sim/world/releases/released_client.hpp"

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
    // The agent does nothing for so long; its tasks go on. Its inputs wait in their order.
    void pause(World& world, Duration time);
    // From now on the agent crashes whenever it sets up a task of the job.
    void poison(const std::string& job) { poisoned_jobs_.insert(job); }
    // The machine is gone with all its tasks; its disk stays.
    void lose(World& world);

    [[nodiscard]] bool agent_runs() const { return engine_.has_value(); }
    [[nodiscard]] Instant agent_started_at() const { return agent_started_at_; }
    [[nodiscard]] const std::vector<Uuid>& crashes() const { return crashes_; }
    // The end of the agent's latest pause, which may lie in the future.
    [[nodiscard]] Instant resumes_at() const { return resumes_at_; }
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
    // Of an agent that runs.
    [[nodiscard]] std::vector<client::AllocationSummary> allocations() const;
    [[nodiscard]] std::vector<client::AllocationSummary> brief_allocations() const;
    // The agent must run today's release.
    [[nodiscard]] std::optional<client::AllocationProgress> progress(const Uuid& allocation) const {
        return engine_->today()->progress(allocation);
    }
    [[nodiscard]] bool has_task_ended(const Uuid& allocation, const std::string& task) const;

    [[nodiscard]] bool reports_services() const;  // its release has the catalogue
    // What the agent knew when it sent the latest report that the servers have taken.
    struct Confirmed {
        std::uint64_t index{};
        std::set<Uuid> with_process;
        std::set<Uuid> not_ended;
    };
    [[nodiscard]] const Confirmed& confirmed() const { return confirmed_; }

    // ---- for the parts of the agent

    // Whether its release knows the completions of cleanups and the steps of a task's setup.
    [[nodiscard]] bool is_current() const;
    // The parts without a stream of their own share this one.
    [[nodiscard]] Prng& prng() { return prng_; }
    [[nodiscard]] std::uint64_t machine_incarnation() const { return machine_incarnation_; }
    [[nodiscard]] std::uint64_t agent_incarnation() const { return agent_incarnation_; }
    void set_attributes(World& world, const std::map<std::string, std::string>& attributes);
    // May step the engine before it returns. The input is dropped if no agent runs.
    void tell(World& world, client::Input input);
    // Both act after the delay, if the same agent process still lives then.
    void after(World& world, Duration delay, std::function<void(World&, NodeProcess&)> work) const;
    void tell_later(World& world, Duration delay, client::Input input);
    // Acts at once, or at the end of the agent's pause.
    void when_awake(World& world, std::function<void(World&, NodeProcess&)> work);

    // Parts find their node by its number, never by a pointer, so that a world can be copied.
    // These model the machine.
    NodeDisk disk;
    NodeTasks tasks;
    NodeDriver driver;
    NodeChecks checks;
    NodeDirectories directories;
    NodeNetworks networks;
    NodeData data;
    NodeIdentities identities;
    NodeVolumes volumes;
    // These model the agent's process.
    NodeLink link;
    NodeSetup setup;
    NodeCleanups cleanups;
    NodeRequests requests;
    NodeTemplates templates;
    NodeIntegrations integrations;
    NodePlugin plugin;

private:
    using Engine = EitherEngine<client::Client, ReleasedClient>;
    [[nodiscard]] Result<Engine> make_engine(World& world);
    [[nodiscard]] std::optional<Confirmed> known_with(const schema::Request& request) const;
    void step(World& world, std::vector<client::Input> inputs);
    void finish_step(World& world, std::vector<client::Effect> effects);
    void carry_out(World& world, client::Effect& effect);
    void wake_later(World& world);
    void send_request(World& world, const client::SendRequest& effect);
    // True if the agent has crashed on it.
    [[nodiscard]] bool crashes_on(World& world, const client::StartTask& effect);

    std::uint32_t number_;
    std::shared_ptr<const schema::Node> node_;
    Uuid id_;
    std::string pool_;
    Prng prng_;
    std::string release_;
    EngineSlot<Engine, client::Input, client::Effect> engine_;
    std::vector<client::Input> waiting_;  // for the end of a step, in the order of arrival
    std::uint64_t agent_incarnation_{0};
    std::uint64_t machine_incarnation_{0};
    std::uint32_t moves_{0};
    bool lost_{};
    std::optional<Instant> wake_at_;
    Instant agent_started_at_{}, resumes_at_{};
    bool is_paused_{};
    std::vector<std::function<void(World&, NodeProcess&)>> deferred_;  // until the pause ends
    std::set<std::string> poisoned_jobs_;
    std::vector<Uuid> crashes_;  // the host's crash log
    bool has_services_{};        // some job of the scenario
    Confirmed confirmed_;
    std::uint64_t settled_incarnation_{};  // the latest agent to report with no write open
};

}  // namespace drover::sim
