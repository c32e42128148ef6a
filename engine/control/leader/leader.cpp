// See leader.hpp.
#include "engine/control/leader/leader.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/deadline.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/control/evaluations/closing.hpp"
#include "engine/control/watchers/node_changes.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/disruptions/moves.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::control {
namespace {

// A change this old cannot have been missed by anything that is still running.
constexpr Duration change_memory = std::chrono::minutes{15};

bool is_paused(const state::StateView& view) {
    const auto& set = view.scheduler_configuration();
    return set != nullptr && (set->pause_eval_broker() || set->held());
}

// What refuses plans again and again takes none until an operator has looked at it.
EntryPtr leave_out(const schema::Node& node, const Mint& mint) {
    auto entry = new_entry(mint);
    auto& change = *entry->mutable_change_node_eligibility();
    change.set_node_id(node.id());
    change.set_eligibility("ineligible");
    add_node_event(*change.mutable_event(), "Scheduler",
                   "Node marked as ineligible for scheduling: it refused too many plans",
                   mint.wall);
    seal(*entry);
    return entry;
}

Uuid request_of(const schema::Entry& entry) { return state::to_uuid(entry.request_id()); }

}  // namespace

Leader::Leader(const Config& config, state::StateConfig state_config, Prng prng,
               const state::StateView& applied, Moment moment)
    : config_{config},
      prng_{prng},
      future_{state_config},
      broker_{config},
      heartbeats_{config, prng.stream("heartbeats")},
      fences_{config},
      lanes_{config},
      refusals_{config},
      periodic_{config.zones},
      garbage_{config, moment.now},
      next_unblock_failed_{moment.now + config.unblock_failed_interval} {
    take_over(applied, moment);
}

void Leader::take_over(const state::StateView& applied, Moment moment) {
    broker_.pause(is_paused(applied));
    for (const EvaluationPtr& evaluation : applied.evaluations()) {
        observe_evaluation(evaluation, applied, moment);
    }
    is_held_ = state::is_held(applied);
    await_nodes(applied, moment.now);
    deployments_.take_over(applied);
    drainer_.take_over(applied);
    surges_.take_over(applied, moment.now);
    rebalancer_.wake(applied, moment.now);
    for (const auto& move : applied.tables().of<state::Moves>().all()) {
        if (state::is_open(*move)) SOMETIMES("control.open_move_inherited");
    }
    periodic_.take_over(applied, moment);
    // The one before may have woken some that are blocked here again.
    blocked_.anything_changed(applied);
    enqueue(blocked_.take_woken(applied), moment);
}

void Leader::await_nodes(const state::StateView& applied, Instant now) {
    for (const state::NodePtr& node : applied.nodes()) {
        if (node->status() == "down") continue;
        // The nodes that are down now have stretched the others' times to live, too.
        heartbeats_.take_over(state::to_uuid(node->id()), now, applied.node_count());
    }
    fences_.take_over(applied, now, heartbeats_.latest_expiry(now, applied.node_count()));
}

void Leader::proposed(std::uint64_t index, EntryPtr entry) {
    if (!doings_.plans.empty() && doings_.plans.back().request == request_of(*entry))
        doings_.plans.back().index = index;
    future_.proposed(index, std::move(entry));
}

void Leader::refused(const EntryPtr& entry, Moment moment) {
    const Uuid request = request_of(*entry);
    if (const auto evaluation = lanes_.refused(request)) {
        return broker_.nack(*evaluation, moment.now);
    }
    if (const auto expiring = expiring_.find(request); expiring != expiring_.end()) {
        heartbeats_.retry(expiring->second, moment.now);
        expiring_.erase(expiring);
        return;
    }
    deployments_.refused(request, moment.now);
    drainer_.refused(request, moment.now);
    periodic_.refused(request, moment.now);
    garbage_.refused(request, moment.now);
    // Evaluations to close were taken out of their queues, and nobody else remembers them; nor does
    // anybody begin the configuration a second time.
    if (!entry->has_upsert_evaluations() && !entry->has_change_scheduler_configuration()) return;
    if (postponed_.empty()) next_postponed_ = moment.now + std::chrono::seconds{1};
    postponed_.push_back(entry);
}

