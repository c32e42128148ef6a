// The agent's way to its durable state: collects the changes of a step into one write, keeps at
// most one write in flight, and says which changes have reached the disk.
//
// After a failed write nothing is known about its changes. They are kept with all later ones, and
// nothing becomes durable until retry() has written them all in one batch.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/strong.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/canonical.hpp"

namespace drover::client {

class StateJournal {
public:
    explicit StateJournal(const std::vector<std::pair<std::string, std::string>>& durable);

    // The write with which the value is durable; an earlier one where it is stored already.
    StateWriteId put(const std::string& key, StoredBytes value);
    void erase(const std::string& key);

    // The write with which everything that was put so far is durable.
    [[nodiscard]] StateWriteId latest_write() const {
        return collected_.empty() ? in_flight_.value_or(completed_) : collecting_;
    }
    [[nodiscard]] bool is_durable(StateWriteId write) const { return write <= completed_; }
    [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }

    // True where the news is about the write in flight.
    bool written(StateWriteId write);
    bool write_failed(StateWriteId write, const std::string& reason);
    // After a failure, allows one more write. Its success ends the failure.
    void retry() { retries_ = failure_ && !in_flight_; }

    // Begins the next write if there is something to write and none is in flight.
    void flush(std::vector<Effect>& effects);

private:
    // Whether a value is new is told by its hash: the values themselves would be kept twice.
    struct Stored {
        schema::Hash128 value;
        StateWriteId since;
    };

    // The same goes for the keys, which are long and differ late.
    std::map<schema::Hash128, Stored> stored_;      // as it will be once everything is written
    std::map<std::string, StoredBytes> collected_;  // none: to be erased
    StateWriteId collecting_{1};
    StateWriteId completed_{0};
    std::optional<StateWriteId> in_flight_;
    std::map<std::string, StoredBytes> in_flight_changes_;
    bool retries_{};
    std::optional<std::string> failure_;
};

}  // namespace drover::client
