// Decides what is rendered before a task starts, and what a restart does while data is missing. See
// task_templates.hpp.
#include <algorithm>
#include <utility>

#include "engine/schema/task.pb.h"
#include "engine/templates/task_templates.hpp"

namespace drover::templates {
namespace {

void append(Gaps& gaps, const Gaps& more) { gaps.insert(gaps.end(), more.begin(), more.end()); }

}  // namespace

// The secrets come first, because templates see them in the environment. A template with `once` is
// not rendered again on a restart that keeps templates.
void TaskTemplates::plan_first_pass() {
    gaps_.clear();
    if (!has_secrets_) return pass_.push_back(work(Kind::read_secrets, parts_.size()));
    for (std::size_t i = 0; i < parts_.size(); ++i) {
        Part& part = parts_[i];
        const bool is_stale = std::exchange(part.is_stale, false);
        if (part.is_retired || (part.is_rendered && !is_stale)) continue;
        const bool may_keep = keeps_templates_ && part.block->once();
        pass_.push_back(work(may_keep ? Kind::keep_file : Kind::render_first, i));
    }
}

// A restart uses the previous secrets during an outage, but not once one was deleted or denied.
void TaskTemplates::first_secrets_read(const Current& current, const WorkDone& done,
                                       const Turn& turn) {
    const Gaps& gaps = current.gaps;
    if (done.failure) return fail_start(*done.failure, turn);
    if (gaps.empty()) {
        take_secrets(turn);
        return plan_first_pass();
    }
    const auto is_withdrawn = [](const Gap& gap) { return gap.is_answered() && !gap.is_outage(); };
    const bool is_bridged =
        keeps_templates_ && done.has_previous && std::ranges::all_of(gaps, &Gap::is_outage);
    append(is_bridged ? bridged_ : gaps_, gaps);
    if (is_bridged) pass_.push_back(work(Kind::reuse_secrets, parts_.size()));
    if (done.has_previous && std::ranges::any_of(gaps, is_withdrawn))
        pass_.push_back(work(Kind::forget_secrets, parts_.size()));
}

void TaskTemplates::first_text_rendered(const Current& current, const WorkDone& done,
                                        const Turn& turn) {
    const std::size_t index = current.work.holder.part;
    Part& part = parts_[index];
    if (current.work.kind == Kind::keep_file) {
        part.is_rendered = part.is_retired = done.has_previous;
        if (!done.has_previous) pass_.push_front(work(Kind::render_first, index));
        return;
    }
    part.is_rendered = false;
    if (current.work.kind == Kind::render_first) note_rendering(current, done, turn);
    if (!current.gaps.empty()) {
        // On a restart, missing data falls back to the previous text, which a running task would
        // also keep.
        const bool is_bridged = keeps_templates_ && !part.awaits_answers && done.has_previous;
        append(is_bridged ? bridged_ : gaps_, current.gaps);
        if (is_bridged) pass_.push_front(work(Kind::reuse_text, index));
        return;
    }
    if (done.failure) {
        // The template may read the output of an earlier one that is still waiting.
        if (gaps_.empty() || !done.failure->recoverable) fail_start(*done.failure, turn);
        return;
    }
    part.is_rendered = true;
    retire_if_constant(index, turn);
}

void TaskTemplates::end_first_pass(const Turn& turn) {
    if (!gaps_.empty()) return wait_for_gaps(turn);
    if (!bridged_.empty()) {
        turn.effects.emplace_back(Missing{id_, missing_text(std::exchange(bridged_, {})) +
                                                   "; the task restarts with what it had"});
    }
    stage_ = Stage::rendered;
    turn.effects.emplace_back(Rendered{id_});
}

void TaskTemplates::wait_for_gaps(const Turn& turn) {
    const auto hopeless =
        std::ranges::find_if(gaps_, [](const Gap& gap) { return gap.state.retries_exhausted; });
    if (hopeless != gaps_.end()) {
        const std::string why = hopeless->state.failure.value_or(Error{}).message;
        return fail_start({"Template failed: " + hopeless->name + ": " + why, true}, turn);
    }
    std::string message = missing_text(gaps_);
    if (message == message_) return;
    const bool is_first_finding = message_.empty() && std::ranges::all_of(gaps_, &Gap::is_answered);
    if (!is_first_finding && turn.now < next_message_) return wake(next_message_);
    next_message_ = turn.now + missing_message_pause;
    message_ = std::move(message);
    turn.effects.emplace_back(Missing{id_, message_});
}

void TaskTemplates::fail_start(SetupFailure failure, const Turn& turn) {
    stage_ = Stage::over;
    turn.effects.emplace_back(Rendered{id_, std::move(failure)});
}

}  // namespace drover::templates
