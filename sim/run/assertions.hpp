// The scenario's own conditions, evaluated after every event: always, sometimes and eventually.
#pragma once

#include <optional>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class World;

class Assertions {
public:
    explicit Assertions(const Checks& checks);

    void look(World& world, const Facts& facts);
    // Fails the run if an "eventually" has not held within its time.
    void check_deadlines(World& world) const;
    // The chaos is over; the clock of "eventually" starts. Empty again when all have held.
    void heal(const World& world) { healed_at_ = now_of(world); }
    // The first "eventually" that has not held yet; empty when all have.
    [[nodiscard]] std::string outstanding(const World& world, bool in_full = true) const;
    // The first "eventually" that does not hold at this moment; null when all do.
    [[nodiscard]] const Assertion* false_now(const Facts& facts) const;
    // Fails the run if there is one.
    void check_end(World& world, const Facts& facts) const;
    [[nodiscard]] const std::vector<bool>& sometimes() const { return sometimes_; }

private:
    static Instant now_of(const World& world);
    void look_always(World& world, const Facts& facts);
    void look_since_step(World& world, const Facts& facts, std::size_t number);
    [[nodiscard]] bool is_overdue(const World& world, const Assertion& one) const;

    const Checks* checks_;
    std::vector<std::optional<Instant>> unmet_since_;  // of each "always"
    std::vector<std::string> unmet_values_;            // the facts while it did not hold
    std::vector<bool> sometimes_;
    std::vector<bool> eventually_;
    // Of each "eventually" that counts from a step, once that step is done.
    struct SinceStep {
        Instant deadline;
        bool holds{};
        std::uint64_t steps{};  // that had begun or were done by then
    };
    std::vector<std::optional<SinceStep>> since_step_;
    std::optional<Instant> healed_at_;
};

}  // namespace drover::sim
