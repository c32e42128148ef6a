// The invariants of a node's templates and their lookups. See base/invariant.hpp.
#include "engine/templates/watch.hpp"

namespace drover::templates {

BrokenInvariant Lookups::broken_invariant() const {
    std::size_t bytes = 0, flights = 0, subscriptions = 0;
    for (const auto& [key, shared] : by_key_) {
        bytes += shared.cached_bytes;
        subscriptions += shared.sources.size();
        if (shared.sources.empty()) return "no template needs the lookup " + shared.name;
        if (!shared.flight && !shared.due && !shared.is_timed)
            return "the lookup " + shared.name + " is no longer watched";
        if (!shared.flight) continue;
        ++flights;
        if (shared.due) return "the lookup " + shared.name + " will have two fetches";
        if (!shared.sources.contains(shared.flight->fetcher))
            return "the lookup " + shared.name + " uses the credentials of an ended task";
    }
    for (const auto& [holder, keys] : by_holder_) subscriptions -= keys.size();
    if (subscriptions != 0 || flights != in_flight_.size() ||
        !is_queue_of(timers_, by_key_, &Shared::due))
        return "the indexes of the lookups differ from them";
    if (bytes != cached_bytes_) return "the cached bytes of the lookups are counted wrongly";
    return std::nullopt;
}

BrokenInvariant TaskTemplates::broken_invariant() const {
    if (is_over()) return "the finished templates of task " + key_.task + " were not released";
    if (!pass_.empty() && !current_) return "the rendering of task " + key_.task + " has stalled";
    return std::nullopt;
}

BrokenInvariant Watch::broken_invariant() const {
    for (const auto& [task, entry] : entries_) {
        if (auto broken = entry.templates.broken_invariant()) return broken;
        if (entry.due != entry.templates.deadline()) return "a task's templates have a wrong timer";
    }
    if (!is_queue_of(timers_, entries_, &Entry::due))
        return "the templates' timer queue differs from their tasks";
    return lookups_.broken_invariant();
}

}  // namespace drover::templates
