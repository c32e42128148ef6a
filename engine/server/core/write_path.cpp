#include "engine/server/core/write_path.hpp"

#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/work_budget.hpp"
#include "engine/server/members/autopilot_answers.hpp"
#include "engine/server/members/feature_level.hpp"
#include "engine/server/writes/write_check.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/rules/catalog.hpp"

namespace drover::server {
namespace {

// A node's request about itself counts as a heartbeat, and the response tells it how to go on.
void heard_of_node(StepContext& step, control::Leader* leader, const schema::Request& request,
                   schema::Response& response) {
    std::string raw;
    if (request.has_register_node()) raw = request.register_node().node().id();
    if (request.has_update_node_status()) raw = request.update_node_status().node_id();
    const auto id = Uuid::from_raw(raw);
    if (!id) return;
    auto& written = *response.mutable_node_written();
    const state::NodePtr node = step.view().node(*id);
    written.set_heartbeat_ttl_ns(step.config.control.heartbeat_ttl_min.count());
    if (node) {
        written.set_status(node->status());
        written.set_catalog_epoch(state::catalog_epoch(step.view().tables(), *node));
    }
    if (leader != nullptr && node && status_of(*node) != schema::NodeStatus::down) {
        written.set_heartbeat_ttl_ns(leader->heard_of(*id, step.now).count());
    }
    const Group group = step.group();
    for (const auto& [raft_id, server] : group.known.all()) {
        if (server->departure() == schema::STAYS) *written.add_servers() = *server;
    }
}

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

void answer_written(StepContext& step, OpenRequests& requests, control::Leader* leader,
                    RequestKey key, const schema::Entry& entry, const state::ApplyResult& result) {
    const Pending& pending = requests.at(key);
    schema::Response response = requests.new_response(step, key);
    if (result.outcome == state::Applied::done) {
        fill_written(response, *pending.request, entry, step.view());
        if (response.has_job_written()) {
            response.mutable_job_written()->set_warnings(
                pending.forwarded_to
                    ? job_warnings(step.view(), *pending.request, entry, step.config)
                    : pending.warnings);
        }
        heard_of_node(step, leader, *pending.request, response);
    } else if (entry.has_change_variable() && result.error.code == Errc::conflict) {
        SOMETIMES("server.variable_conflict");
        fill_variable_conflict_response({*pending.request, entry, step.view(), response},
                                        *pending.caller);
    } else {
        fill_refused(response, *pending.request, result.error);
    }
    requests.respond(step, key, std::move(response));
}

// The response has nothing but the index.
void answer_done(StepContext& step, OpenRequests& requests, RequestKey key) {
    requests.respond(step, key, requests.new_response(step, key));
}

// The write was lost with its leader. If it has ended that leader, it would end each next one too.
void resend(StepContext& step, OpenRequests& requests, RequestKey key) {
    if (schema::memory_of(*requests.at(key).request) <= schema::resent_request_bytes_max)
        return requests.hold(step, key);
    requests.refuse(
        step, key,
        {Errc::overloaded,
         "the leader changed, and this write did not happen; the servers do not repeat a "
         "request of more than 1 MiB by themselves, so check the old leader's log, and send it "
         "again"});
}

// A forwarded write shows up in the local log. That entry answers it, whatever became of the server
// that it was forwarded to.
void learn_outcome(StepContext& step, OpenRequests& requests, control::Leader* leader,
                   const schema::Entry& command, const state::ApplyResult& result) {
    const auto key = requests.table().forwarded_with_id(command.request_id());
    if (!key) return;
    Pending* pending = requests.table().find(*key);
    // The leader alone knows how long a node may be silent.
    const auto body = pending->request->body_case();
    if (body == schema::Request::kRegisterNode || body == schema::Request::kUpdateNodeStatus) {
        SOMETIMES("server.node_write_settled");
        pending->fate_hidden = true;
        return;
    }
    // Anybody can choose a request's id, so an entry with secrets answers nobody: the leader does.
    if (holds_secrets(command)) {
        pending->fate_hidden = true;
        return;
    }
    answer_written(step, requests, leader, *key, command, result);
}

// A write that needs no log entry is answered from memory, which a deposed leader could also do. So
// it first waits for a read index. Any later leader then starts its timers after the request was
// sent, so neither a lock renewal nor a heartbeat promises more time than those timers give.
void confirm_leadership(StepContext& step, OpenRequests& requests, control::Leader& leader,
                        RequestKey key) {
    const schema::Request& request = *requests.at(key).request;
    // Record the heartbeat now: the node is alive, however long the confirmation takes.
    const auto id = Uuid::from_raw(request.update_node_status().node_id());
    if (id && leader.heartbeats().watches(*id)) (void)leader.heard_of(*id, step.now);
    requests.table().give_back(key);
    requests.ask_read_index(step, key);
}

void answer_check(StepContext& step, OpenRequests& requests, RequestKey key,
                  const schema::Entry& drafted) {
    auto checked = check_write(step.view(), step.state.config(), drafted);
    if (!checked) return requests.refuse(step, key, std::move(checked.error()));
    schema::Response response = requests.new_response(step, key);
    *response.mutable_write_checked() = std::move(*checked);
    requests.respond(step, key, std::move(response));
}

void renew_lock(StepContext& step, OpenRequests& requests, Expiries& expiries, RequestKey key) {
    const RequestPtr request = requests.at(key).request;
    const schema::Variable& requested = request->change_variable().variable();
    const state::JobKey variable{
        requested.namespace_().empty() ? namespace_of(*request) : requested.namespace_(),
        requested.path()};
    const auto row = step.view().find<state::Variables>(variable);
    if (!row) return requests.refuse(step, key, {Errc::not_found, "variable doesn't exist"});
    schema::Response response = requests.new_response(step, key);
    schema::VariableWritten& written = *response.mutable_variable_written();
    if (expiries.renew(variable, requested.lock().id(), step.now)) {
        SOMETIMES("server.lock_renewed");
        (*written.mutable_variable() = *row).clear_sealed();
    } else {
        written.set_conflict(true);
        written.mutable_variable()->set_namespace_(variable.namespace_);
        written.mutable_variable()->set_path(variable.id);
    }
    requests.respond(step, key, std::move(response));
}

// Applying the entry cannot check this, because the members are Raft's and not in the state.
Result<void> may_finalize(const StepContext& step) {
    if (!step.members.is_registered(step.group(), *step.config.self)) {
        return fail(Errc::conflict,
                    "the leader has just started and is about to say what it supports; try again");
    }
    auto may = check_finalization(step.group());
    if (!may) SOMETIMES("server.finalization_refused");
    return may;
}

Result<LeaderDraft> draft_write(StepContext& step, control::Leader& leader, const Write& write,
                                const Pending& pending) {
    if (pending.request->has_finalize_upgrade()) {
        if (auto may = may_finalize(step); !may) return tl::unexpected{std::move(may.error())};
    }
    const bool can_catch_up = !pending.has_caught_up && !pending.request->check_only() &&
                              step.view().applied_index() < step.raft.commit_index().value();
    return draft_from_view(write.view, *pending.request, pending.caller,
                           {step.config, step.view(), leader, step.mint(), can_catch_up});
}

void propose_write(StepContext& step, OpenRequests& requests, Leadership& leadership,
                   RequestKey key, const control::EntryPtr& entry) {
    const Pending& pending = requests.at(key);
    // A heartbeat counts from its arrival, because its request may time out before the commit.
    const auto node = Uuid::from_raw(pending.request->update_node_status().node_id());
    if (node) leadership.leader().postpone_expiry(*node, step.now);
    const auto receipt = leadership.propose(step, entry, key);
    if (receipt) {
        requests.table().move(key, Phase::proposed);
        if (std::holds_alternative<PeerTicket>(pending.origin))
            step.raft.expedite_commit(receipt->index);
    } else if (receipt.error().code == Errc::unsupported && step.view().feature_level() == 0) {
        requests.hold(step, key, receipt.error());  // a new cluster is about to agree on its level
    } else if (receipt.error().code == Errc::unsupported ||
               receipt.error().code == Errc::invalid_argument) {
        requests.refuse(step, key, receipt.error());
    } else if (receipt.error().code == Errc::overloaded) {
        requests.refuse(step, key,
                        {Errc::overloaded, "too much is waiting to be committed; try again later"});
    } else {
        requests.hold(step, key);
    }
}

void remove_peer(StepContext& step, OpenRequests& requests, Leadership& leadership,
                 RequestKey key) {
    requests.table().take_up(key);
    Pending& pending = requests.at(key);
    const auto removal = decide_removal(step.group(), step.now, *pending.request);
    if (!removal) return requests.refuse(step, key, removal.error());
    if (removal->way == Removal::Way::done) {
        SOMETIMES("server.peer_already_removed");
        return answer_done(step, requests, key);
    }
    std::optional<Error> why = removal->why;
    if (removal->way == Removal::Way::hand_over) {
        SOMETIMES("server.leader_hands_over_before_removal");
        // A transfer takes less time than the election that would follow the removal.
        const auto successor = best_successor(step.raft);
        if (successor) (void)step.raft.transfer_leadership(step.now, *successor);
        why = {Errc::conflict,
               "the leader would be removed, and no other voter can be reached to take over; start "
               "one, then try again"};
    }
    if (!why) {
        const auto receipt =
            leadership.take_out(step, *removal, key, pending.request->request_id());
        if (receipt) return requests.table().move(key, Phase::proposed);
        why = receipt.error();
    }
    // Another change or a transfer is under way, so the removal is retried until its deadline.
    requests.hold(step, key, std::move(why));
    pending.hold_until = pending.deadline;
}

}  // namespace

void execute_write(StepContext& step, OpenRequests& requests, Leadership& leadership,
                   RequestKey key) {
    Pending& pending = requests.at(key);
    const RequestPtr request = pending.request;
    control::Leader& leader = leadership.leader();
    const auto hold = [&](const char* why) {
        requests.hold(step, key, Error{Errc::overloaded, why});
    };
    const auto catch_up = [&] { confirm_leadership(step, requests, leader, key); };
    if (requests.table().has_unapplied_predecessor(key)) {
        SOMETIMES("server.write_awaits_predecessor");
        return hold("an earlier request of this node is not committed yet; try again later");
    }
    if (const char* const reason = leadership.reason_to_hold(step, *request)) return hold(reason);
    if (request->has_remove_peer()) return remove_peer(step, requests, leadership, key);
    if (request->has_autopilot_health()) {
        requests.table().take_up(key);
        schema::Response response = requests.new_response(step, key);
        *response.mutable_autopilot_health() =
            autopilot_health(step, step.group(), step.config, leadership.autopilot());
        return requests.respond(step, key, std::move(response));
    }
    const Write* const write = find_write(*request);
    ENSURE(write != nullptr);
    auto drafted = draft_write(step, leader, *write, pending);
    if (drafted && drafted->hold_reason != nullptr) return hold(drafted->hold_reason);
    requests.table().take_up(key);
    // As in AccessControl, only a server that has caught up denies a permission.
    if (!drafted && drafted.error().code == Errc::permission_denied && !pending.has_caught_up)
        return catch_up();
    if (!drafted) return requests.refuse(step, key, std::move(drafted.error()));
    pending.warnings = std::move(drafted->draft.warnings);
    const control::EntryPtr& entry = drafted->draft.entry;
    if (!entry) {
        SOMETIMES("server.write_changes_nothing");
        if (!pending.has_caught_up) return catch_up();
        if (request->has_change_variable())
            return renew_lock(step, requests, leadership.expiries(), key);
        schema::Response response = requests.new_response(step, key);
        fill_unchanged(response, *request, step.view());
        heard_of_node(step, &leader, *request, response);
        return requests.respond(step, key, std::move(response));
    }
    if (request->check_only())
        return pending.has_caught_up ? answer_check(step, requests, key, *entry) : catch_up();
    if (drafted->must_catch_up) return catch_up();
    propose_write(step, requests, leadership, key, entry);
}

void retry_disproved(StepContext& step, OpenRequests& requests, raft::Term term) {
    for (const RequestKey key : requests.table().disproved_by(term)) resend(step, requests, key);
}

std::optional<RequestKey> settle_entry(StepContext& step, OpenRequests& requests,
                                       const raft::Entry& entry) {
    const ProposalTracker::Settled settled = step.proposals.settle(entry);
    for (const RequestKey key : settled.never) {
        if (requests.table().find(key) != nullptr) resend(step, requests, key);
    }
    if (settled.committed && requests.table().find(*settled.committed) != nullptr) {
        SOMETIMES("server.proposal_settled");
        return settled.committed;
    }
    return std::nullopt;
}

void settle_command(StepContext& step, OpenRequests& requests, control::Leader* leader,
                    const raft::Entry& entry, const schema::Entry& command,
                    const state::ApplyResult& result) {
    learn_outcome(step, requests, leader, command, result);
    if (const auto key = settle_entry(step, requests, entry))
        answer_written(step, requests, leader, *key, command, result);
}

void settle_conf_change(StepContext& step, OpenRequests& requests, const raft::Entry& entry,
                        const std::string& request_id, const Result<raft::ConfState>& outcome) {
    const auto answer = [&](const std::optional<RequestKey>& key) {
        if (!key) return;
        if (!outcome) return requests.refuse(step, *key, outcome.error());
        answer_done(step, requests, *key);
    };
    answer(requests.table().forwarded_with_id(request_id));
    answer(settle_entry(step, requests, entry));
}

// The entries are gone that would have proved the outcome of these writes.
void log_replaced(StepContext& step, OpenRequests& requests, std::uint64_t index) {
    for (const RequestKey key : step.proposals.drop_through(index)) {
        requests.refuse(
            step, key,
            {Errc::unknown_outcome,
             "this server lost leadership before the write was committed, and a snapshot has "
             "taken the place of the log; read to see whether it took effect"});
    }
    for (const RequestKey key : requests.table().in_phase(Phase::forwarded))
        requests.at(key).fate_hidden = true;
}

}  // namespace drover::server
