// The blocked evaluations that wait for room in a quota. It wakes only as many as the room can
// serve, by priority and then by age, so the end of one allocation costs one plan.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::control {

class QuotaWaits {
public:
    using Order = std::tuple<std::int64_t, std::uint64_t, Uuid>;

    void add(const schema::Evaluation& evaluation, const Order& order);
    void remove(const schema::Evaluation& evaluation, const Order& order);
    // A woken evaluation has been planned, so the room that was reserved for it is used or free.
    void end_turn(const Uuid& evaluation);
    void changed(const state::Changes& changes);
    // A successor counts once or twice, by the default of `allow_overlap`, so each need may differ.
    void configuration_changed(const state::StateView& view);
    // Returns those to wake, and reserves room for them. The caller must remove them.
    [[nodiscard]] std::vector<Uuid> admit(const state::StateView& view);
    [[nodiscard]] bool has_reservation(const Uuid& evaluation) const {
        return reserved_.contains(evaluation);
    }

private:
    struct Need {
        std::string namespace_, limit;
        std::int64_t amount{};
        friend auto operator<=>(const Need&, const Need&) = default;
    };

    [[nodiscard]] std::vector<Uuid> take_outdated(const state::StateView& view);

    std::map<Need, std::set<Order>> queues_;
    std::map<Uuid, Need> reserved_;
    std::set<std::string> changed_quotas_;  // their waiters still name the old limits
    bool may_have_room_ = false;
};

}  // namespace drover::control
