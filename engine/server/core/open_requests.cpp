// Requests from their arrival to their answer. A write passes through one of three gates: it is
// proposed here, passed on to the leader, or held until there is a leader. From the first two on
// its fate may not be known; it is then answered "unknown outcome", never "failed". See core.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/objects/work_budget.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/members/feature_level.hpp"
#include "engine/server/members/routing.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/rules/catalog.hpp"

namespace drover::server {
namespace {

constexpr std::uint64_t request_overhead_bytes = 256;
constexpr Duration retry_interval = std::chrono::milliseconds{100};

constexpr const char* unknown_fate =
    "the outcome of this write is not known: it may have happened or may yet happen; read before "
    "trying again";
constexpr const char* no_leader = "No cluster leader";
const std::string stays_a_member =
    "this server stays a member of its cluster, and counts when a majority is needed: ";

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

// A registration that preserves resources copies them from the applied job. It would undo a change
// of that job that is proposed and not yet applied.
bool copies_outdated_job(const schema::Request& request, const state::StateView& applied,
                         control::Leader& leader) {
    if (!request.register_job().preserve_resources()) return false;
    const schema::Job& job = request.register_job().job();
    const state::JobKey key{job.namespace_().empty() ? namespace_of(request) : job.namespace_(),
                            job.id()};
    const auto index_in = [&key](const state::StateView& view) -> std::uint64_t {
        const state::JobPtr stored = view.job(key);
        return stored ? stored->job_modify_index() : 0;
    };
    return index_in(applied) != index_in(leader.future(applied));
}

// The entry for a node's disk event repeats the applied status. It would undo a change of that
// status that is proposed and not yet applied.
bool copies_outdated_status(const schema::Entry& entry, const state::StateView& applied,
                            control::Leader& leader) {
    if (!entry.has_change_node_status()) return false;
    const schema::NodeStatusChange& change = entry.change_node_status();
    const auto is_status_in = [&change](const state::StateView& view) {
        const state::NodePtr node = view.node(state::to_uuid(change.node_id()));
        return node && node->status() == change.status() &&
               node->status_updated_at() == change.updated_at_s();
    };
    return is_status_in(applied) && !is_status_in(leader.future(applied));
}

// A purge evaluates every job on its node, also one that a plan brings which is not yet applied.
std::optional<state::StateView> view_for_purge(const schema::Request& request,
                                               const state::StateView& applied,
                                               control::Leader& leader) {
    if (!request.has_purge_node()) return std::nullopt;
    state::StateView future = leader.future(applied);
    if (!future.node(state::to_uuid(request.purge_node()))) return std::nullopt;
    return future;
}

bool nothing_was_proposed(const schema::Response& response) {
    if (!response.has_failure()) return false;
    const auto code = static_cast<Errc>(response.failure().code());
    return code == Errc::not_leader || code == Errc::no_leader;
}

}  // namespace

void Server::Core::accept(Step& step, Origin origin, RequestPtr request) {
    if (requests_.is_repeated(origin)) return;
    const std::uint64_t bytes = request->ByteSizeLong() + request_overhead_bytes;
    if (auto may = check_admission(*request, requests_.bytes() + bytes, config_); !may) {
        schema::Response response = new_response(*request);
        fill_failure(response, std::move(may.error()));
        return send_answer(step, origin, std::move(response));
    }
    if (find_write(*request) != nullptr && request->request_id().empty()) {
        auto named = std::make_shared<schema::Request>(*request);
        named->set_request_id(Uuid::mint(step.wall, id_prng_).raw());
        request = std::move(named);
    }
    const Duration timeout =
        request->timeout_ns() > 0 ? Duration{request->timeout_ns()} : config_.request_timeout;
    Pending pending{std::move(origin), std::move(request), bytes};
    pending.deadline = step.now + std::min<Duration>(timeout, std::chrono::hours{1});
    pending.hold_until = std::min(pending.deadline, step.now + config_.hold_timeout);
    route(step, requests_.add(std::move(pending)));
}

void Server::Core::route(Step& step, RequestKey key) {
    Route route = route_of(requests_.at(key), group(), leadership_.has_value());
    const bool acts = route.way != Route::Way::refuse && route.way != Route::Way::hold;
    if (acts && is_write(*requests_.at(key).request) && !admit_write(step, key)) return;
    switch (route.way) {
        case Route::Way::refuse:
            return refuse(step, key, std::move(*route.why));
        case Route::Way::stale_read:
            return finish_read(step, key);
        case Route::Way::read:
            return ask_read_index(step, key);
        case Route::Way::write:
            return execute(step, key);
        case Route::Way::hand_over:
            return hand_over(step, key);
        case Route::Way::name_leader:
            return tell_leader(step, key);
        case Route::Way::pass_on:
            return forward(step, key, route.to);
        case Route::Way::forward_to_member:
            return forward_from_outside(step, key, route.to);
        case Route::Way::hold:
            return hold(step, key, std::move(route.why));
    }
}

// A follower may have told a node of an entry that the leader has not applied yet.
bool Server::Core::is_ahead_of_view(const schema::Request& request) {
    if (!leadership_ || view().applied_index() >= raft_.commit_index().value()) return false;
    const auto dropped = unmatched_reports(view(), request);
    if (dropped == 0 || unmatched_reports(leadership_->leader.future(view()), request) >= dropped)
        return false;
    SOMETIMES("server.report_ahead_of_leader");
    return true;
}

// Returns why the write cannot be drafted yet, or null.
const char* Server::Core::reason_to_hold(Instant now, RequestKey key) {
    if (requests_.has_unapplied_predecessor(key)) {
        SOMETIMES("server.write_awaits_predecessor");
        return "an earlier request of this node is not committed yet; try again later";
    }
    if (!leadership_) return nullptr;
    const schema::Request& request = *requests_.at(key).request;
    if (now < leadership_->first_level_deadline && needs_first_level(view(), request))
        return "the new cluster has not agreed on its feature level yet; try again";
    // A write that is drafted from the present state would be applied to the restored one.
    if (view().applied_index() < leadership_->restore_index) {
        SOMETIMES("server.write_awaits_restore");
        return "a snapshot is being restored; try again";
    }
    if (copies_outdated_job(request, view(), leadership_->leader))
        return "the job is being changed; try again";
    return nullptr;
}

void Server::Core::execute(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    const RequestPtr request = pending.request;
    if (const char* const reason = reason_to_hold(step.now, key))
        return hold(step, key, Error{Errc::overloaded, reason});
    requests_.take_up(key);
    if (request->has_remove_peer()) return remove_peer(step, key);
    if (request->has_autopilot_health()) return tell_health(step, key);
    if (request->has_finalize_upgrade()) {
        if (!registration_.is_known(group(), *config_.self)) {
            return refuse(step, key,
                          {Errc::conflict,
                           "the leader has just started and is about to say what it supports; try "
                           "again"});
        }
        if (auto may = check_finalization(group()); !may) {
            SOMETIMES("server.finalization_refused");
            return refuse(step, key, std::move(may.error()));
        }
    }
    const auto ahead =
        leadership_ ? view_for_purge(*request, view(), leadership_->leader) : std::nullopt;
    auto drafted = draft({ahead ? *ahead : view(),
                          *request,
                          {step.wall, id_prng_},
                          config_.control.zones.get(),
                          config_.job_max_count,
                          pending.caller,
                          config_.acl.token_lifetime,
                          config_.job_bounds});
    // As in admit_write(), only a server that has caught up denies a permission.
    if (!drafted && drafted.error().code == Errc::permission_denied && !pending.has_caught_up)
        return confirm_leadership(step, key);
    if (!drafted) return refuse(step, key, std::move(drafted.error()));
    pending.warnings = std::move(drafted->warnings);
    if (drafted->entry && leadership_ &&
        copies_outdated_status(*drafted->entry, view(), leadership_->leader))
        drafted->entry = nullptr;  // a later heartbeat adds the event
    if (!drafted->entry) {
        SOMETIMES("server.write_changes_nothing");
        if (!pending.has_caught_up) return confirm_leadership(step, key);
        if (request->has_change_variable()) return renew_lock(step, key);
        schema::Response response = new_response(*request);
        fill_unchanged(response, *request, view());
        heard_of_node(step, *request, response);
        return respond(step, key, std::move(response));
    }
    if (request->check_only()) return answer_check(step, key, *drafted->entry);
    if (!pending.has_caught_up && is_ahead_of_view(*request)) return confirm_leadership(step, key);
    // A heartbeat counts from its arrival, because its request may time out before the commit.
    const auto node = Uuid::from_raw(request->update_node_status().node_id());
    if (node && leadership_) leadership_->leader.postpone_expiry(*node, step.now);
    const auto receipt = propose(step, drafted->entry, key);
    if (receipt) {
        requests_.move(key, Phase::proposed);
        if (std::holds_alternative<PeerTicket>(pending.origin))
            raft_.expedite_commit(receipt->index);
    } else if (receipt.error().code == Errc::unsupported && view().feature_level() == 0) {
        hold(step, key, receipt.error());  // a new cluster is about to agree on its level
    } else if (receipt.error().code == Errc::unsupported ||
               receipt.error().code == Errc::invalid_argument) {
        refuse(step, key, receipt.error());
    } else if (receipt.error().code == Errc::overloaded) {
        refuse(step, key,
               {Errc::overloaded, "too much is waiting to be committed; try again later"});
    } else {
        hold(step, key);
    }
}

void Server::Core::forward(Step& step, RequestKey key, raft::RaftId leader) {
    Pending& pending = requests_.at(key);
    auto passed_on = std::make_shared<schema::Request>(*pending.request);
    passed_on->set_forwarded(true);
    passed_on->set_timeout_ns(
        std::max<Duration>(pending.deadline - step.now, retry_interval).count());
    requests_.move(key, Phase::forwarded);
    pending.forwarded_to = leader;
    pending.forwarded_in = raft_.term();
    pending.fate_hidden = false;
    requests_.note_forwarded(key, pending.request->request_id());
    requests_.wake_at(key, pending.deadline);
    step.emit(
        SendMessage{leader, ForwardedRequest{Ticket{key}, std::move(passed_on), raft_.term()}});
}

// Whoever gets it passes it on to its leader, whose term we do not know; no log of ours shows what
// becomes of it. That member is tried once.
void Server::Core::forward_from_outside(Step& step, RequestKey key, raft::RaftId member) {
    Pending& pending = requests_.at(key);
    pending.origin = OwnWork{};
    requests_.move(key, Phase::forwarded);
    pending.forwarded_to = member;
    pending.fate_hidden = true;
    pending.deadline = std::min(pending.deadline, step.now + config_.hold_timeout);
    requests_.wake_at(key, pending.deadline);
    step.emit(SendMessage{member, ForwardedRequest{Ticket{key}, pending.request}});
}

// Nothing was proposed (or provably never will be committed): it may be tried again. Where the time
// runs out, the answer is `why`, or that there is no leader.
void Server::Core::hold(Step& step, RequestKey key, std::optional<Error> why) {
    Pending& pending = requests_.at(key);
    requests_.move(key, Phase::held);
    pending.held_for = std::move(why);
    const auto leader = group().leader();
    const auto not_done_by = std::exchange(pending.forwarded_to, std::nullopt);
    requests_.give_back(key);
    if (step.now >= pending.hold_until) {
        SOMETIMES("server.held_write_expires");
        // Found out late that it did not happen; there may be a leader by now.
        pending.hold_until = std::min(pending.deadline, step.now + config_.hold_timeout);
    }
    // Where another leader is known than the one that has not done it, nothing is to be waited for.
    const bool elsewhere = leader && *leader != raft_.id() && leader != not_done_by;
    const Duration pause = elsewhere ? Duration::zero() : retry_interval;
    requests_.wake_at(key, std::min(step.now + pause, pending.hold_until));
}

// The write was lost with its leader. If it has ended that leader, it would end each next one too.
void Server::Core::resend(Step& step, RequestKey key) {
    if (schema::memory_of(*requests_.at(key).request) <= schema::resent_request_bytes_max)
        return hold(step, key);
    refuse(step, key,
           {Errc::overloaded,
            "the leader changed, and this write did not happen; the servers do not repeat a "
            "request of more than 1 MiB by themselves, so check the old leader's log, and send it "
            "again"});
}

void Server::Core::retry_held(Step& step) {
    for (const RequestKey key : requests_.in_phase(Phase::held)) route(step, key);
}

void Server::Core::leader_changed(Step& step) {
    const auto leader = group().leader();
    for (const RequestKey key : requests_.in_phase(Phase::forwarded)) {
        Pending& pending = requests_.at(key);
        if (pending.forwarded_to == leader) continue;
        // Its answer will hardly come; our own log may still show whether it happened.
        pending.deadline = std::min(pending.deadline, step.now + config_.hold_timeout);
        requests_.wake_at(key, pending.deadline);
    }
    if (!leader) return;
    registration_.hurry(step.now);
    // Reads that waited for the former leader are never answered.
    for (const RequestKey key : requests_.in_phase(Phase::reading)) ask_read_index(step, key);
    retry_held(step);
}

// The request or its response may be lost. If the write has happened, our log shows it soon.
void Server::Core::hurry_forwarded(Step& step, raft::RaftId peer) {
    constexpr Duration log_timeout = std::chrono::seconds{1};
    for (const RequestKey key : requests_.in_phase(Phase::forwarded)) {
        Pending& pending = requests_.at(key);
        if (pending.forwarded_to != peer) continue;
        pending.deadline = std::min(pending.deadline, step.now + log_timeout);
        requests_.wake_at(key, pending.deadline);
    }
}

void Server::Core::expire(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    const bool over = step.now >= pending.deadline;
    switch (requests_.phase_of(key)) {
        case Phase::held:
            if (step.now < pending.hold_until) return route(step, key);
            return refuse(step, key, pending.held_for.value_or(Error{Errc::no_leader, no_leader}));
        case Phase::forwarded:
        case Phase::proposed:
            if (!over) return requests_.wake_at(key, pending.deadline);
            return refuse(step, key, {Errc::unknown_outcome, unknown_fate});
        case Phase::reading:
            if (!over) return ask_read_index(step, key);
            if (!group().leader()) {
                SOMETIMES("server.request_expires_without_leader");
                return refuse(step, key, {Errc::no_leader, no_leader});
            }
            return refuse(
                step, key,
                {Errc::timed_out, "the read did not finish in time; it is safe to repeat"});
        case Phase::confirmed:
        case Phase::planning:
            if (!over) return requests_.wake_at(key, pending.deadline);
            return refuse(
                step, key,
                {Errc::timed_out, "the request did not finish in time; it is safe to repeat"});
        case Phase::handing_over:
            if (!over) return requests_.wake_at(key, pending.deadline);
            return refuse(
                step, key,
                {Errc::timed_out, "leadership was given up, and no new leader is known yet"});
        case Phase::parked:
            if (admit_read(step, key)) answer_query(step, key);
            return;
    }
}

namespace {

// A follower may apply a job before the leader's response arrives, and the entry has no warnings.
std::string job_warnings(const state::StateView& view, const schema::Request& request,
                         const schema::Entry& entry, const Config& config) {
    if (!request.has_register_job() && !request.has_revert_job()) return {};
    const schema::Job& job =
        request.has_register_job() ? request.register_job().job() : entry.register_job().job();
    auto admitted = admit_job(view, request, job, config.job_max_count, config.job_bounds);
    if (!admitted) return {};
    admit_source(view, request.register_job().submission(), config.job_bounds, admitted->warnings);
    return admitted->warnings;
}

}  // namespace

void Server::Core::answer_written(Step& step, RequestKey key, const schema::Entry& entry,
                                  const state::ApplyResult& result) {
    const Pending& pending = requests_.at(key);
    schema::Response response = new_response(*pending.request);
    response.set_index(view().applied_index());
    if (result.outcome == state::Applied::done) {
        fill_written(response, *pending.request, entry, view());
        if (response.has_job_written()) {
            response.mutable_job_written()->set_warnings(
                pending.forwarded_to ? job_warnings(view(), *pending.request, entry, config_)
                                     : pending.warnings);
        }
        heard_of_node(step, *pending.request, response);
    } else if (entry.has_change_variable() && result.error.code == Errc::conflict) {
        SOMETIMES("server.variable_conflict");
        fill_variable_conflict_response({*pending.request, entry, view(), response},
                                        *pending.caller);
    } else {
        fill_refused(response, *pending.request, result.error);
    }
    respond(step, key, std::move(response));
}

// A node's word about itself counts as a heartbeat, and is answered with what it needs to go on.
void Server::Core::heard_of_node(Step& step, const schema::Request& request,
                                 schema::Response& response) {
    std::string raw;
    if (request.has_register_node()) raw = request.register_node().node().id();
    if (request.has_update_node_status()) raw = request.update_node_status().node_id();
    const auto id = Uuid::from_raw(raw);
    if (!id) return;
    auto& written = *response.mutable_node_written();
    const state::NodePtr node = view().node(*id);
    written.set_heartbeat_ttl_ns(config_.control.heartbeat_ttl_min.count());
    if (node) {
        written.set_status(node->status());
        written.set_catalog_epoch(state::catalog_epoch(view().tables(), *node));
    }
    if (leadership_ && node && node->status() != "down") {
        written.set_heartbeat_ttl_ns(leadership_->leader.heard_of(*id, step.now).count());
    }
    for (const auto& [raft_id, server] : known_.all()) {
        if (server->departure() == schema::STAYS) *written.add_servers() = *server;
    }
}

void Server::Core::on_forwarded_response(Step& step, raft::RaftId from,
                                         const ForwardedResponse& answer) {
    const RequestKey key = answer.ticket.value();
    if (!requests_.is(key, Phase::forwarded)) return;
    const Pending& pending = requests_.at(key);
    if (pending.forwarded_to != from) return;
    if (pending.request->request_id() != answer.response->request_id()) return;
    // An answer to an earlier try, in a term of which nothing more can come, says nothing about
    // this.
    if (answer.term && answer.term != pending.forwarded_in) return;
    if (nothing_was_proposed(*answer.response)) {
        SOMETIMES("server.forwarded_write_retried");
        return hold(step, key);
    }
    respond(step, key, *answer.response);
}

schema::Response Server::Core::new_response(const schema::Request& request) const {
    schema::Response response;
    response.set_request_id(request.request_id());
    response.set_known_leader(group().leader().has_value());
    response.set_last_contact_ns(group().last_contact(last_now_).count());
    return response;
}

void Server::Core::refuse(Step& step, RequestKey key, Error why) {
    const Pending* pending = requests_.find(key);
    if (pending == nullptr) return;
    schema::Response response = new_response(*pending->request);
    response.set_index(view().applied_index());
    fill_failure(response, std::move(why));
    respond(step, key, std::move(response));
}

void Server::Core::respond(Step& step, RequestKey key, schema::Response response) {
    const Pending& pending = requests_.at(key);
    const Origin origin = pending.origin;
    if (config_.acl.enabled && pending.caller) response.set_caller(pending.caller->name);
    forget(key);
    send_answer(step, origin, std::move(response));
}

void Server::Core::send_answer(Step& step, const Origin& origin, schema::Response response) {
    auto answer = std::make_shared<const schema::Response>(std::move(response));
    std::visit(Match{[&](const Ticket& ticket) {
                         if (answer->has_failure() && belonging_.stay(ticket)) {
                             step.report(Severity::warning,
                                         stays_a_member + answer->failure().message());
                         }
                         step.emit(Respond{ticket, answer});
                     },
                     [&](const PeerTicket& peer) {
                         step.emit(SendMessage{peer.peer,
                                               ForwardedResponse{peer.ticket, answer, peer.term}});
                     },
                     [&](const OwnWork&) { registration_.end(step.now); }},
               origin);
}

}  // namespace drover::server
