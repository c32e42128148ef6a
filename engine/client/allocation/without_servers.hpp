// Delays an allocation's starts after a restart of the agent or a suspension of the machine, until
// the servers confirm that it has not been replaced.
#pragma once

#include <optional>

#include "engine/client/allocation/task_set.hpp"

namespace drover::client {

class ServerWait {
public:
    // Call this after a restart. If the `limit` of stop_on_client_after is near or over, running
    // tasks get a short grace period, and no task starts.
    void begin_grace(Instant limit, WallTime last_contact, TaskSet& tasks, Turn& turn);
    // The same after a suspension. A grace period that has begun is not extended.
    void begin_grace_until(Instant end) {
        if (!grace_end_) grace_end_ = end;
    }
    [[nodiscard]] std::optional<Instant> grace_end() const { return grace_end_; }

    // The allocation may have ended although its stored record does not say so.
    void doubt_record(const Assignment& assignment, Instant now);
    void end_doubt() { doubt_end_.reset(); }
    // Ends the doubt if it has timed out or the tasks settle it. Returns whether it remains.
    [[nodiscard]] bool check_doubt(const TaskSet& tasks, Instant now);
    [[nodiscard]] std::optional<Instant> doubt_end() const { return doubt_end_; }

    // Ends both waits. Returns false if there was none.
    [[nodiscard]] bool servers_reached();

private:
    std::optional<Instant> grace_end_;
    std::optional<Instant> doubt_end_;
};

}  // namespace drover::client
