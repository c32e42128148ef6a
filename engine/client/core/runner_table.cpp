#include "engine/client/core/runner_table.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/records/quarantine.hpp"

namespace drover::client {

AllocationRunner& RunnerTable::insert(const records::StoredAllocation& stored, Instant now) {
    auto assignment = Assignment::check(
        std::make_shared<const schema::Allocation>(stored.record.allocation()), stored.job);
    ENSURE(assignment.has_value());  // what is not valid was replaced by a stand-in
    const Uuid id = assignment->id();
    AllocationRunner& runner =
        runners_.emplace(id, AllocationRunner{std::move(*assignment), stored, now}).first->second;
    if (runner.is_quarantined()) quarantined_.insert(id);
    return runner;
}

AllocationRunner& RunnerTable::restore(const records::StoredAllocation& stored, Instant now) {
    jobs_.restore(stored.job);
    return insert(stored, now);
}

AllocationRunner& RunnerTable::add_stand_in(const records::StoredAllocation& stand_in, Turn& turn) {
    jobs_.hold(stand_in.job, turn);
    return insert(stand_in, turn.now);
}

void RunnerTable::recover(AllocationRunner& runner, Turn& turn) {
    runner.recover(turn);
    // A request to collect garbage may come in this step, before the runner is settled.
    if (runner.is_orphaned()) orphaned_.insert(runner.assignment().id());
    touch(runner.assignment().id());
}

AllocationRunner& RunnerTable::add(Assignment assignment, Turn& turn) {
    const Uuid id = assignment.id();
    jobs_.hold(assignment.job(), turn);
    touch(id);
    return runners_.emplace(id, AllocationRunner{std::move(assignment), turn}).first->second;
}

void RunnerTable::update(AllocationRunner& runner, const schema::Allocation& allocation,
                         SharedJobPtr job, Turn& turn) {
    touch(runner.assignment().id());
    auto assignment =
        Assignment::check(std::make_shared<const schema::Allocation>(allocation), std::move(job));
    if (!assignment) {
        turn.report(Severity::error, "an update is not applied: " + assignment.error().message);
        return;
    }
    const SharedJobPtr before = runner.assignment().job();
    runner.update(std::move(*assignment), turn);
    jobs_.hold(runner.assignment().job(), turn);
    jobs_.release(before, turn);
}

void RunnerTable::erase(const Uuid& id, Turn& turn) {
    const auto found = runners_.find(id);
    ENSURE(found != runners_.end() && found->second.gone());
    jobs_.release(found->second.assignment().job(), turn);
    runners_.erase(found);
}

AllocationRunner* RunnerTable::find(const Uuid& id) {
    const auto found = runners_.find(id);
    return found == runners_.end() ? nullptr : &found->second;
}

const AllocationRunner* RunnerTable::find(const Uuid& id) const {
    const auto found = runners_.find(id);
    return found == runners_.end() ? nullptr : &found->second;
}

AllocationRunner* RunnerTable::edit(const Uuid& id) {
    AllocationRunner* const runner = find(id);
    if (runner != nullptr) touch(id);
    return runner;
}

void RunnerTable::touch_all() {
    for (const auto& [id, runner] : runners_) touch(id);
}

void RunnerTable::touch_with_services() {
    for (const auto& [id, runner] : runners_) {
        if (runner.services() != nullptr) touch(id);
    }
}

void RunnerTable::touch_due(Instant now) {
    for (const Uuid& id : deadlines_.due(now)) touch(id);
}

void RunnerTable::reindex(const AllocationRunner& runner) {
    const Uuid& id = runner.assignment().id();
    deadlines_.set(id, runner.deadline());
    probes_.set(id, runner.probe_deadline());
    for (auto* const ids : {&awaiting_disk_, &awaiting_registration_, &orphaned_, &quarantined_})
        ids->erase(id);
    if (runner.gone()) return;
    if (runner.awaits_disk()) awaiting_disk_.insert(id);
    if (runner.awaits_registration()) awaiting_registration_.insert(id);
    if (runner.is_orphaned()) orphaned_.insert(id);
    if (runner.is_quarantined()) quarantined_.insert(id);
}

void RunnerTable::probe_due(Turn& turn) {
    for (const Uuid& id : probes_.due(turn.now)) {
        AllocationRunner& runner = runners_.at(id);
        const CrashScope scope{turn.config, id};
        if (runner.services()->set().probe_due(turn)) touch(id);
        probes_.set(id, runner.probe_deadline());
    }
}

void RunnerTable::on(const ProbeEnded& input, Turn& turn) {
    const Uuid& id = input.key.allocation;
    AllocationRunner* const runner = find(id);
    if (runner == nullptr || runner->services() == nullptr) return;
    if (runner->services()->set().on(input, turn)) touch(id);
    probes_.set(id, runner->probe_deadline());
}

void RunnerTable::end_registration_waits(const ReportBatch& reports) {
    for (const Uuid& id : awaiting_registration_) {
        if (reports.is_told(id)) edit(id)->services()->end_registration_wait();
    }
}

std::optional<Instant> RunnerTable::deadline() const {
    return earlier(deadlines_.next(), probes_.next());
}

BrokenInvariant RunnerTable::broken_invariant() const {
    if (!touched_.empty()) return "an allocation has changed, and was not settled";
    std::size_t timers = 0;
    for (const auto& [id, runner] : runners_) {
        const auto name = [&one = id] { return "allocation " + one.text(); };
        if (auto broken = runner.broken_invariant()) return name() + ": " + *broken;
        if (runner.awaits_disk() && !awaiting_disk_.contains(id))
            return name() + " waits for a write that will not wake it";
        if (probes_.of(id) != runner.probe_deadline())
            return name() + " has a wrong timer for its checks";
        if (runner.is_orphaned() != orphaned_.contains(id) ||
            runner.is_quarantined() != quarantined_.contains(id))
            return name() + " is counted wrongly as orphaned or quarantined";
        if (deadlines_.of(id)) ++timers;
    }
    if (timers != deadlines_.size()) return "a removed allocation still has a timer";
    const auto has_runner = [this](const Uuid& id) { return contains(id); };
    for (const auto* ids : {&awaiting_disk_, &awaiting_registration_, &orphaned_, &quarantined_}) {
        if (!std::ranges::all_of(*ids, has_runner)) return "a removed allocation is still indexed";
    }
    return std::nullopt;
}

}  // namespace drover::client
