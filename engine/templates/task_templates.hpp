// Decides when the templates of one start of a task are rendered, and when a changed template
// restarts or signals the task, or runs a script (change_mode).
//
// The work comes in passes. A pass renders every template that is due, one at a time, so templates
// that change together cause one action.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/templates/gaps.hpp"
#include "engine/templates/lookups.hpp"
#include "engine/templates/wait.hpp"

namespace drover::templates {

struct Turn {
    Instant now;
    Lookups& lookups;
    Effects& effects;
};

class TaskTemplates {
public:
    TaskTemplates(TaskId id, TaskSpec spec, Instant now);

    // The task runs. Changes since the first rendering now take effect.
    void follow(Instant now);
    void lookup_changed(std::size_t part, Instant now);
    // The work in progress has read this lookup.
    [[nodiscard]] LookupState subscribe(Lookup lookup, const Turn& turn);
    void work_done(const WorkDone& done, const Turn& turn);
    // Begins a pass if one is due.
    void step(const Turn& turn);
    void unsubscribe(const Turn& turn) const;

    [[nodiscard]] std::optional<Instant> deadline() const;
    [[nodiscard]] bool is_over() const { return stage_ == Stage::over; }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // The minimum time between two "Missing" task events. The first event also waits this long
    // while fetches are still pending.
    static constexpr Duration missing_message_pause = std::chrono::seconds{3};

    using Kind = Work::Kind;
    enum class Stage : std::uint8_t { starting, rendered, running, over };
    struct Part {
        TemplatePtr block;
        Debouncer file_changes, data_changes;
        std::set<std::string> keys{};  // the lookups of the last complete rendering
        std::string file_stamps{};     // as of the last poll that found a change
        std::optional<Instant> retry_at{};
        std::string warning{};
        bool is_stale{};  // a lookup has changed since a pass last looked at the template
        bool has_lookups{};
        bool reads_files{};
        bool is_rendered{};
        bool is_retired{};      // the output can no longer change
        bool awaits_answers{};  // the last rendering started new lookups
    };
    // The work in progress, and the lookups that it has read.
    struct Current {
        Work work;
        std::set<std::string> keys{};
        Gaps gaps{};
    };

    // ---- task_templates.cpp
    void wake(Instant at);
    [[nodiscard]] Work work(Kind kind, std::size_t part) const { return {{id_, part}, kind}; }
    void continue_pass(const Turn& turn);
    [[nodiscard]] bool is_needed(const Work& work, Instant now) const;
    void note_rendering(const Current& current, const WorkDone& done, const Turn& turn);
    void retire_if_constant(std::size_t index, const Turn& turn);
    void take_secrets(const Turn& turn);
    [[nodiscard]] bool follows_anything() const;

    // ---- first_rendering.cpp
    void plan_first_pass();
    void first_secrets_read(const Current& current, const WorkDone& done, const Turn& turn);
    void first_text_rendered(const Current& current, const WorkDone& done, const Turn& turn);
    void end_first_pass(const Turn& turn);
    void wait_for_gaps(const Turn& turn);
    void fail_start(SetupFailure failure, const Turn& turn);

    // ---- updates.cpp
    void plan_update_pass(Instant now);
    void plan_recovery();
    void secrets_recovered(const Current& current, const WorkDone& done, const Turn& turn);
    void text_recovered(const Current& current, const WorkDone& done, const Turn& turn);
    void files_polled(Part& part, const WorkDone& done, Instant now);
    void text_rendered_again(const Current& current, const WorkDone& done, const Turn& turn);
    void end_update_pass(const Turn& turn);

    TaskId id_;
    client::TaskKey key_;
    bool keeps_templates_;
    Stage stage_;
    std::vector<Part> parts_;
    bool has_secrets_;
    bool are_secrets_stale_{true};
    bool needs_recovery_;

    std::optional<Instant> due_;
    Instant pass_began_, rests_until_;
    std::deque<Work> pass_;
    std::optional<Current> current_;
    Gaps gaps_;     // of this pass
    Gaps bridged_;  // lookups for which the previous start's values are used
    client::TaskFilesChanged change_;
    Instant next_message_;
    std::string message_;
};

}  // namespace drover::templates
