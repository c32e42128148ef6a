#include "sim/world/parts.hpp"

#include <atomic>

namespace drover::sim {

Parts::Parts(const Parts& other)
    : positions_{other.positions_}, observers_{other.observers_}, subscribers_{other.subscribers_} {
    entries_.reserve(other.entries_.size());
    for (const Entry& entry : other.entries_)
        entries_.push_back({entry.clone(*entry.part), entry.clone});
}

std::size_t Parts::next_type_number() {
    static std::atomic<std::size_t> next{0};
    return next++;
}

void Parts::register_type(std::size_t type, std::size_t position) {
    if (type >= positions_.size()) positions_.resize(type + 1, absent);
    ENSURE(positions_[type] == absent);
    positions_[type] = position;
}

}  // namespace drover::sim
