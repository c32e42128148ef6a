// Runs the passes over a task's templates. See task_templates.hpp.
#include "engine/templates/task_templates.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/instants.hpp"
#include "engine/schema/task.pb.h"

namespace drover::templates {
namespace {

// After a pass, a task pauses for as long as the pass took, up to this limit. A template with
// thousands of lookups is thus not rendered once per response.
constexpr Duration rest_between_passes_max = std::chrono::milliseconds{300};

}  // namespace

TaskTemplates::TaskTemplates(TaskId id, TaskSpec spec, Instant now)
    : id_{id},
      key_{std::move(spec.key)},
      keeps_templates_{spec.keeps_templates},
      stage_{spec.is_recovered ? Stage::rendered : Stage::starting},
      has_secrets_{spec.is_recovered && !spec.has_secrets_in_env},
      needs_recovery_{spec.is_recovered},
      due_{now},
      change_{key_},
      next_message_{now + missing_message_pause} {
    for (TemplatePtr& block : spec.templates) {
        const Debouncer of_files{wait_of(*block, spec.rules)};
        const Debouncer of_data{data_wait_of(*block, spec.rules)};
        parts_.push_back({std::move(block), of_files, of_data});
    }
}

void TaskTemplates::wake(Instant at) { due_ = client::earlier(due_, at); }

void TaskTemplates::follow(Instant now) {
    if (stage_ != Stage::rendered) return;
    stage_ = Stage::running;
    wake(now);
}

void TaskTemplates::lookup_changed(std::size_t part, Instant now) {
    (part < parts_.size() ? parts_[part].is_stale : are_secrets_stale_) = true;
    wake(now);
}

std::optional<Instant> TaskTemplates::deadline() const {
    const bool is_active = stage_ == Stage::starting || stage_ == Stage::running;
    if (!is_active || current_ || !due_) return std::nullopt;
    return std::max(*due_, rests_until_);
}

LookupState TaskTemplates::subscribe(Lookup lookup, const Turn& turn) {
    if (!current_) return {};
    std::string name = lookup.name;
    current_->keys.insert(lookup.key);
    LookupState state =
        turn.lookups.subscribe(turn.now, current_->work.holder, std::move(lookup), turn.effects);
    if (!state.value) current_->gaps.push_back({std::move(name), state});
    return state;
}

void TaskTemplates::unsubscribe(const Turn& turn) const {
    for (std::size_t i = 0; i <= parts_.size(); ++i)
        turn.lookups.keep_only({id_, i}, {}, turn.effects);
}

void TaskTemplates::step(const Turn& turn) {
    const std::optional<Instant> due = deadline();
    if (!due || turn.now < *due) return;
    due_.reset();
    pass_began_ = turn.now;
    stage_ == Stage::starting ? plan_first_pass() : plan_update_pass(turn.now);
    continue_pass(turn);
}

bool TaskTemplates::is_needed(const Work& work, Instant now) const {
    if (work.kind != Kind::render_again && work.kind != Kind::poll_files) return true;
    const Part& part = parts_[work.holder.part];
    if (part.is_retired) return false;
    if (work.kind == Kind::poll_files) return part.reads_files;
    return part.file_changes.is_due(now) || part.data_changes.is_due(now) ||
           (part.retry_at && *part.retry_at <= now);
}

void TaskTemplates::continue_pass(const Turn& turn) {
    while (!pass_.empty()) {
        const Work next = pass_.front();
        pass_.pop_front();
        if (!is_needed(next, turn.now)) continue;
        current_ = Current{next};
        turn.effects.emplace_back(next);
        return;
    }
    rests_until_ = turn.now + std::min(turn.now - pass_began_, rest_between_passes_max);
    stage_ == Stage::starting ? end_first_pass(turn) : end_update_pass(turn);
    if (stage_ != Stage::starting && !follows_anything()) stage_ = Stage::over;
}

void TaskTemplates::work_done(const WorkDone& done, const Turn& turn) {
    const std::optional<Current> current = std::exchange(current_, std::nullopt);
    if (!current) return;
    switch (current->work.kind) {
        case Kind::read_secrets:
        case Kind::reuse_secrets:
            stage_ == Stage::starting ? first_secrets_read(*current, done, turn)
                                      : secrets_recovered(*current, done, turn);
            break;
        case Kind::keep_file:
        case Kind::render_first:
        case Kind::reuse_text:
            first_text_rendered(*current, done, turn);
            break;
        case Kind::recover:
            text_recovered(*current, done, turn);
            break;
        case Kind::poll_files:
            files_polled(parts_[current->work.holder.part], done, turn.now);
            break;
        case Kind::render_again:
            text_rendered_again(*current, done, turn);
            break;
        case Kind::forget_secrets:
        case Kind::hide_secrets:
            break;
    }
    if (!is_over()) continue_pass(turn);
}

// An incomplete rendering keeps the previous lookups subscribed. It may have stopped before lookups
// that the next complete rendering needs.
void TaskTemplates::note_rendering(const Current& current, const WorkDone& done, const Turn& turn) {
    Part& part = parts_[current.work.holder.part];
    std::set<std::string> keys = current.keys;
    if (!done.failure && current.gaps.empty()) {
        part.keys = keys;
    } else {
        keys.insert(part.keys.begin(), part.keys.end());
    }
    turn.lookups.keep_only(current.work.holder, keys, turn.effects);
    part.has_lookups = !keys.empty();
    part.reads_files = done.reads_files;
    part.awaits_answers = !std::ranges::all_of(current.gaps, &Gap::is_answered);
}

void TaskTemplates::retire_if_constant(std::size_t index, const Turn& turn) {
    Part& part = parts_[index];
    part.is_retired = part.block->once() || (!part.has_lookups && !part.reads_files);
    if (part.is_retired) turn.lookups.keep_only({id_, index}, {}, turn.effects);
}

// Secrets are read once for each start.
void TaskTemplates::take_secrets(const Turn& turn) {
    has_secrets_ = true;
    turn.lookups.keep_only({id_, parts_.size()}, {}, turn.effects);
}

bool TaskTemplates::follows_anything() const {
    return !has_secrets_ || !std::ranges::all_of(parts_, &Part::is_retired);
}

}  // namespace drover::templates
