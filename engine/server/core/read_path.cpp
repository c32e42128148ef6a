// Reads. A stale one is answered from what is applied here. Every other first learns an index from
// the leader that is not older than the read itself, waits until that is applied here, and is then
// answered here: any server can do it. Blocking reads are parked after that.
#include "engine/server/core/read_path.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/members/autopilot_answers.hpp"
#include "engine/server/members/group_answers.hpp"
#include "engine/server/members/routing.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/state/query/query.hpp"
#include "engine/state/rules/start_waits.hpp"

namespace drover::server {

ReadPath::ReadPath(const Config& config, const state::StateView& view, Prng jitter)
    : events_{config.event_buffer_size}, jitter_{jitter} {
    events_.begin_at(view);
}

void ReadPath::applied(const StepContext& step, const raft::Entry& entry,
                       const schema::Entry& command, state::Changes changes) {
    if (!step.config.has_event_stream || command.has_restore_state()) return;
    events_.set_subscribed(step.now < subscribed_until_);
    events_.note(entry.index.value(), command, std::move(changes), entry.payload().size());
}

void ReadPath::serve(StepContext& step, OpenRequests& requests, RequestKey key) {
    const Pending& pending = requests.at(key);
    const schema::Query& query = pending.request->query();
    if (query.has_events() && !step.config.has_event_stream) {
        return requests.refuse(
            step, key,
            {Errc::invalid_argument,
             "event broker not enabled: this server has enable_event_broker = false"});
    }
    if (query.has_autopilot_configuration()) {
        schema::Response response = requests.new_response(step, key);
        *response.mutable_autopilot_configuration() =
            autopilot_settings(step.view(), step.config.control.autopilot);
        response.set_index(response.autopilot_configuration().modify_index());
        return requests.respond(step, key, std::move(response));
    }
    if (query.has_events()) subscribed_until_ = step.now + 2 * step.config.blocking_wait_max;
    if (is_about_group(query)) {
        schema::Response response = requests.new_response(step, key);
        fill_about_group(response, query, step.group(), *step.config.self);
        return requests.respond(step, key, std::move(response));
    }
    const std::uint64_t index =
        state::watch_index(step.view(), namespace_of(*pending.request), query);
    // A node that knows of more than there is must let go of it. What is applied here may be older
    // than what it knows only where it said that it does not mind.
    const bool holds_too_much = query.has_node_work() && index < query.min_index() &&
                                pending.request->consistency() != schema::STALE;
    if (query.min_index() == 0 || index > query.min_index() || holds_too_much ||
        state::has_changed_wait(step.view(), query.node_work())) {
        return answer_query(step, requests, key);
    }
    park(step, requests, key);
}

void ReadPath::park(StepContext& step, OpenRequests& requests, RequestKey key) {
    Pending& pending = requests.at(key);
    const schema::Query& query = pending.request->query();
    const auto keys = state::watch_keys(step.view(), namespace_of(*pending.request), query);
    // Woken, but not for what it waits for; that may have come to be, or have gone.
    if (requests.table().is(key, Phase::parked)) return requests.parked().park(key, keys);
    if (step.group().outside) return requests.refuse(step, key, removed_from_group());
    // Templates and other watchers must not keep nodes from their work.
    const std::uint64_t most = step.config.blocked_queries_max * (query.has_node_work() ? 2 : 1);
    if (requests.parked().size() >= most) {
        return requests.refuse(
            step, key,
            {Errc::overloaded, "too many blocking queries wait on this server; try again later"});
    }
    Duration wait{query.wait_ns()};
    if (wait <= Duration::zero()) wait = step.config.blocking_wait_max;
    wait = std::min(wait, step.config.blocking_wait_max);
    // Templates park thousands of these. Waits that end together wake each thread once, not for
    // each query, which is most of what an answer without news costs.
    constexpr Duration beat = std::chrono::seconds{4};
    if ((query.has_service() || query.has_variable()) && wait / 16 >= beat) {
        wait += beat - (step.now + wait).time_since_epoch() % beat;
    } else {
        wait += jitter_.between(Duration::zero(), wait / 16);
    }
    pending.deadline = step.now + wait;
    requests.wait(key, Phase::parked);
    requests.parked().park(key, keys);
}

void ReadPath::answer_query(StepContext& step, OpenRequests& requests, RequestKey key) {
    const Pending pending = requests.at(key);
    std::shared_ptr<const state::EventSlice> events;
    if (pending.request->query().has_events()) {
        SOMETIMES("server.events_read");
        auto slice = events_.slice(pending.request->query(), step.view().applied_index());
        if (!slice) return requests.refuse(step, key, std::move(slice.error()));
        events = std::make_shared<const state::EventSlice>(std::move(*slice));
    }
    requests.forget(key);
    AnswerQuery query{{},
                      step.view(),
                      pending.request,
                      step.group().last_contact(step.now),
                      step.group().leader().has_value(),
                      nullptr,
                      pending.caller,
                      std::move(events),
                      step.config.control.zones};
    if (pending.request->query().has_snapshot()) {
        SOMETIMES("server.snapshot_read");
        const raft::Index applied{step.view().applied_index()};
        const raft::Term term = step.raft.term_at(applied).value_or(step.raft.term());
        query.file = std::make_shared<const SaveSnapshot>(
            step.state.snapshot({applied, term, step.raft.conf()}, step.config.self->release()));
    }
    if (const auto* ticket = std::get_if<Ticket>(&pending.origin)) {
        query.ticket = *ticket;
        return step.emit(std::move(query));
    }
    // Another server asked on somebody's behalf: there is no host's ticket to answer.
    send_answer(step, pending.origin, *answer(query));
}

}  // namespace drover::server
