// Remembers the results of the latest batch allocations that the node has removed. A restored
// snapshot may list them as running, and the node then reports the result instead of running them.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::client {

class FinishedWork {
public:
    // They are part of the agent's record, because earlier releases refuse unknown keys. The limit
    // keeps that record below 24 KiB.
    static constexpr std::size_t results_max = 1024;

    explicit FinishedWork(const schema::ClientAgentRecord& stored);
    void store(schema::ClientAgentRecord& record) const;
    // Returns true once after each change that must be persisted.
    [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }

    // Call this in the step that erases the allocation's records, so that one write does both.
    void remember(const AllocationRunner& removed);
    // Returns the report of the allocation's end, or nullopt if its result is not known.
    [[nodiscard]] std::optional<schema::Allocation> report_for(const schema::Allocation& listed,
                                                               const SharedJobPtr& job,
                                                               WallTime wall) const;

private:
    struct Outcome {
        Uuid allocation;
        bool failed{};
    };

    std::deque<Outcome> results_;  // oldest first
    bool changed_{};
};

}  // namespace drover::client
