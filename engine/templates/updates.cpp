// Decides when the templates of a running task are rendered again, and what a change does to the
// task. See task_templates.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/schema/task.pb.h"
#include "engine/templates/task_templates.hpp"

namespace drover::templates {
namespace {

constexpr Duration file_poll_interval = std::chrono::seconds{2};
constexpr Duration failed_write_retry = std::chrono::seconds{5};

void apply_change_mode(client::TaskFilesChanged& change, const schema::Template& block) {
    const std::string& mode = block.change_mode();
    if (mode != "noop") change.splay = std::max(change.splay, Duration{block.splay()});
    if (mode == "signal" && std::ranges::count(change.signals, block.change_signal()) == 0)
        change.signals.push_back(block.change_signal());
    if (mode == "script")
        change.scripts.push_back(std::make_shared<schema::ChangeScript>(block.change_script()));
    if (!mode.empty() && mode != "restart") return;
    change.restart = true;
    change.rolling = change.rolling || block.rolling();
}

}  // namespace

// The secrets of a recovered task are read again, because its templates see them in the environment
// and would render differently without them.
void TaskTemplates::plan_update_pass(Instant now) {
    if (!has_secrets_ && std::exchange(are_secrets_stale_, false))
        pass_.push_back(work(Kind::read_secrets, parts_.size()));
    if (needs_recovery_) {
        SOMETIMES("templates.secrets_need_recovery");
        if (has_secrets_) plan_recovery();
        return;
    }
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        Part& part = parts_[i];
        if (std::exchange(part.is_stale, false)) {
            part.data_changes.note_change(now);
            // The change that introduced new lookups has waited already.
            if (part.awaits_answers) part.retry_at = now;
        }
        pass_.push_back(work(Kind::poll_files, i));
        pass_.push_back(work(Kind::render_again, i));
    }
}

void TaskTemplates::plan_recovery() {
    needs_recovery_ = false;
    for (std::size_t i = parts_.size(); i-- > 0;) {
        parts_[i].is_retired = parts_[i].block->once();
        if (!parts_[i].is_retired) pass_.push_front(work(Kind::recover, i));
    }
}

// If the secrets are unavailable, only the templates that do not use them are updated.
void TaskTemplates::secrets_recovered(const Current& current, const WorkDone& done,
                                      const Turn& turn) {
    const Gaps& gaps = current.gaps;
    if (!done.failure && gaps.empty()) {
        SOMETIMES("templates.secrets_recovered");
        take_secrets(turn);
        return plan_recovery();
    }
    if (needs_recovery_ && std::ranges::all_of(gaps, &Gap::is_answered)) {
        turn.effects.emplace_back(Report{
            Severity::warning, key_.task + ": templates that use its secrets are not updated: " +
                                   (done.failure ? done.failure->reason : missing_text(gaps))});
        plan_recovery();
        pass_.push_front(work(Kind::hide_secrets, parts_.size()));
    }
}

// The destination file is taken as the text that the task last received. If the template now
// renders differently, it counts as changed.
void TaskTemplates::text_recovered(const Current& current, const WorkDone& done, const Turn& turn) {
    Part& part = parts_[current.work.holder.part];
    note_rendering(current, done, turn);
    retire_if_constant(current.work.holder.part, turn);
    if (!current.gaps.empty() || !done.has_changed) return;
    if (part.has_lookups) part.data_changes.note_change(turn.now);
    if (part.reads_files) part.file_changes.note_change(turn.now);
}

void TaskTemplates::files_polled(Part& part, const WorkDone& done, Instant now) {
    if (!done.has_changed) {
        part.file_stamps.clear();
        return part.file_changes.reset();
    }
    if (std::exchange(part.file_stamps, done.file_stamps) != done.file_stamps)
        part.file_changes.note_change(now);
}

void TaskTemplates::text_rendered_again(const Current& current, const WorkDone& done,
                                        const Turn& turn) {
    Part& part = parts_[current.work.holder.part];
    part.file_changes.reset();
    part.data_changes.reset();
    part.file_stamps.clear();
    part.retry_at.reset();
    note_rendering(current, done, turn);
    if (part.awaits_answers) return;
    if (current.gaps.empty() && !done.failure) {
        SOMETIMES("templates.template_rendered_again");
        part.warning.clear();
        if (done.has_changed) apply_change_mode(change_, *part.block);
        return;
    }
    const bool is_missing = !current.gaps.empty() || !done.failure;
    if (!is_missing && done.failure->recoverable) part.retry_at = turn.now + failed_write_retry;
    const std::string why = is_missing ? missing_text(current.gaps) : done.failure->reason;
    if (std::exchange(part.warning, why) == why) return;
    turn.effects.emplace_back(Report{
        Severity::warning, key_.task + ": template \"" + part.block->dest_path() + "\": " + why +
                               "; the file is unchanged until this is fixed"});
}

// Templates that read no file are not polled.
void TaskTemplates::end_update_pass(const Turn& turn) {
    client::TaskFilesChanged change = std::exchange(change_, {key_});
    if (change.restart || !change.signals.empty() || !change.scripts.empty())
        turn.effects.emplace_back(std::move(change));
    for (const Part& part : parts_) {
        if (part.is_retired || needs_recovery_) continue;
        if (part.is_stale) wake(turn.now);
        if (part.reads_files) wake(turn.now + file_poll_interval);
        for (const auto due :
             {part.file_changes.deadline(), part.data_changes.deadline(), part.retry_at}) {
            if (due) wake(*due);
        }
    }
}

}  // namespace drover::templates
