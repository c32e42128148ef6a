// Decides whether the node's disk has a problem: it is nearly full, or the agent cannot store its
// state. The node then takes no new allocations, and publishes the problem as an attribute.
//
// Each change of that attribute is a write to the Raft log. So only the start and the end of a
// problem are published, and the servers keep its first text.
#pragma once

#include <string>
#include <utility>

#include "engine/client/core/runner_table.hpp"

namespace drover::client {

class DiskHealth {
public:
    void on(const DiskSpaceMeasured& input, RunnerTable& runners, Turn& turn);
    void on(const StateWritten& input, RunnerTable& runners, Turn& turn);
    void on(const StateWriteFailed& input, RunnerTable& runners, Turn& turn);

    // Both texts are empty if there is no problem.
    [[nodiscard]] std::string problem(const StateJournal& journal) const;
    [[nodiscard]] const std::string& published() const { return published_; }
    // Returns true once after each change of published(). The node must then register again.
    [[nodiscard]] bool take_change() { return std::exchange(has_changed_, false); }

private:
    void publish(RunnerTable& runners, Turn& turn);

    std::string shortage_;  // as last measured
    std::string published_;
    bool has_changed_{};
};

}  // namespace drover::client
