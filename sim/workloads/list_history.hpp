// What readers of lists were told, all of them together: one list in one order of events. An index
// stands for one content, whoever answers, and whoever asks for the present is told nothing that is
// older than what anybody knew when he asked.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace drover::sim {

class ListHistory {
public:
    // The newest index that anybody was told.
    [[nodiscard]] std::uint64_t newest() const { return newest_; }

    // An answer, and the newest index when it was asked for; 0 where an old answer would do. What
    // is wrong with it; empty: nothing.
    [[nodiscard]] std::string note(std::uint64_t index, std::uint64_t content,
                                   std::uint64_t newest_before);

private:
    std::uint64_t newest_{};
    std::map<std::uint64_t, std::uint64_t> contents_;  // by index
};

}  // namespace drover::sim
