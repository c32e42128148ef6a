// See template_wait.hpp.
#include "agent/client/templates/template_wait.hpp"

#include <algorithm>

#include "engine/schema/task.pb.h"

namespace drover::agent {

TemplateWait wait_of(const schema::Template& block, const TemplateRules& rules) {
    TemplateWait wait = rules.wait;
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

TemplateWait data_wait_of(const schema::Template& block, const TemplateRules& rules) {
    if (block.has_wait() || rules.has_wait_block) return wait_of(block, rules);
    TemplateWait wait;
    wait.min = std::max<Duration>(std::chrono::milliseconds{100}, rules.wait_min_least);
    wait.max = std::max<Duration>(std::chrono::seconds{1}, wait.min);
    if (rules.wait_max_most > Duration{}) wait.max = std::min(wait.max, rules.wait_max_most);
    wait.min = std::min(wait.min, wait.max);
    return wait;
}

bool Debouncer::settled(const Stamps& last, const Stamps& current, Clock::time_point now) {
    if (current == last) {
        changes_.reset();
        return false;
    }
    if (!changes_) changes_ = Changes{now, now, current};
    if (changes_->traces != current) {
        changes_->latest = now;
        changes_->traces = current;
    }
    if (*left(now) > Duration{}) return false;
    changes_.reset();
    return true;
}

std::optional<Duration> Debouncer::left(Clock::time_point now) const {
    if (!changes_) return std::nullopt;
    return std::min<Duration>(wait_.min - (now - changes_->latest),
                              wait_.max - (now - changes_->first));
}

}  // namespace drover::agent
