// Damages the records of a server's disk. See disk.hpp.
#include <iterator>

#include "engine/storage/layout.hpp"
#include "sim/world/servers/disk.hpp"

namespace drover::sim {

void Disk::damage(Damage kind, Prng& prng) {
    if (kind == Damage::wipe) *this = {};
    if (kind == Damage::fail_read) is_unreadable_ = true;
    if (durable_.empty() || is_unreadable_) return;
    // The keys end with the newest entries, where recovery has the hardest decisions.
    const auto pick = [&] {
        const std::size_t range =
            prng.chance(1, 2) ? std::min<std::size_t>(2, durable_.size()) : durable_.size();
        return std::prev(durable_.end(), static_cast<std::ptrdiff_t>(1 + prng.below(range)));
    };
    const auto record = pick();
    std::string& value = record->second;
    if (kind == Damage::misdirect) {
        value = pick()->second;
    } else if (kind == Damage::lose_write) {
        durable_.erase(record);
    } else if (!value.empty()) {
        const std::uint64_t bit = prng.below(value.size() * 8);
        value[bit / 8] = static_cast<char>(value[bit / 8] ^ (1 << bit % 8));
    }
}

void Disk::tear(Prng& prng) {
    const auto last = unsynced_.empty() ? std::nullopt : unsynced_.front().last;
    keep_unsynced(1);
    const auto record = last ? durable_.find(storage::log_key(last->index)) : durable_.end();
    if (record != durable_.end()) record->second.resize(prng.below(record->second.size()));
}

raft::HardState Disk::hard_state() const {
    const auto record = durable_.find(storage::hard_key);
    if (record == durable_.end()) return {};
    return storage::decode_hard(record->first, record->second).value_or(raft::HardState{});
}

}  // namespace drover::sim
