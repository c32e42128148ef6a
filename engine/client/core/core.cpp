#include "engine/client/core/core.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/records/quarantine.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disconnect.hpp"

namespace drover::client {
namespace {

// No input tells of a suspension, so a node with stop_on_client_after reads its clocks this often.
constexpr Duration suspension_check_interval = std::chrono::seconds{2};
// A step of the wall clock looks the same, so the servers get the time for one round trip.
constexpr Duration suspension_grace = std::chrono::seconds{2};

// quarantine::read() has checked the record.
schema::ClientAgentRecord agent_record_in(const quarantine::Durable& durable) {
    schema::ClientAgentRecord record;
    const auto found =
        std::ranges::find(durable, records::agent_key(), &quarantine::Durable::value_type::first);
    if (found != durable.end()) (void)record.ParseFromString(found->second);
    return record;
}

template <class News>
std::optional<Uuid> allocation_in(const News& news) {
    if constexpr (requires { news.key.allocation; }) {
        return news.key.allocation;
    } else if constexpr (requires { news.allocation; }) {
        return news.allocation;
    } else {
        return std::nullopt;
    }
}

}  // namespace

Client::Core::Core(std::shared_ptr<const Config> config,
                   const std::vector<std::pair<std::string, std::string>>& durable,
                   const records::Stored& stored, Instant now, Prng prng)
    : config_{std::move(config)},
      prng_{prng},
      stored_contact_{agent_record_in(durable).last_contact_ns()},
      journal_{durable},
      registration_{now},
      ownership_{agent_record_in(durable)},
      finished_{agent_record_in(durable)},
      takeover_{agent_record_in(durable)},
      levels_{stored.format > records::format_without_jobs},
      watch_{now},
      reports_{now},
      csi_{agent_record_in(durable)},
      jobs_apart_{levels_.jobs_apart()},
      repairs_{quarantine::repairs(durable, stored)} {
    for (const auto& [id, kept] : stored.allocations) {
        const CrashScope scope{*config_, id};
        jobs_.restore(kept.job);
        if (restore_runner(kept, now).is_quarantined()) quarantined_.insert(id);
    }
}

AllocationRunner& Client::Core::restore_runner(const records::StoredAllocation& stored,
                                               Instant now) {
    auto assignment = Assignment::check(
        std::make_shared<const schema::Allocation>(stored.record.allocation()), stored.job);
    ENSURE(assignment.has_value());  // what is not valid was replaced by a stand-in
    const Uuid id = assignment->id();
    AllocationRunner& runner =
        runners_.emplace(id, AllocationRunner{std::move(*assignment), stored, now}).first->second;
    volumes_.add_user(id, stored.record.allocation());
    if (runner.is_quarantined()) volumes_.add_unknown_user(id);
    csi_.add_allocation(runner.assignment(), *config_);
    volumes_.set_active(id, runner.may_run_tasks());
    return runner;
}

void Client::Core::step(Instant now, WallTime wall, const std::vector<Input>& inputs,
                        std::vector<Effect>& effects) {
    for (const auto& input : inputs) {
        if (const auto* changed = std::get_if<NodeChanged>(&input)) take_over(*changed);
    }
    Turn turn{now,       wall,    *config_,        prng_,       journal_,
              cleanups_, effects, starting_bytes_, jobs_apart_, registration_.catalog_epoch()};
    if (!begun_) begin(turn);
    watch_for_suspension(turn);
    watch_for_clock_step(turn);
    const bool had_lease = registration_.has_lease(turn);
    const auto take = [&](const auto& news) {
        const CrashScope scope{*config_, allocation_in(news)};
        on(news, turn);
    };
    for (const auto& input : inputs) std::visit(take, input);
    if (ownership_.take_change()) store_agent(turn);
    if (takeover_.take_change()) store_agent(turn);
    registration_.advance(registered() ? NodeRegistration::Facts{} : registration_facts(), post_,
                          turn);
    if (registration_.registered()) {
        watch_.advance(gate_, takeover_.awaits_release(), post_, turn);
        levels_.advance(post_, turn);
    }
    data_moves_.advance(registration_.registered(), post_, turn);
    tell_of_data_moves(turn);
    if (handovers_.advance(post_, turn)) bound_ended(turn);
    if (config_->runs_setup_steps) identity_.advance(turn);
    collect_requested(turn);
    touch_due(turn);
    for (const Uuid& id : volumes_.take_woken()) touched_.insert(id);
    csi_.wake(now, touched_);
    settle(turn);
    probe_due(turn);
    settle(turn);
    if (finished_.take_change()) store_agent(turn);
    answer_garbage_requests(turn);
    volumes_.advance(post_, turn);
    advance_plugins(had_lease, turn);
    if (auto fields = confirmation_.advance(gate_.held(), csi_.mounts()))
        registration_.confirm_restore(std::move(*fields), now);
    if (registration_.registered()) reports_.advance(post_, turn);
    store_last_contact(turn);
    journal_.flush(effects);
}

void Client::Core::advance_plugins(bool had_lease, Turn& turn) {
    if (!had_lease) csi_.end_lease();
    csi_.advance(registration_.has_lease(turn), post_, turn);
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
    agent.set_last_contact_ns(stored_contact_.value());
    ownership_.store(agent);
    finished_.store(agent);
    takeover_.store(agent);
    csi_.mounts().store(agent);
    csi_.mounts().stored_by(journal_.put(
        records::agent_key(), std::make_shared<const std::string>(agent.SerializeAsString())));
}

void Client::Core::store_jobs_apart(Turn& turn) {
    if (jobs_apart_) return;
    jobs_apart_ = turn.jobs_apart = true;
    store_agent(turn);
    jobs_.store(turn);
    for (auto& [id, runner] : runners_) runner.save(turn);
    touch_all();
}

void Client::Core::begin(Turn& turn) {
    begun_ = true;
    registration_.resume(stored_contact_, turn);
    store_agent(turn);
    for (auto& [key, value] : std::exchange(repairs_, {})) {
        if (value) {
            journal_.put(key, std::move(value));
        } else {
            journal_.erase(key);
        }
    }
    if (jobs_apart_ && !quarantined_.empty()) jobs_.store(turn);
    for (auto& [id, runner] : runners_) {
        const CrashScope scope{*config_, id};
        runner.recover(turn);
        if (const auto limit = reach_limit(runner))
            runner.server_wait().begin_grace(*limit, registration_.last_contact(), runner.tasks(),
                                             turn);
        if (runner.is_orphaned()) orphaned_.insert(id);
    }
    remove_leftovers(turn);
    touch_all();
}

std::optional<Instant> Client::Core::next_deadline() const {
    std::optional<Instant> next = registration_.deadline();
    if (registration_.registered()) {
        next = earlier(next, watch_.deadline());
        next = earlier(next, reports_.deadline(*config_));
    }
    next = earlier(next, data_moves_.deadline(registration_.registered()));
    next = earlier(next, handovers_.deadline());
    next = earlier(next, deadlines_.next());
    next = earlier(next, probes_.next());
    next = earlier(next, identity_.deadline());
    next = earlier(next, volumes_.deadline());
    next = earlier(next, csi_.deadline());
    next = earlier(next, plugins_.deadline());
    if (stored_contact_ != WallTime{}) next = earlier(next, next_suspension_check_);
    if (!garbage_requests_.empty()) next = earlier(next, garbage_requests_.front().deadline);
    for (const Uuid& id : bounded_) {
        const AllocationRunner& runner = runners_.at(id);
        next = earlier(next, reach_limit(runner));
    }
    return next;
}

std::vector<AllocationSummary> Client::Core::allocations(bool is_brief) const {
    std::vector<AllocationSummary> all;
    for (const auto& [id, runner] : runners_) all.push_back(runner.summary(is_brief));
    return all;
}

std::optional<AllocationProgress> Client::Core::progress(const Uuid& allocation) const {
    const auto found = runners_.find(allocation);
    return found == runners_.end() ? std::nullopt : std::optional{found->second.progress()};
}

bool Client::Core::has_task_ended(const Uuid& allocation, const std::string& task) const {
    const auto found = runners_.find(allocation);
    return found == runners_.end() || found->second.tasks().has_ended(task);
}

std::optional<std::vector<CheckSummary>> Client::Core::checks(const Uuid& allocation) const {
    const auto found = runners_.find(allocation);
    if (found == runners_.end()) return std::nullopt;
    const AllocationServices* const services = found->second.services();
    return services != nullptr ? services->set().checks() : std::vector<CheckSummary>{};
}

// ---- news

void Client::Core::on(const TimePassed&, Turn&) {}

void Client::Core::on(const NodeChanged&, Turn& turn) {
    registration_.renew(turn.now);
    touch_offers();
}

bool Client::Core::on_registration(const ResponseReceived& news, Turn& turn) {
    const bool was_registered = registration_.registered();
    const bool was_rejected = !registration_.rejection().empty();
    if (!registration_.on(news, post_, turn)) return false;
    if (was_registered && !registration_.registered()) watch_.forget_index();
    if (!was_registered && registration_.registered())
        reports_.registered_at(news.response->index());
    if (registration_.take_wish_for_reports()) reports_.repeat(turn.now);
    const std::uint64_t epoch = registration_.catalog_epoch();
    if (std::exchange(turn.catalog_epoch, epoch) != epoch) touch_offers();
    if (was_rejected && registration_.rejection().empty()) ownership_.note_state_replaced();
    ownership_.learn(news.response->node_written());
    if (ownership_.state_replaced()) watch_.ask_anew(turn.now);
    return true;
}

void Client::Core::on(const ResponseReceived& news, Turn& turn) {
    if (on_registration(news, turn)) return;
    if (levels_.on(news, turn)) {
        if (levels_.jobs_apart()) store_jobs_apart(turn);
        return;
    }
    if (data_moves_.on(news, turn) || volumes_.on(news, turn)) return;
    if (handovers_.on(news, turn)) return;
    if (csi_.on_report_ended(news.ticket, !news.response->has_failure(), turn)) return;
    switch (watch_.on(news, turn)) {
        case AllocationWatch::Outcome::list:
            take_list(news.response->allocations(), turn);
            return;
        case AllocationWatch::Outcome::node_unknown:
            node_unknown(turn);
            return;
        case AllocationWatch::Outcome::nothing_new:
            return;
        case AllocationWatch::Outcome::not_ours:
            break;
    }
    switch (reports_.on(news, turn)) {
        case ReportBatch::Outcome::taken:
            registration_.reports_taken(turn.now);
            for (const Uuid& id : awaiting_registration_) {
                auto* const runner = reports_.is_told(id) ? touch(id) : nullptr;
                if (runner != nullptr) runner->services()->end_registration_wait();
            }
            bound_ended(turn);
            return;
        case ReportBatch::Outcome::node_unknown:
            node_unknown(turn);
            return;
        case ReportBatch::Outcome::outdated:
            watch_.ask_anew(turn.now);
            return;
        case ReportBatch::Outcome::refused:
        case ReportBatch::Outcome::not_ours:
            return;
    }
}

void Client::Core::on(const RequestFailed& news, Turn& turn) {
    if (registration_.on(news, turn) || watch_.on(news, turn) || levels_.on(news, turn)) return;
    if (data_moves_.on(news, turn) || volumes_.on(news, turn)) return;
    if (handovers_.on(news, turn)) return;
    if (csi_.on_report_ended(news.ticket, false, turn)) return;
    reports_.on(news, turn);
}

void Client::Core::on(const GroundPrepared& news, Turn& turn) {
    if (auto* runner = touch(news.allocation)) runner->on(news, turn);
}
void Client::Core::on(const GroundFailed& news, Turn& turn) {
    if (auto* runner = touch(news.allocation)) runner->on(news, turn);
}

template <class News>
void Client::Core::on_task(const News& news, Turn& turn) {
    if constexpr (std::is_same_v<News, TaskStarted> || std::is_same_v<News, TaskRecovered>) {
        volumes_.note_running_task(news.key.allocation);
        csi_.note_running(news.key, std::is_same_v<News, TaskRecovered>, turn.now);
    }
    if (auto* runner = touch(news.key.allocation)) runner->on_task(news, turn);
}
void Client::Core::on(const TaskStarted& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const TaskProgress& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const TaskFilesChanged& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const ScriptEnded& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const ProbeEnded& news, Turn& turn) {
    const auto found = runners_.find(news.key.allocation);
    if (found == runners_.end() || found->second.services() == nullptr) return;
    if (found->second.services()->set().on(news, turn)) touched_.insert(found->first);
    probes_.set(found->first, found->second.probe_deadline());
}
void Client::Core::on(const TaskStartFailed& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const TaskExited& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const TaskRecovered& news, Turn& turn) { on_task(news, turn); }
void Client::Core::on(const TaskRecoveryFailed& news, Turn& turn) {
    on_task(news, turn);
    // Whether a lost task is still wanted only the servers know, and they may have said so before
    // its driver answered.
    watch_.ask_anew(turn.now);
}

void Client::Core::on(const TaskDestroyed& input, Turn& turn) { on_task(input, turn); }
void Client::Core::on(const SetupStepEnded& input, Turn& turn) { on_task(input, turn); }
void Client::Core::on(const IdentityFetched& input, Turn& turn) {
    input.key.task.empty() ? identity_.on(input, turn) : on_task(input, turn);
}
void Client::Core::on(const IdentityFetchFailed& input, Turn& turn) {
    input.key.task.empty() ? identity_.on(input, turn) : on_task(input, turn);
}

// Allocations that wait for a cleanup are among those that await the disk.
void Client::Core::on(const NetworkEnded& input, Turn&) {
    cleanups_.on(input);
    touched_.insert(input.allocation);
    touched_.insert(awaiting_disk_.begin(), awaiting_disk_.end());
}
void Client::Core::on(const GroundDestroyed& input, Turn&) {
    cleanups_.on(input);
    touched_.insert(awaiting_disk_.begin(), awaiting_disk_.end());
}

// Those that wait for the end of another allocation go on when that end is on disk.
void Client::Core::on(const StateWritten& news, Turn& turn) {
    const bool had_failed = journal_.failure().has_value();
    if (!journal_.written(news.write)) return;
    if (had_failed) {
        SOMETIMES("client.disk_writable_again");
        turn.report(Severity::info, "the agent can store its state again");
        publish_disk_problem(turn);
        touch_all();
    }
    touched_.insert(awaiting_disk_.begin(), awaiting_disk_.end());
}

void Client::Core::on(const StateWriteFailed& news, Turn& turn) {
    const bool had_failed = journal_.failure().has_value();
    if (!journal_.write_failed(news.write, news.reason) || had_failed) return;
    turn.report(Severity::error, "the agent cannot store its state (" + news.reason +
                                     "): it starts no task until it can; what runs "
                                     "keeps running");
    touch_all();
}

void Client::Core::node_unknown(Turn& turn) {
    registration_.forgotten(turn);
    watch_.forget_index();
}

// ---- what follows

AllocationRunner* Client::Core::touch(const Uuid& id) {
    const auto found = runners_.find(id);
    if (found == runners_.end()) return nullptr;
    touched_.insert(id);
    return &found->second;
}

void Client::Core::touch_all() {
    for (const auto& [id, runner] : runners_) touched_.insert(id);
}

void Client::Core::touch_offers() {
    for (const auto& [id, runner] : runners_) {
        if (runner.services() != nullptr) touched_.insert(id);
    }
}

void Client::Core::probe_due(Turn& turn) {
    for (const Uuid& id : probes_.due(turn.now)) {
        AllocationRunner& runner = runners_.at(id);
        const CrashScope scope{*config_, id};
        if (runner.services()->set().probe_due(turn)) touched_.insert(id);
        probes_.set(id, runner.probe_deadline());
    }
}

void Client::Core::touch_due(Turn& turn) {
    for (const Uuid& id : deadlines_.due(turn.now)) touched_.insert(id);
    for (const Uuid& id : bounded_) {
        AllocationRunner& runner = runners_.at(id);
        const auto limit = reach_limit(runner);
        if (limit && turn.now >= *limit) {
            SOMETIMES("client.server_contact_expires");
            runner.stop_out_of_reach(turn);
            touched_.insert(id);
        }
    }
}

// None where the group lets its tasks run without servers, as most do.
std::optional<Instant> Client::Core::reach_limit(const AllocationRunner& runner) const {
    if (runner.shutdown().is_requested() || runner.tasks().all_dead()) return std::nullopt;
    const auto limit = schema::stop_on_client_after(runner.assignment().group());
    if (!limit) return std::nullopt;
    // A heartbeat does not end the grace period: only a list says whether it was replaced.
    return runner.server_wait().grace_end().value_or(
        std::max(registration_.unheard_for(*limit), heartbeat_awaited_until_));
}

void Client::Core::watch_for_suspension(Turn& turn) {
    next_suspension_check_ = after(turn.now, suspension_check_interval);
    if (stored_contact_ == WallTime{} || !registration_.count_suspension(turn)) return;
    watch_.start_over(turn.now);
    const Instant grace_end = after(turn.now, suspension_grace);
    for (const Uuid& id : bounded_) {
        AllocationRunner& runner = runners_.at(id);
        if (reach_limit(runner).value_or(grace_end) < grace_end)
            runner.server_wait().begin_grace_until(grace_end);
    }
    heartbeat_awaited_until_ = grace_end;
}

// An identity without a TTL has no deadline at which its task would read the clock.
void Client::Core::watch_for_clock_step(const Turn& turn) {
    const WallTime boot = turn.wall + (Instant{} - turn.now);
    if (boot_time_ - boot > clock_step_min) touch_all();
    boot_time_ = boot;
}

// It costs a write for each heartbeat, so only a node that needs it stores it.
void Client::Core::store_last_contact(Turn& turn) {
    const bool is_needed = std::ranges::any_of(bounded_, [this](const Uuid& id) {
        const AllocationRunner& runner = runners_.at(id);
        if (runner.tasks().all_dead()) return false;
        return schema::stop_on_client_after(runner.assignment().group()).has_value();
    });
    const WallTime contact = is_needed ? registration_.last_contact() : WallTime{};
    if (std::exchange(stored_contact_, contact) != contact) store_agent(turn);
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

void Client::Core::tell_of_data_moves(Turn& turn) {
    for (const auto& word : data_moves_.take_messages()) {
        if (auto* runner = touch(word.replacement))
            runner->tasks().note_all(events::moving_data(word.text), turn);
    }
}

// The report of an end lets a successor start, so the end must be on disk first. After a crash, the
// agent would otherwise start the tasks again. A failed disk must not hold up the report.
void Client::Core::offer_report(AllocationRunner& runner, const Turn& turn) {
    const Uuid& id = runner.assignment().id();
    if (!runner.take_news() && !unstored_ends_.contains(id)) return;
    if (is_terminal_client_status(runner.client_status()) && !journal_.failure()) {
        const StateWriteId write =
            unstored_ends_.try_emplace(id, journal_.latest_write()).first->second;
        if (!journal_.is_durable(write)) {
            awaiting_disk_.insert(id);
            if (runner.services() != nullptr)
                reports_.offer_services(id, runner.report(), turn.now);
            return;
        }
    }
    unstored_ends_.erase(id);
    reports_.offer(id, runner.report(), turn.now);
}

void Client::Core::settle_one(Runners::iterator runner, Turn& turn) {
    const CrashScope scope{*config_, runner->first};
    const bool has_data = has_its_data(runner->second, turn);
    csi_.mounts().hold_back(runner->first, !runner->second.setup().may_have_files() &&
                                               gate_.awaits_other_node(runner->first));
    Result<bool> has_volumes = csi_.before_settling(runner->second, turn);
    if (has_volumes.value_or(false)) has_volumes = volumes_.is_available(runner->first);
    runner->second.follow_volumes(has_volumes, turn);
    runner->second.settle(is_clear(runner->second, turn) && has_data, turn);
    gate_.held().observe(runner->second, cleanups_);
    volumes_.set_active(runner->first, runner->second.may_run_tasks());
    csi_.after_settling(runner->second, turn);
    deadlines_.set(runner->first, runner->second.deadline());
    probes_.set(runner->first, runner->second.probe_deadline());
    bounded_.erase(runner->first);
    awaiting_disk_.erase(runner->first);
    awaiting_registration_.erase(runner->first);
    orphaned_.erase(runner->first);
    quarantined_.erase(runner->first);
    if (!runner->second.gone()) {
        if (runner->second.is_orphaned()) orphaned_.insert(runner->first);
        if (runner->second.is_quarantined()) quarantined_.insert(runner->first);
        if (runner->second.is_bounded()) bounded_.insert(runner->first);
        if (runner->second.awaits_disk()) awaiting_disk_.insert(runner->first);
        if (runner->second.awaits_registration()) awaiting_registration_.insert(runner->first);
        offer_report(runner->second, turn);
        handovers_.observe(runner->second, turn);
        runner->second.rest_if_idle();
        return;
    }
    if (listed_.contains(runner->first)) collected_.insert(runner->first);
    if (revived_.erase(runner->first) != 0) watch_.ask_anew(turn.now);
    data_moves_.forget(runner->first, turn);
    handovers_.forget(runner->first);
    finished_.remember(runner->second);
    reports_.withdraw(runner->first);
    unstored_ends_.erase(runner->first);
    volumes_.remove_user(runner->first);
    jobs_.release(runner->second.assignment().job(), turn);
    runners_.erase(runner);
}

void Client::Core::settle(Turn& turn) {
    // The gate must know every holder before it admits an allocation.
    for (const Uuid& id : touched_) {
        const auto found = runners_.find(id);
        if (found != runners_.end()) gate_.held().observe(found->second, cleanups_);
    }
    gate_.wake(touched_);
    for (const auto& id : std::exchange(touched_, {})) {
        const auto found = runners_.find(id);
        if (found != runners_.end()) settle_one(found, turn);
    }
}

}  // namespace drover::client
