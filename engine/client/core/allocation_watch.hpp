// Asks the servers, all the time, what this node should run: one blocking query after another. What
// the answer means is decided elsewhere.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "engine/client/post.hpp"
#include "engine/client/rate_limiter.hpp"

namespace drover::client {

class StartGate;

class AllocationWatch {
public:
    enum class Outcome : std::uint8_t {
        not_ours,     // the answer was for another part
        nothing_new,  // or nothing usable
        node_unknown,
        list,  // complete, and newer than the one before whatever its index: reads are
               // linearizable, and the index falls when the newest allocation is collected
    };

    explicit AllocationWatch(Instant now) : pace_{now}, phase_{Resting{now}} {}

    // The node was registered with servers that did not know it (their counting may be another), or
    // they believe that more is known here than is.
    void forget_index() { index_ = known_ = 0; }
    // The whole list once more, now, if there was one: something here depends on what it says.
    void ask_anew(Instant now);
    // The same in any case: an answer that is on its way may be very old.
    void start_over(Instant now);
    // Retries a failed query at once. It is called when a heartbeat succeeds after failures.
    void end_backoff(Instant now);
    [[nodiscard]] std::uint64_t index() const { return index_; }

    void advance(const StartGate& gate, bool awaits_release, Post& post, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    Outcome on(const ResponseReceived& news, Turn& turn);

private:
    struct Resting {
        Instant next_at;
    };
    struct Asking {
        Ticket ticket;
        Instant since;
        bool has_waits;  // their end is a change, although it does not raise the index
    };

    void failed(const std::string& reason, Turn& turn);

    RateLimiter pace_;  // of answers with news
    std::uint64_t index_{};
    std::uint64_t known_{};     // that of the last answer, where it was a list and no failure since
    std::uint32_t failures_{};  // in a row
    std::variant<Resting, Asking> phase_;
};

}  // namespace drover::client
