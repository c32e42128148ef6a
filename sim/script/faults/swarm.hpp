// Random faults. All options are drawn first, as plain data, from a stream of their own, and can be
// printed; a family is fully off in about half of the runs; within a family the rate is drawn
// log-uniform. Then the faults come at random moments, and stay for at least the stability time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

// The other families change settings for the whole run.
[[nodiscard]] bool strikes_at_moments(Family family);
// Returns the pattern (see draw/pattern.hpp) of a family that strikes with a step, or "".
[[nodiscard]] std::string_view step_pattern(Family family);

class SwarmFaults final : public Perturbations {
public:
    SwarmFaults(const Scenario& scenario, const Prng& root);

    void start(World& world) override;
    void stop(World& world);

    [[nodiscard]] Knobs knobs(Knobs base) const override;
    [[nodiscard]] Chance task_exit_chance() const override;
    // Up to 8 s: long enough for a restart, a replacement or a crash to come between.
    [[nodiscard]] Duration cleanup_delay(Prng& prng) const override {
        return delay(Family::slow_cleanups, prng) * 32;
    }
    [[nodiscard]] Duration disk_delay(Prng& prng) const override {
        return delay(Family::slow_disk, prng);
    }
    [[nodiscard]] Duration plan_delay(Prng& prng) const override {
        return delay(Family::slow_plans, prng);
    }
    // What a step of an engine takes longer: less than would cost a leader its place each time.
    [[nodiscard]] Duration step_delay(Prng& prng) const override {
        return delay(Family::slow_steps, prng) / 8;
    }
    // The drawn options as YAML: what to put into a file to get this world without drawing.
    [[nodiscard]] std::string describe() const;

private:
    // Mean time between two faults of the family, or the size of the disturbance in ppm.
    struct Drawn {
        Duration interval{};
        Chance chance;
        Duration extra{};
    };
    [[nodiscard]] bool has(Family family) const { return drawn_.contains(family); }
    [[nodiscard]] Duration delay(Family family, Prng& prng) const;
    void draw(const Scenario& scenario, Prng prng);
    void strike_later(World& world, Family family);
    void strike(World& world, Family family);
    // Reports and performs a step such as "clog, target: node(1), for: 2s".
    static void strike_as(World& world, const std::string& step);
    void strike_with_step(World& world, Family family, Duration lasting);
    void strike_server(World& world, Family family, std::uint32_t server, Duration lasting);
    void strike_agent(World& world);
    void strike_disk(World& world, Family family, std::uint32_t server, Duration lasting);
    void strike_membership(World& world, std::uint32_t server, Duration lasting);
    void make_one_server_distant(World& world);
    void strike_partition(World& world, Duration lasting);
    // All nodes of one rack or datacenter fail together, or are cut off.
    void strike_place(World& world, Family family, Duration lasting);
    // What people do to nodes and jobs, and what befalls the machines under them.
    void strike_node(World& world, Family family, Duration lasting);
    void strike_tasks(World& world, Family family, Duration lasting);
    void strike_keys(World& world, Family family, std::uint32_t server, Duration lasting);
    void strike_address(World& world, std::uint32_t server, Duration lasting);
    void strike_external(World& world, Family family, Duration lasting);
    void strike_job(World& world, Family family);
    void return_nodes(World& world);
    Duration stable_time();

    Swarm options_;
    std::map<Family, Drawn> drawn_;
    Prng prng_;
    std::set<std::uint32_t> taken_out_;  // nodes that are drained, or take no new work
    bool stopped_{};
};

}  // namespace drover::sim
