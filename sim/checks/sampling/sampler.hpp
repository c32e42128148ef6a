// Decides which cases the model judges in a large cluster. See README.md.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class Sampler final : public Observer {
public:
    Sampler(const Scenario& scenario, const Prng& root);

    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& world) override;
    void step_performed(World& world, const Step& step,
                        std::optional<std::uint32_t> machine) override;
    void machine_changed(World& world, std::uint32_t machine) override;

    // The scenario touches every job but those of an import or of a bulk load, and of these the
    // ones that a step names or that have an allocation on a touched node.
    [[nodiscard]] bool touches_job(std::string_view id) const;
    // It touches a node that a step or a fault hits, or that the servers drain or give up.
    [[nodiscard]] const std::set<Uuid>& touched_nodes() const { return touched_nodes_; }
    // False means that the scenario only lets an import or a bulk load run.
    [[nodiscard]] bool touches_anything() const { return touches_anything_; }

    // Returns whether the model can afford a case now, and counts it. `kind` names an omission. The
    // caller then reports the case's work to charge().
    [[nodiscard]] bool admits(World& world, std::string_view kind, bool is_touched);
    void charge(const World& world, std::string_view kind, bool is_touched, std::size_t work);
    // Returns a new stream for the choices within one case.
    [[nodiscard]] Prng next_stream() { return Prng{prng_.next()}; }

private:
    void touch_node(const state::StateView& view, const Uuid& node);

    Prng prng_;
    std::set<std::string, std::less<>> untouched_jobs_;  // by ID, in any namespace
    std::set<Uuid> touched_nodes_;
    bool touches_anything_{};
    std::map<std::pair<std::string_view, bool>, std::uint64_t> spent_;  // by kind and `is_touched`
    std::uint64_t nodes_index_{};
    state::FactsByNode nodes_;  // at that index
};

// The model judges everything in so small a cluster, however long the run is.
[[nodiscard]] bool is_small(const World& world);

// Moves a random choice of `count` elements to the front, and drops the others.
template <class Element>
void keep_sample(std::vector<Element>& all, std::size_t count, Prng& prng) {
    if (all.size() <= count) return;
    for (std::size_t i = 0; i < count; ++i) std::swap(all[i], all[i + prng.below(all.size() - i)]);
    all.resize(count);
}

}  // namespace drover::sim
