#include "engine/templates/watch.hpp"

#include "engine/client/instants.hpp"

namespace drover::templates {

void Watch::set_timer(Entries::iterator entry, std::optional<Instant> due) {
    if (const auto before = std::exchange(entry->second.due, due))
        timers_.erase({*before, entry->first});
    if (due) timers_.emplace(*due, entry->first);
}

void Watch::settle(Entries::iterator entry, const Turn& turn) {
    if (!entry->second.templates.is_over())
        return set_timer(entry, entry->second.templates.deadline());
    turn.effects.emplace_back(Released{entry->first});
    forget(turn.now, entry->first, turn.effects);
}

TaskId Watch::add(Instant now, TaskSpec spec) {
    const TaskId id = ++last_task_;
    const auto entry = entries_.emplace(id, Entry{{id, std::move(spec), now}}).first;
    set_timer(entry, entry->second.templates.deadline());
    return id;
}

void Watch::follow(Instant now, TaskId task) {
    const auto entry = entries_.find(task);
    if (entry == entries_.end()) return;
    entry->second.templates.follow(now);
    set_timer(entry, entry->second.templates.deadline());
}

void Watch::forget(Instant now, TaskId task, Effects& effects) {
    const auto entry = entries_.find(task);
    if (entry == entries_.end()) return;
    entry->second.templates.unsubscribe({now, lookups_, effects});
    set_timer(entry, std::nullopt);
    entries_.erase(entry);
}

LookupState Watch::subscribe(Instant now, TaskId task, Lookup lookup, Effects& effects) {
    const auto entry = entries_.find(task);
    if (entry == entries_.end()) return {};
    return entry->second.templates.subscribe(std::move(lookup), {now, lookups_, effects});
}

void Watch::work_done(Instant now, TaskId task, const WorkDone& done, Effects& effects) {
    const auto entry = entries_.find(task);
    if (entry == entries_.end()) return;
    const Turn turn{now, lookups_, effects};
    entry->second.templates.work_done(done, turn);
    settle(entry, turn);
}

void Watch::step(Instant now, Effects& effects) {
    for (const Holder& holder : lookups_.step(now, effects)) {
        const auto entry = entries_.find(holder.task);
        if (entry == entries_.end()) continue;
        entry->second.templates.lookup_changed(holder.part, now);
        set_timer(entry, entry->second.templates.deadline());
    }
    const Turn turn{now, lookups_, effects};
    while (!timers_.empty() && timers_.begin()->first <= now) {
        const auto entry = entries_.find(timers_.begin()->second);
        entry->second.templates.step(turn);
        settle(entry, turn);
    }
}

std::optional<Instant> Watch::next_deadline() const {
    return client::earlier(lookups_.next_deadline(),
                           timers_.empty() ? std::nullopt : std::optional{timers_.begin()->first});
}

}  // namespace drover::templates
