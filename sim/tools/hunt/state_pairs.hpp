// Collects the pairs of states that a run shows: an object's state before and after a change, the
// states of two related objects, and the states that a step or a new leader meets.
#pragma once

#include <optional>

#include "engine/state/view.hpp"
#include "sim/tools/hunt/features.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class StatePairs final : public Observer {
public:
    // `features` must outlive the world.
    explicit StatePairs(Features& features) : features_{&features} {}

    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& /*world*/) override { newest_.reset(); }
    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void agent_stepped(World& world, const NodeProcess& node,
                       std::span<const client::Effect> effects) override;
    void step_performed(World& world, const Step& step,
                        std::optional<std::uint32_t> machine) override;

private:
    void add(const World& world, Feature feature);
    void add_changes(const World& world, const state::StateView& before,
                     const state::StateView& after);
    // Pairs an event with each kind of work that is in progress.
    void add_work_met(const World& world, Feature event);

    Features* features_;
    std::optional<state::StateView> newest_;
    raft::Term term_{};
    std::size_t agent_input_{};
    // Only the steps of a timeline show an observer which round it is.
    std::uint32_t round_{1};
    Instant round_began_{};
};

}  // namespace drover::sim
