#include "engine/server/core/access.hpp"

#include <utility>

#include "engine/base/sometimes.hpp"

namespace drover::server {

// A forwarded server registration is trusted, because the forwarding server has authorised it and
// releases before 0.3.0 cannot record that in the request.
Result<void> AccessControl::authorise(const StepContext& step, Pending& pending) {
    const bool is_of_a_server = std::holds_alternative<OwnWork>(pending.origin) ||
                                (std::holds_alternative<PeerTicket>(pending.origin) &&
                                 pending.request->has_register_server());
    if (is_of_a_server) {
        pending.caller = acl::server_caller();
        return {};
    }
    acl::Decision decision = authoriser_.authorise(*pending.request, step.view(), step.wall);
    pending.caller = std::move(decision.caller);
    return decision.verdict;
}

bool AccessControl::admit_write(StepContext& step, OpenRequests& requests, RequestKey key) {
    Pending& pending = requests.at(key);
    auto allowed = authorise(step, pending);
    if (allowed) {
        // Stop waiting for the read index, or a late response would route the request a second
        // time.
        requests.cancel_read_index(key);
        return true;
    }
    if (pending.has_caught_up || allowed.error().code != Errc::permission_denied) {
        requests.refuse(step, key, std::move(allowed.error()));
    } else {
        requests.ask_read_index(step, key);
    }
    return false;
}

bool AccessControl::admit_read(StepContext& step, OpenRequests& requests, RequestKey key) {
    const std::string& node = requests.at(key).request->for_node();
    if (!node.empty() && !step.view().node(state::to_uuid(node))) {
        SOMETIMES("server.read_of_unknown_node");
        requests.refuse(step, key, {Errc::conflict, "the servers do not know this node"});
        return false;
    }
    auto allowed = authorise(step, requests.at(key));
    if (!allowed) requests.refuse(step, key, std::move(allowed.error()));
    return allowed.has_value();
}

}  // namespace drover::server
