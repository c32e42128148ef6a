#include "sim/script/workloads/list_history.hpp"

#include <algorithm>

namespace drover::sim {

std::string ListHistory::record(std::uint64_t index, std::uint64_t content,
                                std::uint64_t newest_before) {
    newest_ = std::max(newest_, index);
    const auto [known, first] = contents_.try_emplace(index, content);
    if (!first && known->second != content)
        return "at index " + std::to_string(index) + " an earlier response had different content";
    if (index < newest_before) {
        return "the response has index " + std::to_string(index) + ", but index " +
               std::to_string(newest_before) + " had been returned before the request was sent";
    }
    return {};
}

}  // namespace drover::sim
