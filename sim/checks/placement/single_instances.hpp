// The check "alone": processes of two allocations with one name never run at the same time, on any
// machines. docs/guarantees.md lists the exceptions. The servers' state tells only which
// allocations are canaries, and which nodes the servers have given up.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"
#include "sim/world/self_stop.hpp"

namespace drover::sim {

class SingleInstances final : public Observer {
public:
    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void start_requested(World& world, const NodeProcess& node,
                         const client::StartTask& start) override;
    void task_started(World& world, const NodeProcess& node, const schema::Allocation& allocation,
                      const client::TaskKey& key) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& world) override;
    void poll(World& world) override;

private:
    // An allocation, as its first start request showed it.
    struct Instance {
        std::uint32_t node{};
        std::uint64_t create_index{};
        std::pair<std::uint64_t, std::uint64_t> version;  // the job's create index and version
        bool is_canary{};
        bool has_earlier_release{};  // an agent before 0.5.0 may have decided on its start
        bool is_on_every_node{};
        bool allows_overlap{}, forbids_overlap{};
        std::optional<SelfStop> self_stop{};
    };
    // An allocation whose node the servers have given up.
    struct Absence {
        Instant last_seen{};
        // Once the allocation is back, it excuses only the replacements up to this index.
        std::optional<std::uint64_t> ended_at{};
    };
    using Absences = std::map<Uuid, Absence>;
    using Pair = std::pair<Uuid, Uuid>;

    void note_absence(const World& world, const state::StateView& view, const Uuid& node);
    void end_absences(const World& world);
    void follow_rebuild(const World& world);
    [[nodiscard]] Instant last_unaware(std::uint32_t node) const;
    [[nodiscard]] bool runs(const World& world, const Uuid& id) const;
    [[nodiscard]] bool may_run_beside(const World& world, const Uuid& id, const Uuid& other,
                                      const Absences& absences) const;
    void judge(World& world, const Pair& pair, const std::string& name) const;

    std::map<Uuid, Instance> instances_;
    std::set<Uuid> unstarted_;  // a node has received them, and has requested no start
    std::map<std::string, std::set<Uuid>> started_;     // by name; some of them have ended
    std::set<std::pair<Uuid, std::string>> poststops_;  // by allocation and task
    std::map<Pair, std::string> overlaps_;              // with their names
    std::set<Uuid> surges_;                             // as their nodes received them
    std::set<Uuid> overlapping_;  // a version that their node has received had allow_overlap
    bool has_default_overlap_{};  // at any time
    Absences absences_;
    Absences before_rebuild_;          // all allocations from before the servers were last replaced
    std::vector<Instant> unaware_at_;  // when each node last could not learn of that
    std::uint64_t nodes_index_{};
    state::FactsByNode nodes_;  // at that index
    Instant next_review_{};
    std::uint64_t earlier_release_until_{};  // a log index
};

}  // namespace drover::sim
