// A reference-counted store of the jobs of this node's allocations. Each job is kept once, in
// memory and on disk, until its last allocation is removed.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "engine/client/records/shared_job.hpp"
#include "engine/client/turn.hpp"

namespace drover::client {

class JobStore {
public:
    // Returns the stored copy of `job` if there is one, and otherwise `job` itself.
    [[nodiscard]] SharedJobPtr known(SharedJobPtr job) const;

    // Add and remove one allocation's reference to the job.
    void hold(const SharedJobPtr& job, Turn& turn);
    void release(const SharedJobPtr& job, Turn& turn);
    // Adds a reference for an allocation restored from disk. Nothing is written.
    void restore(const SharedJobPtr& job);

    // Writes every job as a separate record. Called when the feature level first allows such
    // records.
    void store(Turn& turn) const;

private:
    struct Held {
        SharedJobPtr job;
        std::size_t holders{};
    };
    std::map<std::string, Held> jobs_;  // by name
};

}  // namespace drover::client
