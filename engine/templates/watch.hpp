// Schedules all templates of a node, and the lookups that they share. The agent and the simulator
// both host this class. It has a boundary of its own, because a rendering discovers its lookups
// while it runs and needs their values at once.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/invariant.hpp"
#include "engine/templates/task_templates.hpp"

namespace drover::templates {

// Each function ignores a task that is unknown. Call step() after each of them, and at the
// deadline.
class Watch {
public:
    explicit Watch(LookupLimits limits = {}) : lookups_{limits} {}

    // A task that is not recovered gets one Rendered, unless it is forgotten first.
    [[nodiscard]] TaskId add(Instant now, TaskSpec spec);
    // Call this once the node's engine knows that the task runs.
    void follow(Instant now, TaskId task);
    void forget(Instant now, TaskId task, Effects& effects);
    // The task's work in progress reads a lookup.
    [[nodiscard]] LookupState subscribe(Instant now, TaskId task, Lookup lookup, Effects& effects);
    void work_done(Instant now, TaskId task, const WorkDone& done, Effects& effects);
    void fetched(Instant now, FetchId id, Result<Fetched> outcome, Effects& effects) {
        lookups_.fetched(now, id, std::move(outcome), effects);
    }

    void step(Instant now, Effects& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
    [[nodiscard]] std::size_t lookup_count() const { return lookups_.size(); }
    [[nodiscard]] std::size_t cached_bytes() const { return lookups_.cached_bytes(); }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Entry {
        TaskTemplates templates;
        std::optional<Instant> due{};
    };
    using Entries = std::map<TaskId, Entry>;

    void set_timer(Entries::iterator entry, std::optional<Instant> due);
    void settle(Entries::iterator entry, const Turn& turn);

    Lookups lookups_;
    Entries entries_;
    std::set<std::pair<Instant, TaskId>> timers_;
    TaskId last_task_{};
};

}  // namespace drover::templates
