// Tracks linearizable reads, which wait first for a read index from the leader and then until that
// index is applied locally. All reads of one step share one read-index request. Internal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/raft/types.hpp"
#include "engine/server/tracking/pending.hpp"

namespace drover::server {

class ReadIndexes {
public:
    // Request numbers start at a random value, so that a response to a request from before a
    // restart is not mistaken for a current one.
    explicit ReadIndexes(std::uint64_t before_first) : last_request_{before_first} {}

    // Opens this step's read-index request. Returns false if it was already open.
    bool open_request();
    // Makes the read wait for the response to this step's request, or to any later one.
    std::uint64_t join(RequestKey read);
    void leave(RequestKey read, std::uint64_t question);
    // Returns the reads that wait for a read index, oldest first.
    [[nodiscard]] std::vector<RequestKey> asking() const;
    // Returns this step's read-index request, which is sent when the step ends.
    std::optional<std::uint64_t> take_request();
    [[nodiscard]] bool has_open_request() const { return open_request_.has_value(); }

    // Handles the leader's response. The returned reads can be answered once its index is applied.
    std::vector<RequestKey> confirm(const raft::ReadState& answer);
    void forget_confirmed(RequestKey read, std::uint64_t index) { confirmed_.erase({index, read}); }
    std::optional<RequestKey> take_ready(std::uint64_t applied);

    [[nodiscard]] BrokenInvariant broken_invariant(const Requests& requests) const;

private:
    std::uint64_t last_request_;
    std::optional<std::uint64_t> open_request_;
    std::map<std::uint64_t, std::set<RequestKey>> asking_;
    std::set<std::pair<std::uint64_t, RequestKey>> confirmed_;  // ordered by read index
};

}  // namespace drover::server
