// This checker compares the serving counts and the waits that the engine reports with the model:
//
// - "serving": a job's status counts exactly the instances that serve by the model, and calls a
//   group down exactly when none does. The task checks compare the nodes' reports with the
//   machines.
// - "missing-work": work that is missing, and a drain that does not go on, have a wait.
// - "needless-wait": no node holds a start back for a name that no guarantee protects.
#pragma once

#include <map>
#include <string>

#include "engine/state/view.hpp"
#include "sim/checks/sampling/job_rounds.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class WaitChecker final : public Observer {
public:
    void poll(World& world) override;
    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void agent_stepped(World& world, const NodeProcess& node,
                       std::span<const client::Effect> effects) override;

private:
    using Unexplained = std::map<std::string, int>;  // work, with the number of samples in a row

    void update_unexplained(World& world, const state::StateView& view);
    void judge_name_wait(World& world, const Uuid& waiter, const Uuid& holder) const;

    // How an allocation may use its name, in every version that its node has received.
    struct NameRights {
        bool may_overlap{}, forbids_overlap{};
    };

    std::map<Uuid, NameRights> rights_;
    std::map<state::JobKey, Unexplained> unexplained_;
    JobRounds rounds_;
    std::uint64_t listed_index_{};
    Instant next_sample_{};
    bool has_had_earlier_release_{};
    bool has_default_{};  // the latest list allowed overlap by default
};

}  // namespace drover::sim