void Leader::applied(std::uint64_t index, const schema::Entry& entry,
                     const state::ApplyResult& result, const state::StateView& after,
                     Moment moment) {
    const Uuid request = request_of(entry);
    future_.applied(index);
    if (is_paused(after) && !broker_.is_paused()) lanes_.stop(broker_);
    broker_.pause(is_paused(after));
    if (std::exchange(is_held_, state::is_held(after)) && !is_held_) await_nodes(after, moment.now);
    lanes_.applied(request);
    expiring_.erase(request);
    const bool is_done = result.outcome == state::Applied::done;
    if (is_done) {
        deployments_.applied(request);
        drainer_.applied(request);
    } else {
        deployments_.refused(request, moment.now);
        drainer_.refused(request, moment.now);
        periodic_.refused(request, moment.now);
    }
    garbage_.applied(entry, moment.now);
    for (const auto& evaluation : result.changes.of<state::Evaluations>()) {
        // The row may be gone by now: then the change was its removal.
        const EvaluationPtr stored = after.evaluation(id_of(*evaluation));
        if (stored) {
            observe_evaluation(stored, after, moment);
        } else {
            broker_.remove(id_of(*evaluation));
            SOMETIMES("control.evaluation_collected");
            blocked_.remove(id_of(*evaluation));
        }
    }
    observe_nodes(result.changes, moment);
    // The answer to a registration counts as contact for the node, even if it stays down.
    if (entry.has_register_node()) {
        fences_.extend_lease(state::to_uuid(entry.register_node().node().id()),
                             heartbeats_.latest_expiry(moment.now));
    }
    fences_.changed(entry, result.changes, moment.now);
    if (is_done) observe_capacity(index, entry, result.changes, after, moment);
    enqueue(blocked_.take_woken(after), moment);
    deployments_.changed(result.changes);
    drainer_.changed(result.changes, moment.now);
    surges_.changed(result.changes, after, moment.now);
    if (entry.has_change_rebalance()) rebalancer_.wake(after, moment.now);
    if (is_done) periodic_.changed(entry, result.changes, after, moment);
}

void Leader::observe_evaluation(const EvaluationPtr& evaluation, const state::StateView& view,
                                Moment moment) {
    const Uuid id = id_of(*evaluation);
    if (evaluation->status() == "pending") {
        blocked_.remove(id);
        return broker_.enqueue(evaluation, moment.now, moment.wall);
    }
    // Unblocked and on its way through a lane: what it becomes is told by its last entry.
    if (evaluation->status() == "blocked" && lanes_.working_on(id)) return;
    if (auto served = broker_.out(id)) doings_.served.push_back(std::move(*served));
    broker_.remove(id);
    blocked_.remove(id);
    if (evaluation->status() == "blocked") blocked_.block(evaluation, view);
}

void Leader::enqueue(const std::vector<EvaluationPtr>& evaluations, Moment moment) {
    for (const EvaluationPtr& evaluation : evaluations) {
        broker_.enqueue(evaluation, moment.now, moment.wall);
    }
}

void Leader::observe_nodes(const state::Changes& changes, Moment moment) {
    for (const state::NodePtr& node : changes.of<state::Nodes>()) {
        const Uuid id = state::to_uuid(node->id());
        if (node->status() == "down") {
            heartbeats_.forget(id);
        } else if (!heartbeats_.watches(id)) {
            (void)heartbeats_.heard_of(id, moment.now);
        }
    }
}

// Wherever room may have appeared: on nodes that came or changed, where an allocation is to stop or
// has ended, and where a plan has changed what one takes.
void Leader::observe_capacity(std::uint64_t index, const schema::Entry& entry,
                              const state::Changes& changes, const state::StateView& after,
                              Moment moment) {
    if (entry.has_register_node() || entry.has_change_node_status() ||
        entry.has_change_node_eligibility() || entry.has_change_node_drain()) {
        for (const state::NodePtr& node : changes.of<state::Nodes>()) {
            blocked_.node_changed(state::to_uuid(node->id()), index, moment.now);
            blocked_.node_updated(*node, after);
        }
    }
    if (entry.has_change_scheduler_configuration()) blocked_.configuration_changed(after, index);
    blocked_.volumes_changed(changes, after);
    blocked_.quotas_changed(changes);
    if (entry.has_change_feature_level()) blocked_.level_changed(index);
    if (entry.has_register_job()) {
        blocked_.job_changed(state::key_of(entry.register_job().job()), index);
    } else if (entry.has_deregister_job()) {
        const auto& stopped = entry.deregister_job();
        blocked_.job_changed({stopped.namespace_(), stopped.job_id()}, index);
    }
    if (entry.has_reap()) return;  // took nothing any more
    for (const state::AllocationPtr& row : changes.of<state::Allocations>()) {
        const bool replaced = entry.has_apply_plan() && row->body.create_index() < index;
        if (!row->terminal() && !replaced) continue;
        blocked_.node_changed(row->node_id, index, moment.now);
        if (!entry.has_apply_plan() && blocked_.count() > 0) {
            blocked_.job_changed(state::job_of(*row), index);
        }
    }
}

