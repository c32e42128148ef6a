// Reads. A stale one is answered from what is applied here. Every other first learns an index from
// the leader that is not older than the read itself, waits until that is applied here, and is then
// answered here: any server can do it. Blocking reads are parked after that. See core.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/members/routing.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/job_dry_run.hpp"
#include "engine/state/query/query.hpp"
#include "engine/state/rules/start_waits.hpp"

namespace drover::server {
namespace {

constexpr Duration read_retry_interval = std::chrono::milliseconds{500};

}  // namespace

// A read waits for the answer to the first question that was asked after it came, or to any later
// one: whoever asks again takes nothing back, so that a far leader's answer counts when it comes.
void Server::Core::ask_read_index(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    if (!group().leader()) {
        SOMETIMES("server.read_without_leader");
        if (requests_.is(key, Phase::reading)) {
            pending.hold_until = std::min(pending.deadline, step.now + config_.hold_timeout);
        }
        requests_.move(key, Phase::held);
        return requests_.wake_at(key, pending.hold_until);
    }
    const bool first = read_indexes_.open_request();
    const Instant again = step.now + read_retry_interval;
    requests_.move(key, Phase::reading);
    requests_.wake_at(key, std::min(pending.deadline, again));
    if (pending.context == 0) {
        pending.context = read_indexes_.join(key);
        return;
    }
    if (!first) return;
    // This question serves everybody who waits: nobody else need ask again so soon.
    for (const RequestKey reader : read_indexes_.asking()) {
        if (!requests_.is(reader, Phase::reading)) continue;
        requests_.wake_at(reader, std::min(requests_.at(reader).deadline, again));
    }
}

// A request that is answered, or that nobody waits for any more, is remembered nowhere: a leader
// that never confirms a read, or an index that is never reached, would else hold it for ever.
void Server::Core::forget(RequestKey key) {
    const Pending* pending = requests_.find(key);
    if (pending == nullptr) return;
    read_indexes_.leave(key, pending->context);
    if (requests_.is(key, Phase::confirmed)) {
        read_indexes_.forget_confirmed(key, pending->read_index);
    }
    parked_.forget(key);
    requests_.erase(key);
}

void Server::Core::on_read_states(Step&, const std::vector<raft::ReadState>& states) {
    for (const raft::ReadState& answer : states) {
        for (const RequestKey key : read_indexes_.confirm(answer)) {
            Pending& pending = requests_.at(key);
            requests_.move(key, Phase::confirmed);
            pending.context = 0;
            pending.read_index = answer.index.value();
            requests_.wake_at(key, pending.deadline);
        }
    }
}

// Those whose index is applied now, and those that a change has woken.
void Server::Core::finish_reads(Step& step) {
    while (const auto key = read_indexes_.take_ready(view().applied_index())) {
        if (requests_.is(*key, Phase::confirmed)) finish_read(step, *key);
    }
    for (const RequestKey key : parked_.take_woken()) {
        if (requests_.is(key, Phase::parked)) finish_read(step, key);
    }
}

void Server::Core::finish_read(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    if (is_write(*pending.request)) {  // see admit_write() and confirm_leadership()
        pending.has_caught_up = true;
        requests_.move(key, Phase::held);
        return route(step, key);
    }
    if (!admit_read(step, key)) return;
    if (auto within = jobspec::check_bounds(*pending.request); !within) {
        return refuse(step, key, std::move(within.error()));
    }
    if (pending.request->has_plan_job()) {
        SOMETIMES("server.job_planned_dry");
        return plan_job(step, key);
    }
    const schema::Query& query = pending.request->query();
    if (answer_own(step, key)) return;
    if (query.has_events()) subscribed_until_ = step.now + 2 * config_.blocking_wait_max;
    if (is_about_group(query)) {
        schema::Response response = new_response(*pending.request);
        response.set_index(view().applied_index());
        fill_about_group(response, query, group(), *config_.self);
        return respond(step, key, std::move(response));
    }
    const std::uint64_t index = state::watch_index(view(), namespace_of(*pending.request), query);
    // A node that knows of more than there is must let go of it. What is applied here may be older
    // than what it knows only where it said that it does not mind.
    const bool holds_too_much = query.has_node_work() && index < query.min_index() &&
                                pending.request->consistency() != schema::STALE;
    if (query.min_index() == 0 || index > query.min_index() || holds_too_much ||
        state::has_changed_wait(view(), query.node_work())) {
        return answer_query(step, key);
    }
    park(step, key);
}

void Server::Core::park(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    const schema::Query& query = pending.request->query();
    const auto keys = state::watch_keys(view(), namespace_of(*pending.request), query);
    // Woken, but not for what it waits for; that may have come to be, or have gone.
    if (requests_.is(key, Phase::parked)) return parked_.park(key, keys);
    if (group().outside) return refuse(step, key, removed_from_group());
    // Templates and other watchers must not keep nodes from their work.
    const std::uint64_t most = config_.blocked_queries_max * (query.has_node_work() ? 2 : 1);
    if (parked_.size() >= most) {
        return refuse(
            step, key,
            {Errc::overloaded, "too many blocking queries wait on this server; try again later"});
    }
    Duration wait{query.wait_ns()};
    if (wait <= Duration::zero()) wait = config_.blocking_wait_max;
    wait = std::min(wait, config_.blocking_wait_max);
    // Templates park thousands of these. Waits that end together wake each thread once, not for
    // each query, which is most of what an answer without news costs.
    constexpr Duration beat = std::chrono::seconds{4};
    if ((query.has_service() || query.has_variable()) && wait / 16 >= beat) {
        wait += beat - (step.now + wait).time_since_epoch() % beat;
    } else {
        wait += prng_.between(Duration::zero(), wait / 16);
    }
    requests_.move(key, Phase::parked);
    pending.deadline = step.now + wait;
    requests_.wake_at(key, pending.deadline);
    parked_.park(key, keys);
}

void Server::Core::answer_query(Step& step, RequestKey key) {
    const Pending pending = requests_.at(key);
    std::shared_ptr<const state::EventSlice> events;
    if (pending.request->query().has_events()) {
        SOMETIMES("server.events_read");
        auto slice = events_.slice(pending.request->query(), view().applied_index());
        if (!slice) return refuse(step, key, std::move(slice.error()));
        events = std::make_shared<const state::EventSlice>(std::move(*slice));
    }
    forget(key);
    AnswerQuery query{{},
                      view(),
                      pending.request,
                      group().last_contact(last_now_),
                      group().leader().has_value(),
                      nullptr,
                      pending.caller,
                      std::move(events),
                      config_.control.zones};
    if (pending.request->query().has_snapshot()) {
        SOMETIMES("server.snapshot_read");
        const raft::Index applied{view().applied_index()};
        const raft::Term term = raft_.term_at(applied).value_or(raft_.term());
        query.file = std::make_shared<const SaveSnapshot>(
            state_.snapshot({applied, term, raft_.conf()}, config_.self->release()));
    }
    if (const auto* ticket = std::get_if<Ticket>(&pending.origin)) {
        query.ticket = *ticket;
        return step.emit(std::move(query));
    }
    // Another server asked on somebody's behalf: there is no host's ticket to answer.
    send_answer(step, pending.origin, *answer(query));
}

void Server::Core::plan_job(Step& step, RequestKey key) {
    const Pending& pending = requests_.at(key);
    auto trial =
        dry_run_job(view(), state_.config(), config_, key, *pending.request, {step.wall, id_prng_});
    if (!trial) return refuse(step, key, std::move(trial.error()));
    const WorkId work{++last_work_};
    plans_.begin(work, std::move(trial->purpose));
    requests_.move(key, Phase::planning);
    requests_.wake_at(key, pending.deadline);
    ComputePlan plan{work,      std::move(trial->after), std::move(trial->evaluation),
                     step.wall, id_prng_.next(),         node_order_};
    if (const auto* ticket = std::get_if<Ticket>(&pending.origin)) plan.asker = *ticket;
    step.emit(std::move(plan));
}

void Server::Core::job_planned(Step& step, const PlanForRequest& planned_for,
                               const schema::SchedulerOutput& output) {
    if (!requests_.is(planned_for.request, Phase::planning)) return;
    if (output.evaluation().status() == "failed") {
        return refuse(step, planned_for.request,
                      {Errc::invalid_argument, output.evaluation().status_description()});
    }
    schema::Response response = new_response(*requests_.at(planned_for.request).request);
    response.set_index(view().applied_index());
    fill_planned(response, planned_for, output);
    const acl::Permissions& may = *requests_.at(planned_for.request).caller->permissions;
    if (response.job_planned().has_annotations()) {
        auto& evicted =
            *response.mutable_job_planned()->mutable_annotations()->mutable_preempted_allocs();
        const auto is_hidden = [&may](const schema::Allocation& one) {
            return !may.allows(one.namespace_(), acl::NamespaceCapability::read_job);
        };
        evicted.erase(std::remove_if(evicted.begin(), evicted.end(), is_hidden), evicted.end());
    }
    respond(step, planned_for.request, std::move(response));
}

}  // namespace drover::server
