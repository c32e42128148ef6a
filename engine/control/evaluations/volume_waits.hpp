// An index of blocked evaluations by the volumes that their jobs request.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::control {

class VolumeWaits {
public:
    void add(const Uuid& evaluation, const schema::Job& job);
    void remove(const Uuid& evaluation);
    // Returns the evaluations that the changes of the last entry in `after` may help.
    [[nodiscard]] std::set<Uuid> concerned_by(const state::Changes& changes,
                                              const state::StateView& after) const;

private:
    using Source = state::JobKey;  // a namespace, and a volume's name without its "[N]"

    std::map<Source, std::set<Uuid>> by_source_;
    std::map<Uuid, std::set<Source>> sources_;
};

}  // namespace drover::control
