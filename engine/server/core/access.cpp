// Authorises requests and renews locks. A read is authorised when it is answered. A write is
// authorised on each server before that server proposes or forwards it. See core.hpp.
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/write_check.hpp"

namespace drover::server {

// A forwarded server registration is trusted, because the forwarding server has authorised it and
// releases before 0.3.0 cannot record that in the request.
Result<void> Server::Core::authorise(const Step& step, Pending& pending) {
    const bool is_of_a_server = std::holds_alternative<OwnWork>(pending.origin) ||
                                (std::holds_alternative<PeerTicket>(pending.origin) &&
                                 pending.request->has_register_server());
    if (is_of_a_server) {
        pending.caller = acl::server_caller();
        return {};
    }
    acl::Decision decision = authoriser_.authorise(*pending.request, view(), step.wall);
    pending.caller = std::move(decision.caller);
    return decision.verdict;
}

// Before denying a write, the server catches up with the leader: it may not have applied the
// caller's token yet.
bool Server::Core::admit_write(Step& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    auto allowed = authorise(step, pending);
    if (allowed) {
        // Stop waiting for the read index, or a late response would route the request a second
        // time.
        read_indexes_.leave(key, std::exchange(pending.context, 0));
        return true;
    }
    if (pending.has_caught_up || allowed.error().code != Errc::permission_denied) {
        refuse(step, key, std::move(allowed.error()));
    } else {
        ask_read_index(step, key);
    }
    return false;
}

bool Server::Core::admit_read(Step& step, RequestKey key) {
    const std::string& node = requests_.at(key).request->for_node();
    if (!node.empty() && !view().node(state::to_uuid(node))) {
        SOMETIMES("server.read_of_unknown_node");
        refuse(step, key, {Errc::conflict, "the servers do not know this node"});
        return false;
    }
    auto allowed = authorise(step, requests_.at(key));
    if (!allowed) refuse(step, key, std::move(allowed.error()));
    return allowed.has_value();
}

// A write that needs no log entry is answered from memory, which a deposed leader could also do. So
// it first waits for a read index. Any later leader then starts its timers after the request was
// sent, so neither a lock renewal nor a heartbeat promises more time than those timers give.
void Server::Core::confirm_leadership(Step& step, RequestKey key) {
    const schema::Request& request = *requests_.at(key).request;
    // Record the heartbeat now: the node is alive, however long the confirmation takes.
    const auto id = Uuid::from_raw(request.update_node_status().node_id());
    if (id && leadership_ && leadership_->leader.heartbeats().watches(*id))
        (void)leadership_->leader.heard_of(*id, step.now);
    requests_.give_back(key);
    ask_read_index(step, key);
}

void Server::Core::answer_check(Step& step, RequestKey key, const schema::Entry& drafted) {
    const Pending& pending = requests_.at(key);
    if (!pending.has_caught_up) return confirm_leadership(step, key);
    auto checked = check_write(view(), state_.config(), drafted);
    if (!checked) return refuse(step, key, std::move(checked.error()));
    schema::Response response = new_response(*pending.request);
    response.set_index(view().applied_index());
    *response.mutable_write_checked() = std::move(*checked);
    respond(step, key, std::move(response));
}

void Server::Core::renew_lock(Step& step, RequestKey key) {
    const RequestPtr request = requests_.at(key).request;
    const schema::Variable& requested = request->change_variable().variable();
    const state::JobKey variable{
        requested.namespace_().empty() ? namespace_of(*request) : requested.namespace_(),
        requested.path()};
    const auto row = view().find<state::Variables>(variable);
    if (!row) return refuse(step, key, {Errc::not_found, "variable doesn't exist"});
    schema::Response response = new_response(*request);
    response.set_index(view().applied_index());
    schema::VariableWritten& written = *response.mutable_variable_written();
    if (leadership_ && leadership_->expiries.renew(variable, requested.lock().id(), step.now)) {
        SOMETIMES("server.lock_renewed");
        (*written.mutable_variable() = *row).clear_sealed();
    } else {
        written.set_conflict(true);
        written.mutable_variable()->set_namespace_(variable.namespace_);
        written.mutable_variable()->set_path(variable.id);
    }
    respond(step, key, std::move(response));
}

}  // namespace drover::server
