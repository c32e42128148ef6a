// Tests that the queue runs events in time order, and simultaneous events in the order in which
// they were scheduled.
#include "sim/world/kernel/event_queue.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <map>

#include "sim/scenario/scenario.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

RC_GTEST_PROP(EventQueue, RunsEventsInTheOrderOfASortedListAndSoDoesItsCopy, (std::uint64_t seed)) {
    const Scenario scenario;
    Background background{0};
    World world{scenario, seed, Trace{nullptr}, background};
    Prng prng{seed};
    EventQueue queue;
    std::multimap<Instant, int> expected;
    int ran = 0;
    // Decreasing times fill the queue's short sorted list, and a small spread produces many ties.
    const std::uint64_t spread = 1 + prng.below(40);
    const bool falling = prng.chance(1, 2);
    for (int step = 0; step < 400; ++step) {
        if (step == 200) queue = EventQueue{queue};
        if (expected.empty() || prng.chance(step < 300 ? 3 : 0, 4)) {
            const auto offset = static_cast<std::int64_t>(prng.below(spread));
            const Instant at{Duration{offset + (falling ? 400 - step : 0)}};
            queue.push(at, [step, &ran](World&) { ran = step; });
            expected.emplace(at, step);
            continue;
        }
        RC_ASSERT(queue.next_at() == expected.begin()->first);
        queue.run_next(world);
        RC_ASSERT(ran == expected.begin()->second);
        expected.erase(expected.begin());
        RC_ASSERT(queue.empty() == expected.empty());
    }
}

}  // namespace
}  // namespace drover::sim
