// The verbs that make a machine's time jump, drift, stand still or drag.
#include "sim/script/faults/invocation.hpp"
#include "sim/script/faults/machine_faults.hpp"

namespace drover::sim {
namespace {

Result<Duration> parse_offset(std::string_view text) {
    const bool is_negative = text.starts_with('-');
    if (is_negative || text.starts_with('+')) text.remove_prefix(1);
    return parse_duration(text).map([&](Duration size) { return is_negative ? -size : size; });
}

Duration read_offset(const StepInput& in) {
    const Duration offset = read_scalar<parse_offset>(in).value_or(Duration{});
    if (std::chrono::abs(offset) > clock_offset_max) in.refuse("at most 8760h");
    return offset;
}

Duration read_period(const StepInput& in) {
    const Duration period = read_scalar<parse_duration>(in).value_or(std::chrono::seconds{1});
    if (period < std::chrono::milliseconds{1}) in.refuse("at least 1ms");
    return period;
}

std::int64_t read_drift(const StepInput& in) {
    const std::string text = in.section.text(in.key).value_or("0");
    const bool is_slow = text.starts_with('-');
    const auto size = parse_count(text.substr(is_slow ? 1 : 0));
    if (!size || *size > drift_ppm_max) in.refuse("write a number from -500000 to 500000");
    return static_cast<std::int64_t>(*size) * (is_slow ? -1 : 1);
}

constexpr StepKey<read_offset> offset_key{"by", ", such as 24h or -5s"};
constexpr StepKey<read_period> period_key{"period"};
constexpr StepKey<read_drift> drift_key{"ppm", ", such as 500 or -500"};

// The clock jumps back after `lasting`.
void jump_clock(World& world, Endpoint machine, Duration by, std::optional<Duration> lasting) {
    world.hardware[machine].clock.jump(by);
    world.marks.add("clock.jumped");
    world.trace.event(world.now(), "clock.jumped", machine + 1,
                      static_cast<std::uint64_t>(by.count()));
    MachineFaults::undo_later(world, lasting,
                              [=](World& later) { jump_clock(later, machine, -by, std::nullopt); });
}

void strobe_clock(World& world, Endpoint machine, Duration by, Duration period, Instant end) {
    if (world.now() >= end) return;
    jump_clock(world, machine, by, std::min(period / 2, end - world.now()));
    MachineFaults::undo_later(world, period,
                              [=](World& later) { strobe_clock(later, machine, by, period, end); });
}

void drift_clock(Invocation& call) {
    const auto drift = [machine = call.machine](World& world, std::int64_t ppm) {
        world.hardware[machine].clock.add_drift(world.now(), ppm);
    };
    const std::int64_t ppm = call.step[drift_key];
    call.world.marks.add("clock.drifted");
    drift(call.world, ppm);
    MachineFaults::undo_later(call.world, call.step.lasting,
                              [=](World& later) { drift(later, -ppm); });
}

void suspend_machine(Invocation& call) {
    World& world = call.world;
    call.note_effect(MachineFaults::pause(world, call.machine, call.lasting()),
                     "the agent was down");
    if (!call.has_effect) return;
    world.marks.add("clock.suspended");
    world.hardware[call.machine].clock.suspend(world.now(), world.now() + call.lasting());
}

void slow_machine(Invocation& call) {
    auto& cpu = call.world.hardware[call.machine].cpu;
    cpu = {std::max(call.world.now() + call.lasting(), cpu.until), call.step[delay_key]};
}

constexpr Verb clock_rows[]{
    {.form = {"jump-clock", Actors::both, {required(offset_key), "for", "gap"}},
     .summary = "The wall clock jumps. After `for`, it jumps back",
     .impact = Impact::slowdown,
     .action =
         [](Invocation& call) {
             jump_clock(call.world, call.machine, call.step[offset_key], call.step.lasting);
         },
     .draws = {{10, "periodic,!cas-register",
                "jump-clock, target: leader, by: <24h|24h|-24h|10m>, for: <10..70>s", 75}},
     .trials = {{Trial::node, "jump-clock, by: 1h, for: 30s", 26},
                {Trial::node, "jump-clock, by: -1h, for: 30s", 27},
                {Trial::cluster, "jump-clock, target: leader, by: 1h, for: 30s", 13},
                {Trial::cluster, "jump-clock, target: leader, by: -1h, for: 30s", 14}}},
    {.form = {"drift-clock", Actors::both, {required(drift_key), "for", "gap"}},
     .summary = "Both clocks of the machine run fast or slow",
     .action = drift_clock,
     .draws = {{1, "", "drift-clock, target: <@machine>, ppm: <|-><100..20000>, for: <@time>",
                76}}},
    {.form = {"strobe-clock", Actors::both, {required(offset_key), period_key, "for", "gap"}},
     .summary = "The wall clock jumps back and forth, for 5s by default",
     .impact = Impact::slowdown,
     .action =
         [](Invocation& call) {
             strobe_clock(call.world, call.machine, call.step[offset_key], call.step[period_key],
                          call.world.now() + call.lasting());
         }},
    {.form = {"suspend", Actors::both, {"for", "gap"}},
     .summary = "The agent freezes and its monotonic clock stands still, for 5s by default",
     .action = suspend_machine,
     .trials = {{Trial::node, "suspend, for: 45s", 25}}},
    {.form = {"slow", Actors::both, {required(delay_key), "for", "gap"}},
     .summary = "Each processing step takes longer, for 5s by default",
     .impact = Impact::slowdown,
     .action = slow_machine,
     .draws = {{1, "", "slow, target: <@machine>, delay: uniform(0s..<10..300>ms), for: <@time>",
                73}}},
};

}  // namespace

std::span<const Verb> clock_verbs() { return clock_rows; }

}  // namespace drover::sim
