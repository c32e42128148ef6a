// Keeps the replicated state at each recent index, in small worlds and in scenarios with tenants
// or restores.
#pragma once

#include <map>
#include <optional>

#include "engine/state/view.hpp"
#include "sim/world/observer.hpp"

namespace drover::schema {
class Entry;
}

namespace drover::sim {

class CommittedStates final : public Observer {
public:
    explicit CommittedStates(const Scenario& scenario);

    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void servers_replaced(World& /*world*/) override { records_.clear(); }

    [[nodiscard]] std::uint64_t newest_index() const {
        return records_.empty() ? 0 : records_.rbegin()->first;
    }
    // Returns null if the index is too old. The result is valid until the next step of a server.
    [[nodiscard]] const state::StateView* state_at(std::uint64_t index);
    // Returns an empty entry if the index is too old, or holds no command.
    [[nodiscard]] schema::Entry entry_at(std::uint64_t index) const;

private:
    struct Record {
        std::optional<raft::Entry> entry;
        // A server shows only the state after its step. The states within a step are replayed.
        std::optional<state::StateView> view;
    };

    bool is_always_active_;
    std::map<std::uint64_t, Record> records_;
};

}  // namespace drover::sim