void Leader::take_in_plan(const Computed& computed, const state::StateView& applied,
                          Moment moment) {
    const Mint mint{moment.wall, prng_};
    // A plan that preempts also evaluates the victims' jobs.
    const state::StateView& future =
        computed.output->plan().preemptions().empty()
            ? future_.view_for(job_of(computed.output->evaluation()), applied)
            : future_.view(applied);
    Doings::Plan& done = doings_.plans.emplace_back();
    done.is_empty = changes_nothing(computed.output->plan());
    for (EntryPtr& entry : lanes_.plan_computed(computed.work, *computed.output, future, mint)) {
        done.request = request_of(*entry);
        outbox_.push_back(std::move(entry));
    }
    for (const Uuid& id : lanes_.take_refusing()) {
        doings_.refusing_nodes.push_back(id);
        const state::NodePtr node = future.node(id);
        const bool works = node && state::ready_for_placement(*node);
        if (works && refusals_.note(id, moment.now)) outbox_.push_back(leave_out(*node, mint));
    }
}

Duration Leader::heard_of(const Uuid& node, Instant now) {
    const Duration ttl = heartbeats_.heard_of(node, now);
    fences_.extend_lease(node, saturating_add(now, saturating_add(ttl, config_.heartbeat_grace)));
    return ttl;
}

Orders Leader::work(const state::StateView& applied, Moment moment) {
    if (is_held_) return {};
    lanes_.pass_time(moment.now);
    broker_.pass_time(moment.now);
    // The drainer goes first, so that its entries are applied to exactly the state that it saw.
    if (const auto due = drainer_.next_deadline(); due && *due <= moment.now) {
        for (EntryPtr& entry : drainer_.work(future_.view(applied), moment, prng_)) {
            outbox_.push_back(std::move(entry));
        }
    }
    // The rebalancer needs the same, so it waits for the next call if the drainer has an entry.
    const Mint mint{moment.wall, prng_};
    if (const auto due = rebalancer_.next_deadline();
        outbox_.empty() && due && *due <= moment.now) {
        if (EntryPtr entry = rebalancer_.work(future_.view(applied), moment.now, mint))
            outbox_.push_back(std::move(entry));
    }
    if (EntryPtr entry = surges_.work(applied, moment.now, mint))
        outbox_.push_back(std::move(entry));
    expire_heartbeats(applied, moment);
    close_evaluations(moment, applied);
    do_rounds(applied, moment);
    for (EntryPtr& entry : deployments_.work(applied, moment, prng_)) {
        outbox_.push_back(std::move(entry));
    }
    for (EntryPtr& entry : fences_.work(applied, moment.now, {moment.wall, prng_})) {
        outbox_.push_back(std::move(entry));
    }
    for (EntryPtr& entry : periodic_.work(applied, future_, moment, prng_)) {
        outbox_.push_back(std::move(entry));
    }
    if (EntryPtr entry = garbage_.work(applied, moment, prng_)) {
        outbox_.push_back(std::move(entry));
    }
    // One after the other: each is checked on what the one before it leads to.
    while (outbox_.empty() && !computed_.empty()) {
        take_in_plan(computed_.front(), applied, moment);
        computed_.pop_front();
    }
    Orders orders{std::exchange(outbox_, {}), std::nullopt};
    // What was just ordered belongs to the view of the next plan: it is taken up once proposed.
    // Looking ahead applies everything proposed a second time: only where something waits for it.
    if (orders.proposals.empty() && lanes_.may_take_up(broker_, applied, moment.now)) {
        const EvaluationPtr next = lanes_.upcoming(broker_);
        const state::StateView& view = future_.view_for(job_of(*next), applied);
        // If that evaluation has ended, one of any other job may be taken up.
        const bool is_open = worth_planning(view.evaluation(id_of(*next)));
        orders.plan =
            lanes_.take_up(broker_, is_open ? view : future_.view(applied), moment, prng_);
    }
    return orders;
}

