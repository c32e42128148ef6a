#include "sim/workloads/list_history.hpp"

#include <algorithm>

namespace drover::sim {

std::string ListHistory::note(std::uint64_t index, std::uint64_t content,
                              std::uint64_t newest_before) {
    newest_ = std::max(newest_, index);
    const auto [known, first] = contents_.try_emplace(index, content);
    if (!first && known->second != content)
        return "at index " + std::to_string(index) + " it was told another content before";
    if (index < newest_before) {
        return "it is told as of index " + std::to_string(index) + ", but index " +
               std::to_string(newest_before) + " was known before it was asked for";
    }
    return {};
}

}  // namespace drover::sim
