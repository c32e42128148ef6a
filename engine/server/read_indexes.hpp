// Reads that wait for an index: first to learn it from the leader, then until it is applied here.
// All reads of one step share one question to the leader. Internal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "engine/raft/types.hpp"
#include "engine/server/pending.hpp"

namespace drover::server {

class ReadIndexes {
public:
    // Questions count on from a random number: what is answered to an earlier life of this server
    // must not look like an answer to this one.
    explicit ReadIndexes(std::uint64_t before_first) : last_question_{before_first} {}

    // Whether this read is the first that needs an index in this step.
    bool need_question();
    // The read waits for the answer to this step's question, or to any later one.
    std::uint64_t join(RequestKey read);
    void leave(RequestKey read, std::uint64_t question);
    // Those that wait for an answer, the longest first.
    [[nodiscard]] std::vector<RequestKey> asking() const;
    // The question of this step, to be asked once the step is over.
    std::optional<std::uint64_t> take_question();
    [[nodiscard]] bool has_question() const { return open_question_.has_value(); }

    // The leader's answer: these reads may be answered once its index is applied.
    std::vector<RequestKey> confirm(const raft::ReadState& answer);
    void forget_confirmed(RequestKey read, std::uint64_t index) { confirmed_.erase({index, read}); }
    std::optional<RequestKey> take_ready(std::uint64_t applied);

private:
    std::uint64_t last_question_;
    std::optional<std::uint64_t> open_question_;
    std::map<std::uint64_t, std::set<RequestKey>> asking_;
    std::set<std::pair<std::uint64_t, RequestKey>> confirmed_;  // by index
};

}  // namespace drover::server
