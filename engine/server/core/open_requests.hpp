// Requests from their arrival to their answer: admission, waiting and timeouts. Internal.
//
// Every request has a timer, so it is answered. It leaves only through forget(), which removes it
// from every queue at once, so a late read index or a change cannot answer it a second time.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "engine/server/core/step_context.hpp"
#include "engine/server/tracking/parked_reads.hpp"
#include "engine/server/tracking/pending.hpp"
#include "engine/server/tracking/read_indexes.hpp"

namespace drover::server {

inline constexpr Duration request_retry_interval = std::chrono::milliseconds{100};

class OpenRequests {
public:
    // Draws the numbers from which this process counts its requests and read indexes.
    explicit OpenRequests(Prng& prng);

    // Returns nullopt for a duplicate, and for a request that it has rejected.
    [[nodiscard]] std::optional<RequestKey> accept(StepContext& step, Origin origin,
                                                   RequestPtr request);
    [[nodiscard]] Pending& at(RequestKey key) { return table_.at(key); }
    // A caller may change phases and timers in the table, and must not erase from it.
    [[nodiscard]] Requests& table() { return table_; }
    [[nodiscard]] const Requests& table() const { return table_; }

    // ---- waiting

    // The request stays in this phase until its deadline, unless it is answered.
    void wait(RequestKey key, Phase phase);
    void hold(StepContext& step, RequestKey key, std::optional<Error> why = std::nullopt);
    // Handles the timer of a request that is not parked. Returns true if it must be routed again.
    [[nodiscard]] bool expire(StepContext& step, RequestKey key);

    void ask_read_index(StepContext& step, RequestKey key);
    void cancel_read_index(RequestKey key);
    void send_read_index_request(StepContext& step);
    [[nodiscard]] bool has_read_index_request() const { return read_indexes_.has_open_request(); }
    void on_read_states(const std::vector<raft::ReadState>& states);
    // Returns the next request whose read index is applied.
    [[nodiscard]] std::optional<RequestKey> take_caught_up(const StepContext& step);

    [[nodiscard]] ParkedReads& parked() { return parked_; }
    void state_replaced();

    // ---- answering

    [[nodiscard]] schema::Response new_response(const StepContext& step, RequestKey key);
    void respond(StepContext& step, RequestKey key, schema::Response response);
    // Does nothing if the request is no longer open.
    void refuse(StepContext& step, RequestKey key, Error why);
    // Call this when the server has left its group.
    void refuse_waiting(StepContext& step);
    void forget(RequestKey key);

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    Requests table_;
    ReadIndexes read_indexes_;
    ParkedReads parked_;
};

// Answers a request that is not open: it was never accepted, or has been forgotten.
void send_answer(StepContext& step, const Origin& origin, schema::Response response);

}  // namespace drover::server
