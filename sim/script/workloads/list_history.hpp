// Checks the responses that all readers of one list receive against a single history. An index must
// always have the same content, whichever server responds. A consistent read must not return an
// index older than any index that a reader had received when the read began.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace drover::sim {

class ListHistory {
public:
    // Returns the highest index that any reader has received.
    [[nodiscard]] std::uint64_t newest() const { return newest_; }

    // Records a response and returns a violation, or an empty string. `newest_before` is the value
    // of newest() when the request was sent, or 0 for a stale read.
    [[nodiscard]] std::string record(std::uint64_t index, std::uint64_t content,
                                     std::uint64_t newest_before);

private:
    std::uint64_t newest_{};
    std::map<std::uint64_t, std::uint64_t> contents_;  // the content's hash at each index
};

}  // namespace drover::sim
