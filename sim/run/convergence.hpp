// Whether the healed world has come to rest: the last phase of every run demands it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "sim/run/job_rest.hpp"

namespace drover::sim {

class World;

class Convergence {
public:
    // The faults have ended at this moment.
    explicit Convergence(const World& world) : jobs_{world} {}

    // Empty when everything is as it should be; else the first thing that is not. Asked again and
    // again, it says so in few words; `in_full`, with what is known of the jobs that it is about.
    [[nodiscard]] std::string missing(const World& world, bool in_full = false);
    // Counts the cases and the excuses of a world that has converged.
    void conclude(World& world) const { jobs_.conclude(world); }

private:
    // While this stays as it is, so do jobs and tasks: a large world is not counted again.
    struct Standing {
        std::uint64_t applied_index{};
        std::uint64_t tasks_started{};
        std::size_t tasks_running{};
        friend auto operator<=>(const Standing&, const Standing&) = default;
    };
    static Standing standing_of(const World& world, std::uint64_t applied_index);

    std::optional<Standing> settled_;
    JobRest jobs_;
};

}  // namespace drover::sim
