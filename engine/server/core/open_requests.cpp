#include "engine/server/core/open_requests.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/members/routing.hpp"
#include "engine/server/writes/writes.hpp"

namespace drover::server {
namespace {

constexpr std::uint64_t request_overhead_bytes = 256;
constexpr Duration read_retry_interval = std::chrono::milliseconds{500};

constexpr const char* unknown_fate =
    "the outcome of this write is not known: it may have happened or may yet happen; read before "
    "trying again";
constexpr const char* no_leader = "No cluster leader";

// The phases in which a request waits for this server to apply entries.
constexpr std::array awaits_entries{Phase::held, Phase::reading, Phase::confirmed, Phase::parked};

// Where a life of a server begins to count what it asks of others. What they answer to an earlier
// life may still be on its way, and must not look like an answer to this one.
std::uint64_t first_number(Prng& prng) { return prng.next() >> 1; }

schema::Response response_to(const StepContext& step, const schema::Request& request) {
    schema::Response response;
    response.set_request_id(request.request_id());
    response.set_known_leader(step.group().leader().has_value());
    response.set_last_contact_ns(step.group().last_contact(step.now).count());
    return response;
}

void fill_failure(schema::Response& response, Error why) {
    response.mutable_failure()->set_code(static_cast<std::uint32_t>(why.code));
    response.mutable_failure()->set_message(repaired_utf8(why.message));
}

// `bytes`: of all requests that wait here, with this one.
Result<void> check_admission(const schema::Request& request, std::uint64_t bytes,
                             const Config& config) {
    if (bytes > config.pending_request_bytes_max) {
        return fail(Errc::overloaded,
                    "too many requests are waiting on this server; try again later");
    }
    if (auto valid = schema::check_request_text(request); !valid) return valid;
    const std::string& region = request.region();
    if (!region.empty() && region != config.self->region()) {
        return fail(Errc::unsupported, "No path to region \"" + region +
                                           "\": this server is in \"" + config.self->region() +
                                           "\"; name that region, or ask an agent of the other");
    }
    if (request.has_host_call())
        return fail(Errc::unsupported, "this server's host does not know the call");
    return {};
}

// A write's fate may not be known once it was forwarded or proposed.
Error timeout_of(const Pending& pending, Phase phase, const Group& group) {
    switch (phase) {
        case Phase::held:
            return pending.held_for.value_or(Error{Errc::no_leader, no_leader});
        case Phase::forwarded:
        case Phase::proposed:
            return {Errc::unknown_outcome, unknown_fate};
        case Phase::reading:
            if (group.leader())
                return {Errc::timed_out, "the read did not finish in time; it is safe to repeat"};
            SOMETIMES("server.request_expires_without_leader");
            return {Errc::no_leader, no_leader};
        case Phase::handing_over:
            return {Errc::timed_out, "leadership was given up, and no new leader is known yet"};
        case Phase::confirmed:
        case Phase::planning:
        case Phase::parked:
            break;
    }
    return {Errc::timed_out, "the request did not finish in time; it is safe to repeat"};
}

}  // namespace

OpenRequests::OpenRequests(Prng& prng)
    : table_{first_number(prng)}, read_indexes_{first_number(prng)} {}

std::optional<RequestKey> OpenRequests::accept(StepContext& step, Origin origin,
                                               RequestPtr request) {
    if (table_.is_repeated(origin)) return std::nullopt;
    const std::uint64_t bytes = request->ByteSizeLong() + request_overhead_bytes;
    if (auto may = check_admission(*request, table_.bytes() + bytes, step.config); !may) {
        schema::Response response = response_to(step, *request);
        fill_failure(response, std::move(may.error()));
        send_answer(step, origin, std::move(response));
        return std::nullopt;
    }
    const Write* const write = find_write(*request);
    if (write != nullptr && request->request_id().empty()) {
        auto named = std::make_shared<schema::Request>(*request);
        named->set_request_id(step.mint().uuid().raw());
        request = std::move(named);
    }
    const Duration timeout =
        request->timeout_ns() > 0 ? Duration{request->timeout_ns()} : step.config.request_timeout;
    Pending pending{origin, std::move(request), bytes};
    pending.deadline = step.now + std::min<Duration>(timeout, std::chrono::hours{1});
    pending.hold_until = std::min(pending.deadline, step.now + step.config.hold_timeout);
    const auto* const sender = write ? ordered_sender(write->view, *pending.request) : nullptr;
    if (sender != nullptr) pending.series.emplace(write->body, *sender);
    return table_.add(std::move(pending));
}

void OpenRequests::wait(RequestKey key, Phase phase) {
    table_.move(key, phase);
    table_.wake_at(key, at(key).deadline);
}

// Nothing was proposed (or provably never will be committed): it may be tried again. Where the time
// runs out, the answer is `why`, or that there is no leader.
void OpenRequests::hold(StepContext& step, RequestKey key, std::optional<Error> why) {
    Pending& pending = at(key);
    table_.move(key, Phase::held);
    pending.held_for = std::move(why);
    const auto leader = step.group().leader();
    const auto not_done_by = std::exchange(pending.forwarded_to, std::nullopt);
    table_.give_back(key);
    if (step.now >= pending.hold_until) {
        SOMETIMES("server.held_write_expires");
        // Found out late that it did not happen; there may be a leader by now.
        pending.hold_until = std::min(pending.deadline, step.now + step.config.hold_timeout);
    }
    // Where another leader is known than the one that has not done it, nothing is to be waited for.
    const bool elsewhere = leader && *leader != step.raft.id() && leader != not_done_by;
    // If this server holds the request itself, a retry without a pause would be a busy loop.
    const Duration pause =
        elsewhere && !pending.held_for ? Duration::zero() : request_retry_interval;
    table_.wake_at(key, std::min(step.now + pause, pending.hold_until));
}

bool OpenRequests::expire(StepContext& step, RequestKey key) {
    const Pending& pending = at(key);
    const Phase phase = table_.phase_of(key);
    if (phase == Phase::held && step.now < pending.hold_until) return true;
    if (phase == Phase::held || step.now >= pending.deadline) {
        refuse(step, key, timeout_of(pending, phase, step.group()));
    } else if (phase == Phase::reading) {
        ask_read_index(step, key);
    } else {
        table_.wake_at(key, pending.deadline);
    }
    return false;
}

// A read waits for the answer to the first question that was asked after it came, or to any later
// one: whoever asks again takes nothing back, so that a far leader's answer counts when it comes.
void OpenRequests::ask_read_index(StepContext& step, RequestKey key) {
    Pending& pending = at(key);
    if (!step.group().leader()) {
        SOMETIMES("server.read_without_leader");
        if (table_.is(key, Phase::reading)) {
            pending.hold_until = std::min(pending.deadline, step.now + step.config.hold_timeout);
        }
        table_.move(key, Phase::held);
        return table_.wake_at(key, pending.hold_until);
    }
    const bool first = read_indexes_.open_request();
    const Instant again = step.now + read_retry_interval;
    table_.move(key, Phase::reading);
    table_.wake_at(key, std::min(pending.deadline, again));
    if (pending.context == 0) {
        pending.context = read_indexes_.join(key);
        return;
    }
    if (!first) return;
    // This question serves everybody who waits: nobody else need ask again so soon.
    for (const RequestKey reader : read_indexes_.asking()) {
        if (!table_.is(reader, Phase::reading)) continue;
        table_.wake_at(reader, std::min(at(reader).deadline, again));
    }
}

void OpenRequests::cancel_read_index(RequestKey key) {
    read_indexes_.leave(key, std::exchange(at(key).context, 0));
}

// All reads of one step share one question. Where it cannot even be asked, their timers ask again.
void OpenRequests::send_read_index_request(StepContext& step) {
    if (const auto question = read_indexes_.take_request()) {
        (void)step.raft.read_index(step.now, *question);
    }
}

void OpenRequests::on_read_states(const std::vector<raft::ReadState>& states) {
    for (const raft::ReadState& answer : states) {
        for (const RequestKey key : read_indexes_.confirm(answer)) {
            Pending& pending = at(key);
            wait(key, Phase::confirmed);
            pending.context = 0;
            pending.read_index = answer.index.value();
        }
    }
}

std::optional<RequestKey> OpenRequests::take_caught_up(const StepContext& step) {
    while (const auto key = read_indexes_.take_ready(step.view().applied_index())) {
        if (table_.is(*key, Phase::confirmed)) return key;
    }
    return std::nullopt;
}

// Whoever waits for a change knows a state that is gone: it is answered with what there is now.
void OpenRequests::state_replaced() {
    for (const Phase phase : awaits_entries) {
        for (const RequestKey key : table_.in_phase(phase)) {
            Pending& pending = at(key);
            if (pending.request->query().min_index() == 0) continue;
            auto at_once = std::make_shared<schema::Request>(*pending.request);
            at_once->mutable_query()->set_min_index(0);
            pending.request = std::move(at_once);
        }
    }
    parked_.wake(table_.in_phase(Phase::parked));
}

schema::Response OpenRequests::new_response(const StepContext& step, RequestKey key) {
    schema::Response response = response_to(step, *at(key).request);
    response.set_index(step.view().applied_index());
    return response;
}

void OpenRequests::respond(StepContext& step, RequestKey key, schema::Response response) {
    const Pending& pending = at(key);
    const Origin origin = pending.origin;
    if (step.config.acl.enabled && pending.caller) response.set_caller(pending.caller->name);
    forget(key);
    send_answer(step, origin, std::move(response));
}

void OpenRequests::refuse(StepContext& step, RequestKey key, Error why) {
    if (table_.find(key) == nullptr) return;
    schema::Response response = new_response(step, key);
    fill_failure(response, std::move(why));
    respond(step, key, std::move(response));
}

// A removed server receives no more entries. Forwarded writes stay pending, because the leader may
// still answer.
void OpenRequests::refuse_waiting(StepContext& step) {
    for (const Phase phase : awaits_entries) {
        for (const RequestKey key : table_.in_phase(phase)) refuse(step, key, removed_from_group());
    }
}

// A request that is answered, or that nobody waits for any more, is remembered nowhere: a leader
// that never confirms a read, or an index that is never reached, would else hold it for ever.
void OpenRequests::forget(RequestKey key) {
    const Pending* pending = table_.find(key);
    if (pending == nullptr) return;
    read_indexes_.leave(key, pending->context);
    if (table_.is(key, Phase::confirmed)) {
        read_indexes_.forget_confirmed(key, pending->read_index);
    }
    parked_.forget(key);
    table_.erase(key);
}

BrokenInvariant OpenRequests::broken_invariant() const {
    if (auto broken = table_.broken_invariant()) return broken;
    if (auto broken = read_indexes_.broken_invariant(table_)) return broken;
    if (parked_.size() != table_.in_phase(Phase::parked).size())
        return "the watches differ from the blocking queries";
    return std::nullopt;
}

void send_answer(StepContext& step, const Origin& origin, schema::Response response) {
    auto answer = std::make_shared<const schema::Response>(std::move(response));
    std::visit(Match{[&](const Ticket& ticket) {
                         step.members.answered(step, ticket, *answer);
                         step.emit(Respond{ticket, answer});
                     },
                     [&](const PeerTicket& peer) {
                         step.emit(SendMessage{peer.peer,
                                               ForwardedResponse{peer.ticket, answer, peer.term}});
                     },
                     [&](const OwnWork&) { step.members.end_registration(step.now); }},
               origin);
}

}  // namespace drover::server
