// The checks "ports", "devices", "cores" and "capacity", as machines experience them. A process
// holds what its task was given from its start to its end. The servers' state is never read.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/world/observer.hpp"

namespace drover::sim {

class MachineResources final : public Observer {
public:
    void start_requested(World& world, const NodeProcess& node,
                         const client::StartTask& start) override;
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                    const client::ExitStatus& status) override;

private:
    struct Process {
        std::int64_t cpu_mhz{}, memory_mb{};
        std::int64_t disk_mb{};  // of its allocation, whose processes share it
        // Such as "port 10.0.0.1:80". Only the processes of one allocation may share these.
        std::vector<std::string> units{};
    };

    class Machine {
    public:
        void add(const client::TaskKey& key, Process process);
        void remove(const client::TaskKey& key);
        // A reboot and a driver's cleanup end processes without an event.
        void keep_only_running(const NodeProcess& node);
        void check_units(World& world, const client::TaskKey& key, const std::string& start) const;
        void check_capacity(World& world, const NodeProcess& node, const std::string& start) const;
        [[nodiscard]] std::size_t process_count() const { return processes_.size(); }

    private:
        void count(const client::TaskKey& key, const Process& process, std::int64_t sign);

        std::map<client::TaskKey, Process> processes_;
        std::map<std::string, std::set<client::TaskKey>> holders_;  // by unit
        Process used_;
    };

    [[nodiscard]] static Process process_of(const schema::Allocation& allocation,
                                            const std::string& task);

    std::map<std::uint32_t, Machine> machines_;
    std::set<Uuid> of_earlier_release_;  // allocations that an agent before 0.5.0 has started
};

}  // namespace drover::sim
