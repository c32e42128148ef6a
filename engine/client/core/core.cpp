#include "engine/client/core/core.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/records/quarantine.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disk_problem.hpp"

namespace drover::client {

Client::Core::Core(std::shared_ptr<const Config> config,
                   const std::vector<std::pair<std::string, std::string>>& durable,
                   const records::Stored& stored, Instant now, Prng prng)
    : config_{std::move(config)},
      prng_{prng},
      journal_{durable},
      registration_{now},
      ownership_{stored.agent},
      finished_{stored.agent},
      takeover_{stored.agent},
      levels_{stored.format > records::format_without_jobs},
      watch_{now},
      reports_{now},
      csi_{stored.agent},
      disconnects_{stored.agent},
      repairs_{quarantine::repairs(durable, stored)} {
    for (const auto& [id, kept] : stored.allocations) {
        const CrashScope scope{*config_, id};
        restore_volume_use(runners_.restore(kept, now), kept.record.allocation());
    }
}

void Client::Core::restore_volume_use(const AllocationRunner& runner,
                                      const schema::Allocation& allocation) {
    const Uuid& id = runner.assignment().id();
    volumes_.add_user(id, allocation);
    if (runner.is_quarantined()) volumes_.add_unknown_user(id);
    csi_.add_allocation(runner.assignment(), *config_);
    volumes_.set_active(id, runner.may_run_tasks());
}

void Client::Core::step(Instant now, WallTime wall, const std::vector<Input>& inputs,
                        std::vector<Effect>& effects) {
    for (const auto& input : inputs) {
        if (const auto* changed = std::get_if<NodeChanged>(&input)) take_over(*changed);
    }
    Turn turn{now,
              wall,
              *config_,
              prng_,
              journal_,
              cleanups_,
              effects,
              starting_bytes_,
              levels_.jobs_apart(),
              registration_.catalog_epoch()};
    if (!begun_) begin(turn);
    if (disconnects_.detect_suspension(runners_, registration_, turn)) watch_.start_over(now);
    watch_for_clock_step(turn);
    const bool had_lease = registration_.has_lease(turn);
    for (const auto& input : inputs) dispatch(input, turn);
    if (ownership_.take_change()) store_agent(turn);
    if (takeover_.take_change()) store_agent(turn);
    registration_.advance(registered() ? NodeRegistration::Facts{} : registration_facts(), post_,
                          turn);
    if (registration_.registered()) {
        watch_.advance(gate_, takeover_.awaits_release(), post_, turn);
        levels_.advance(post_, turn);
    }
    advance_data_moves(turn);
    if (config_->runs_setup_steps) identity_.advance(turn);
    garbage_.collect(runners_, retention(), turn);
    runners_.touch_due(now);
    disconnects_.stop_expired(runners_, registration_, turn);
    for (const Uuid& id : volumes_.take_woken()) runners_.touch(id);
    csi_.wake(now, runners_.touched());
    settle(turn);
    runners_.probe_due(turn);
    settle(turn);
    if (finished_.take_change()) store_agent(turn);
    garbage_.answer(runners_, turn);
    volumes_.advance(post_, turn);
    advance_plugins(had_lease, turn);
    if (auto fields = confirmation_.advance(gate_.held(), csi_.mounts()))
        registration_.confirm_restore(std::move(*fields), now);
    if (registration_.registered()) reports_.advance(post_, turn);
    if (disconnects_.update_contact(runners_, registration_)) store_agent(turn);
    journal_.flush(effects);
}

void Client::Core::advance_data_moves(Turn& turn) {
    data_moves_.advance(registration_.registered(), post_, turn);
    for (const auto& word : data_moves_.take_messages()) {
        if (auto* runner = runners_.edit(word.replacement))
            runner->tasks().note_all(events::moving_data(word.text), turn);
    }
    if (handovers_.advance(post_, turn)) limit_ended(runners_, retention(), turn);
}

void Client::Core::advance_plugins(bool had_lease, Turn& turn) {
    if (!had_lease) csi_.end_lease();
    csi_.advance(registration_.has_lease(turn), listed_.ids(), post_, turn);
    if (csi_.take_list_request()) watch_.ask_anew(turn.now);
    if (csi_.mounts().take_change()) store_agent(turn);
    plugins_.advance(turn);
}

// Before the turn begins, so that all of it sees the new one.
void Client::Core::take_over(const NodeChanged& news) {
    auto config = std::make_shared<Config>(*config_);
    auto node = std::make_shared<schema::Node>(*news.node);
    node->set_id(config->node->id());
    node->set_secret_id(config->node->secret_id());
    config->node = std::move(node);
    config_ = std::move(config);
}

void Client::Core::store_agent(Turn& turn) {
    schema::ClientAgentRecord agent;
    agent.set_format(turn.jobs_apart ? records::format : records::format_without_jobs);
    agent.set_node_id(config_->node->id());
    disconnects_.store(agent);
    ownership_.store(agent);
    finished_.store(agent);
    takeover_.store(agent);
    csi_.mounts().store(agent);
    csi_.mounts().stored_by(journal_.put(
        records::agent_key(), std::make_shared<const std::string>(agent.SerializeAsString())));
}

void Client::Core::store_jobs_apart(Turn& turn) {
    turn.jobs_apart = true;
    store_agent(turn);
    runners_.jobs().store(turn);
    for (auto& [id, runner] : runners_) runner.save(turn);
    runners_.touch_all();
}

void Client::Core::begin(Turn& turn) {
    begun_ = true;
    registration_.resume(disconnects_.stored_contact(), turn);
    store_agent(turn);
    for (auto& [key, value] : std::exchange(repairs_, {})) {
        if (value) {
            journal_.put(key, std::move(value));
        } else {
            journal_.erase(key);
        }
    }
    if (turn.jobs_apart && runners_.quarantined_count() != 0) runners_.jobs().store(turn);
    for (auto& [id, runner] : runners_) {
        const CrashScope scope{*config_, id};
        runners_.recover(runner, turn);
        disconnects_.resume(runner, registration_, turn);
    }
    remove_leftovers(runners_, turn);
}

std::optional<Instant> Client::Core::next_deadline() const {
    std::optional<Instant> next = registration_.deadline();
    if (registration_.registered()) {
        next = earlier(next, watch_.deadline());
        next = earlier(next, reports_.deadline(*config_));
    }
    next = earlier(next, data_moves_.deadline(registration_.registered()));
    next = earlier(next, handovers_.deadline());
    next = earlier(next, runners_.deadline());
    next = earlier(next, identity_.deadline());
    next = earlier(next, volumes_.deadline());
    next = earlier(next, csi_.deadline());
    next = earlier(next, plugins_.deadline());
    next = earlier(next, garbage_.deadline());
    return earlier(next, disconnects_.deadline(runners_, registration_));
}

Conditions Client::Core::conditions() const {
    return {.cluster_problem = registration_.rejection(),
            .disk_problem = disk_.problem(journal_),
            .orphaned_allocations = runners_.orphaned().size(),
            .quarantined_allocations = runners_.quarantined_count()};
}

NodeRegistration::Facts Client::Core::registration_facts() const {
    NodeRegistration::Facts facts{std::nullopt, takeover_.attributes()};
    if (!disk_.published().empty())
        facts.attributes.emplace(schema::disk_problem_attribute, disk_.published());
    const bool holds_allocations = std::ranges::any_of(runners_.all(), [](const auto& entry) {
        return !entry.second.is_orphaned() && !entry.second.is_removed();
    });
    if (holds_allocations) facts.owner = ownership_.owner();
    facts.is_urgent = disconnects_.stored_contact() != WallTime{};
    return facts;
}

// An identity without a TTL has no deadline at which its task would read the clock.
void Client::Core::watch_for_clock_step(const Turn& turn) {
    const WallTime boot = turn.wall + (Instant{} - turn.now);
    if (boot_time_ - boot > clock_step_min) runners_.touch_all();
    boot_time_ = boot;
}

// The directory of the previous allocation may hold data for this one, so its removal must not be
// half done.
bool Client::Core::is_clear(AllocationRunner& runner, Turn& turn) {
    const Assignment& assignment = runner.assignment();
    const bool has_files = runner.setup().may_have_files();
    const auto writer = has_files ? std::nullopt : volumes_.other_writer(assignment.id());
    if (!gate_.admits(runner, writer, turn)) return false;
    if (has_files) return true;
    const auto previous = Uuid::from_raw(assignment.allocation()->previous_allocation());
    return !cleanups_.in_progress(assignment.id()) &&
           !(previous && cleanups_.in_progress(*previous));
}

// What is on this node is moved when its directories are built.
bool Client::Core::has_its_data(const AllocationRunner& runner, Turn& turn) {
    const Assignment& assignment = runner.assignment();
    const auto previous = runner.awaits_data_of();
    if (previous && !runners_.contains(*previous)) {
        SOMETIMES("client.predecessor_on_other_node");
        return data_moves_.is_over(
            {assignment.id(), *previous, assignment.allocation()->namespace_()}, turn);
    }
    data_moves_.forget(assignment.id(), turn);
    return true;
}

void Client::Core::settle_one(const Uuid& id, AllocationRunner& runner, Turn& turn) {
    const CrashScope scope{*config_, id};
    const bool has_data = has_its_data(runner, turn);
    csi_.mounts().hold_back(id, !runner.setup().may_have_files() && gate_.awaits_other_node(id));
    Result<bool> has_volumes = csi_.before_settling(runner, turn);
    if (has_volumes.value_or(false)) has_volumes = volumes_.is_available(id);
    runner.follow_volumes(has_volumes, turn);
    runner.settle(is_clear(runner, turn) && has_data, turn);
    gate_.held().observe(runner, cleanups_);
    volumes_.set_active(id, runner.may_run_tasks());
    csi_.after_settling(runner, turn);
    runners_.reindex(runner);
    disconnects_.observe(runner);
    if (!runner.gone()) {
        if (!unstored_ends_.offer_report(runner, reports_, turn)) runners_.await_disk(id);
        handovers_.observe(runner, turn);
        runner.rest_if_idle();
        return;
    }
    if (listed_.note_removed(id)) watch_.ask_anew(turn.now);
    data_moves_.forget(id, turn);
    handovers_.forget(id);
    finished_.remember(runner);
    reports_.withdraw(id);
    unstored_ends_.forget(id);
    volumes_.remove_user(id);
    runners_.erase(id, turn);
}

void Client::Core::settle(Turn& turn) {
    // The gate must know every holder before it admits an allocation.
    for (const Uuid& id : runners_.touched()) {
        if (const auto* runner = runners_.find(id)) gate_.held().observe(*runner, cleanups_);
    }
    gate_.wake(runners_.touched());
    for (const Uuid& id : std::exchange(runners_.touched(), {})) {
        if (auto* runner = runners_.find(id)) settle_one(id, *runner, turn);
    }
}

}  // namespace drover::client
