#include "sim/tools/downtime/recording.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "sim/run/run.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/kernel/current_run.hpp"
#include "sim/world/world.hpp"

namespace drover::sim::downtime {
namespace {

Duration elapsed(const World& world) { return world.now().time_since_epoch(); }

class Recorder final : public Observer {
public:
    void request_sent(World& world, std::uint64_t /*id*/, std::optional<std::uint32_t> /*from*/,
                      std::uint32_t /*server*/, const schema::Request& request) override {
        if (request.has_deregister_job())
            jobs_[request.deregister_job().job_id()].orders.push_back({elapsed(world), 0, 0});
        if (!request.has_register_job()) return;
        const schema::Job& job = request.register_job().job();
        const auto count = static_cast<std::uint64_t>(job.task_groups(0).count());
        jobs_[job.id()].orders.push_back({elapsed(world), count, revision_of(job)});
    }

    void agent_step_begins(World& world, const NodeProcess& /*node*/,
                           std::span<const client::Input> inputs) override {
        for (const client::Input& input : inputs) {
            const auto* const received = std::get_if<client::ResponseReceived>(&input);
            if (received == nullptr) continue;
            for (const schema::Allocation& row : received->response->allocations().allocations()) {
                if (row.desired_status() != "stop" && row.desired_status() != "evict") continue;
                Instance& instance = allocations_[state::to_uuid(row.id())].instance;
                instance.stop_order = std::min(instance.stop_order, elapsed(world));
            }
        }
    }

    void start_requested(World& /*world*/, const NodeProcess& /*node*/,
                         const client::StartTask& start) override {
        Allocation& allocation = allocations_[start.key.allocation];
        allocation.job = start.allocation->job_id();
        for (const auto& [name, value] : start.environment) {
            if (name == revision_key) allocation.instance.revision = std::stoull(value);
            if (name == "NOMAD_ALLOC_INDEX") allocation.instance.index = std::stoull(value);
        }
    }

    void task_started(World& world, const NodeProcess& node,
                      const schema::Allocation& /*allocation*/,
                      const client::TaskKey& key) override {
        Instance& instance = allocations_.at(key.allocation).instance;
        instance.machine = node.name();
        running_.push_back({node.number(), key, instance.processes.size()});
        instance.processes.push_back({key.task, elapsed(world)});
    }

    void task_ended(World& world, const NodeProcess& /*node*/, const client::TaskKey& /*key*/,
                    const client::ExitStatus& /*status*/) override {
        note_ends(world);
    }
    // A crash and a driver's cleanup end a process without an exit.
    void machine_changed(World& world, std::uint32_t machine) override {
        note_ends(world);
        if (machine < world.servers.size()) return;
        const NodeProcess& node = world.nodes[machine - world.servers.size()];
        if (node.agent_runs()) agent_starts_[node.name()].push_back(elapsed(world));
    }
    void poll(World& world) override { note_ends(world); }

    [[nodiscard]] std::map<std::string, JobRecord> jobs() const {
        auto jobs = jobs_;
        for (const auto& [id, allocation] : allocations_) {
            if (allocation.instance.processes.empty()) continue;
            Instance& instance = jobs[allocation.job].instances.emplace_back(allocation.instance);
            instance.agent_starts = agent_starts_.at(instance.machine);
        }
        return jobs;
    }

private:
    struct Allocation {
        std::string job;
        Instance instance;
    };
    struct Running {
        std::uint32_t node{};
        client::TaskKey key;
        std::size_t process{};  // its position in the instance
    };

    void note_ends(const World& world) {
        std::erase_if(running_, [&](const Running& one) {
            const NodeProcess& node = world.nodes[one.node];
            if (node.tasks.is_running(one.key)) return false;
            Instance& instance = allocations_.at(one.key.allocation).instance;
            instance.processes[one.process].end = elapsed(world);
            if (node.lost()) instance.crash = std::min(instance.crash, elapsed(world));
            return true;
        });
    }

    std::map<std::string, JobRecord> jobs_;  // without their instances
    std::map<Uuid, Allocation> allocations_;
    std::vector<Running> running_;
    std::map<std::string, std::vector<Duration>> agent_starts_;  // by machine
};

}  // namespace

Recording record(const Scenario& scenario, std::uint64_t seed) {
    Recording recording;
    RunOptions options;
    options.add_parts = [](Parts& parts) { parts.add(Recorder{}); };
    options.until = scenario.phases.chaos;
    options.outlasts_failures = true;
    options.at_end = [&](World& world) {
        recording.jobs = world.part<Recorder>().jobs();
        recording.end = elapsed(world);
    };
    current_run = {&scenario, seed};
    const RunReport report = run(scenario, seed, options);
    current_run = {};
    if (report.verdict != Class::pass) recording.failure = report.check + ": " + report.message;
    recording.failed_at = report.failed_at;
    return recording;
}

}  // namespace drover::sim::downtime
