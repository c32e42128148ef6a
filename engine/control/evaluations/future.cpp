// See future.hpp. An entry at a place of this term's log is the one that was proposed there, and so
// is every one before it: what applying them led to once, it leads to again.
#include "engine/control/evaluations/future.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/fault_site.hpp"
#include "engine/schema/entry.pb.h"

namespace drover::control {
namespace {

// Beyond this many entries a continued copy shares too little with the applied state.
constexpr std::uint64_t entries_before_rebuild = 1024;
// To remember what came of an entry costs a view of the state: worth it from so many allocations
// on.
constexpr int allocations_of_large_entry = 16;

bool is_large(const schema::Entry& entry) {
    int allocations = entry.update_allocations().allocations_size() +
                      entry.update_allocations().with_known_tasks_size();
    for (const auto& list : entry.apply_plan().plan().placements()) {
        allocations += list.allocations_size();
    }
    for (const auto& batch : entry.apply_plan().plan().placement_batches()) {
        allocations += batch.name_numbers_size();
    }
    return allocations >= allocations_of_large_entry;
}

bool may_affect_plan(const schema::Entry& entry, const state::JobKey& job) {
    if (entry.has_register_job()) return entry.register_job().job().id() == job.id;
    if (entry.has_upsert_evaluations())
        return std::ranges::count(entry.upsert_evaluations().evaluations(), job.id,
                                  &schema::Evaluation::job_id) != 0;
    return !entry.has_change_variable() && !entry.has_change_acl();
}

}  // namespace

void Future::proposed(std::uint64_t index, EntryPtr entry) {
    ENSURE(pending_.empty() || pending_.back().index < index);
    pending_.push_back({index, std::move(entry), std::nullopt});
}

void Future::applied(std::uint64_t index) {
    while (!pending_.empty() && pending_.front().index <= index) pending_.pop_front();
    if (!ahead_) return;
    // It never saw what was forgotten just now.
    const bool missed_some = index > ahead_->applied_index();
    const bool old = index > rebuilt_at_ + entries_before_rebuild;
    if (pending_.empty() || missed_some || old) ahead_.reset();
}

const state::StateView& Future::view(const state::StateView& applied) {
    return pending_.empty() ? applied : view_through(pending_.back().index, applied);
}

const state::StateView& Future::view_for(const state::JobKey& job,
                                         const state::StateView& applied) {
    const auto last = std::find_if(pending_.rbegin(), pending_.rend(), [&](const Pending& one) {
        return may_affect_plan(*one.entry, job);
    });
    return last == pending_.rend() ? applied : view_through(last->index, applied);
}

const state::StateView& Future::view_through(std::uint64_t index, const state::StateView& applied) {
    if (!ahead_) {
        ahead_ = state::State::fork(applied, config_);
        rebuilt_at_ = applied.applied_index();
        seamless_ = true;
    }
    for (Pending& pending : pending_) {
        if (pending.index > index) break;
        if (pending.index > ahead_->applied_index()) look_at(pending);
    }
    return ahead_->current();
}

void Future::look_at(Pending& pending) {
    seamless_ = seamless_ && pending.index == ahead_->applied_index() + 1;
    state::ApplyResult result = ahead_->apply(pending.index, *pending.entry);
    if (!seamless_ || result.outcome != state::Applied::done) return;
    if (!is_large(*pending.entry) &&
        !(pending.entry->has_apply_plan() && is_forced(FaultSite::plan_foreseen)))
        return;
    pending.foreseen = Foreseen{ahead_->view(), std::move(result)};
}

std::optional<Foreseen> Future::take(std::uint64_t index, const schema::Entry& entry) {
    for (Pending& pending : pending_) {
        if (pending.index < index) continue;
        if (pending.index != index || pending.entry.get() != &entry) return std::nullopt;
        return std::exchange(pending.foreseen, std::nullopt);
    }
    return std::nullopt;
}

}  // namespace drover::control
