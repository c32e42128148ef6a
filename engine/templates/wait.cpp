#include "engine/templates/wait.hpp"

#include <algorithm>

#include "engine/client/instants.hpp"
#include "engine/schema/task.pb.h"

namespace drover::templates {

Wait wait_of(const schema::Template& block, const WaitRules& rules) {
    Wait wait = rules.wait;
    if (block.has_wait()) {
        wait.min = std::max(Duration{block.wait().min()}, rules.wait_min_least);
        // As in Nomad, `max` defaults to four times `min`.
        wait.max = block.wait().has_max()           ? Duration{block.wait().max()}
                   : wait.min > Duration::max() / 4 ? Duration::max()
                                                    : 4 * wait.min;
        if (rules.wait_max_most > Duration{}) wait.max = std::min(wait.max, rules.wait_max_most);
    }
    wait.min = std::min(wait.min, wait.max);
    return wait;
}

Wait data_wait_of(const schema::Template& block, const WaitRules& rules) {
    if (block.has_wait() || rules.has_wait_block) return wait_of(block, rules);
    Wait wait;
    wait.min = std::max<Duration>(std::chrono::milliseconds{100}, rules.wait_min_least);
    wait.max = std::max<Duration>(std::chrono::seconds{1}, wait.min);
    if (rules.wait_max_most > Duration{}) wait.max = std::min(wait.max, rules.wait_max_most);
    wait.min = std::min(wait.min, wait.max);
    return wait;
}

void Debouncer::note_change(Instant now) {
    changes_ = Changes{changes_ ? changes_->first : now, now};
}

std::optional<Instant> Debouncer::deadline() const {
    if (!changes_) return std::nullopt;
    return std::min(client::after(changes_->latest, wait_.min),
                    client::after(changes_->first, wait_.max));
}

}  // namespace drover::templates
