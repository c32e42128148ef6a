// An in-memory key-value store for the recovery tests.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/base/match.hpp"
#include "engine/storage/layout.hpp"
#include "engine/storage/recovery.hpp"

namespace drover::storage {

class Store {
public:
    void write(const KvBatch& batch) {
        for (const auto& change : batch.changes()) {
            std::visit(Match{[&](const KvBatch::Put& one) { pairs[one.key] = one.value; },
                             [&](const KvBatch::Erase& one) { pairs.erase(one.key); },
                             [&](const KvBatch::EraseRange& one) {
                                 pairs.erase(
                                     pairs.lower_bound(one.first),
                                     one.end.empty() ? pairs.end() : pairs.lower_bound(one.end));
                             }},
                       change);
        }
    }
    [[nodiscard]] Result<RecoveredState> recover(std::optional<raft::EntryId> mark = {}) const {
        Recovery recovery;
        for (const auto& [key, value] : pairs) {
            if (auto fed = recovery.feed(key, value); !fed) return tl::unexpected{fed.error()};
        }
        return recovery.finish(mark);
    }
    void damage(std::uint64_t index) {
        std::string& value = pairs.at(log_key(raft::Index{index}));
        value.back() = static_cast<char>(value.back() ^ 1);
    }
    std::map<std::string, std::string> pairs;
};

}  // namespace drover::storage
