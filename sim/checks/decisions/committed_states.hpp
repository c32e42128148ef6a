// Keeps the replicated state at each recent index.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"

namespace drover::schema {
class Entry;
}

namespace drover::sim {

class CommittedStates final : public Observer {
public:
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& /*world*/) override { records_.clear(); }

    [[nodiscard]] std::uint64_t newest_index() const {
        return records_.empty() ? 0 : records_.rbegin()->first;
    }
    // A busy leader has many entries under way, which are judged by states that are not recent.
    void keep_from(std::uint64_t index) { needed_from_ = index; }
    // Returns null if the index is too old. The result is valid until the next step of a server.
    [[nodiscard]] const state::StateView* state_at(std::uint64_t index);
    // Counts the bytes of the entries that state_at() has applied since the last call.
    [[nodiscard]] std::size_t take_replayed_bytes() { return std::exchange(replayed_bytes_, 0); }
    // Returns an empty entry if the index is too old, or holds no command.
    [[nodiscard]] schema::Entry entry_at(std::uint64_t index) const;

private:
    struct Record {
        std::optional<raft::Entry> entry;
        // A server shows only the state after its step. The states within a step are replayed.
        std::optional<state::StateView> view;
    };

    std::map<std::uint64_t, Record> records_;
    std::uint64_t needed_from_{UINT64_MAX};
    std::size_t replayed_bytes_{};
};

}  // namespace drover::sim