void Leader::expire_heartbeats(const state::StateView& applied, Moment moment) {
    const Mint mint{moment.wall, prng_};
    for (const Uuid& id : heartbeats_.expired(moment.now)) {
        const state::NodePtr node = applied.node(id);
        if (!node || node->status() == "down") continue;
        const std::string status = status_after_missed_heartbeat(applied, *node, moment.wall);
        if (status == node->status()) {
            SOMETIMES("control.node_still_disconnected");
            // Still away, and still awaited: nothing to write down each time.
            (void)heartbeats_.heard_of(id, moment.now);
            continue;
        }
        auto entry = new_entry(mint);
        auto& change = *entry->mutable_change_node_status();
        change.set_node_id(node->id());
        change.set_status(status);
        change.set_updated_at_s(moment.wall.value() / 1'000'000'000);
        add_node_event(*change.mutable_event(), "Cluster", "Node heartbeat missed", moment.wall);
        if (status_change_matters(node->status(), status)) {
            // A plan that is still in the log may bring another job to the node.
            for (auto& evaluation : node_evaluations(future_.view(applied), *node, mint)) {
                *change.add_evaluations() = std::move(evaluation);
            }
        }
        seal(*entry);
        expiring_[request_of(*entry)] = id;
        SOMETIMES("control.heartbeat_missed");
        outbox_.push_back(std::move(entry));
    }
}

void Leader::close_evaluations(Moment moment, const state::StateView& applied) {
    const Endings endings{broker_.take_cancelable(), blocked_.take_duplicates(),
                          broker_.take_failed()};
    const Mint mint{moment.wall, prng_};
    for (EntryPtr& entry : control::close_evaluations(applied, config_, endings, mint)) {
        outbox_.push_back(std::move(entry));
    }
}

// Once a new cluster can write it down; whoever was quicker is right.
void Leader::begin_configuration(const state::StateView& applied, const Mint& mint) {
    if (configuration_begun_ || !config_.first_scheduler_configuration) return;
    if (state::effective_level(applied.feature_level()) < state::scheduler_level) return;
    configuration_begun_ = true;
    if (applied.scheduler_configuration()) return;
    auto entry = new_entry(mint);
    auto& change = *entry->mutable_change_scheduler_configuration();
    *change.mutable_configuration() = *config_.first_scheduler_configuration;
    change.set_enforce_index(true);
    seal(*entry);
    outbox_.push_back(std::move(entry));
}

void Leader::do_rounds(const state::StateView& applied, Moment moment) {
    begin_configuration(applied, {moment.wall, prng_});
    if (!postponed_.empty() && moment.now >= next_postponed_) {
        for (EntryPtr& entry : std::exchange(postponed_, {})) outbox_.push_back(std::move(entry));
    }
    if (moment.now >= next_unblock_failed_) {
        next_unblock_failed_ = moment.now + config_.unblock_failed_interval;
        blocked_.retry_failed();
        enqueue(blocked_.take_woken(applied), moment);
        blocked_.prune(moment.now - change_memory);
    }
}

std::optional<Instant> Leader::next_deadline() const {
    if (is_held_) return std::nullopt;
    std::optional<Instant> next = next_unblock_failed_;
    if (!postponed_.empty()) next = earlier(next, next_postponed_);
    next = earlier(next, broker_.next_deadline());
    next = earlier(next, lanes_.next_deadline());
    next = earlier(next, heartbeats_.next_deadline());
    next = earlier(next, fences_.next_deadline());
    next = earlier(next, drainer_.next_deadline());
    next = earlier(next, surges_.next_deadline());
    next = earlier(next, rebalancer_.next_deadline());
    next = earlier(next, periodic_.next_deadline());
    next = earlier(next, garbage_.next_deadline());
    return earlier(next, deployments_.next_deadline());
}

}  // namespace drover::control
