// Answers queries from the applied state, and parks blocking ones until it changes. Internal.
//
// The event log holds the latest changes of the applied state, and starts again when that state is
// replaced. A subscriber therefore gets every event after its index, or an error.
#pragma once

#include "engine/base/prng.hpp"
#include "engine/server/core/open_requests.hpp"
#include "engine/state/query/events.hpp"

namespace drover::server {

class ReadPath {
public:
    ReadPath(const Config& config, const state::StateView& view, Prng jitter);

    // Answers or parks a query. It must be authorised, and be stale or have passed its read index.
    void serve(StepContext& step, OpenRequests& requests, RequestKey key);
    void answer_query(StepContext& step, OpenRequests& requests, RequestKey key);

    void applied(const StepContext& step, const raft::Entry& entry, const schema::Entry& command,
                 state::Changes changes);
    void state_replaced(const state::StateView& view) { events_.begin_at(view); }

    [[nodiscard]] std::size_t event_bytes() const { return events_.bytes(); }

private:
    void park(StepContext& step, OpenRequests& requests, RequestKey key);

    state::EventLog events_;
    Instant subscribed_until_{};  // when the last subscriber of events will have asked again
    Prng jitter_;                 // spreads the timeouts of blocking queries
};

}  // namespace drover::server
