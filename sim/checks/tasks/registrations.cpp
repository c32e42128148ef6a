#include "sim/checks/tasks/registrations.hpp"

#include "engine/schema/request.pb.h"
#include "sim/model/access/messages.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void Registrations::judge(World& world, const NodeProcess& node, const AgentStep& step,
                          const DiskProblems& disk) {
    for (const client::Input& input : step.inputs) take(input);
    if (std::exchange(disk_changes_, disk.changes()) != disk.changes()) must_register_ = true;
    for (const client::Effect& effect : step.effects) {
        const auto* const request = std::get_if<client::SendRequest>(&effect);
        if (request == nullptr) continue;
        world.judge("registration");
        if (const char* const fault = sent(*request, disk.has_problem()))
            world.fail("registration", node.name() + " " + fault);
    }
}

void Registrations::take(const client::Input& input) {
    if (const auto* const response = std::get_if<client::ResponseReceived>(&input))
        take_response(*response);
    if (const auto* const failure = std::get_if<client::RequestFailed>(&input))
        may_register_ = may_register_ || (failure->ticket == open_ && is_registering_);
    if (const auto* const changed = std::get_if<client::NodeChanged>(&input)) {
        must_register_ = true;
        fingerprinted_ = model::access::as_map(changed->node->attributes());
    }
    if (std::holds_alternative<client::AbandonClusterAsked>(input)) may_register_ = true;
}

void Registrations::take_response(const client::ResponseReceived& input) {
    const schema::Response& response = *input.response;
    const bool is_unknown = static_cast<Errc>(response.failure().code()) == Errc::not_found;
    // The servers have lost the node's row, or an import has replaced it.
    if (is_unknown || response.allocations().is_held()) may_register_ = true;
    if (input.ticket != open_) return;
    if (is_registering_ && response.has_failure()) may_register_ = true;
    if (is_unknown) must_register_ = true;
}

const char* Registrations::sent(const client::SendRequest& effect, bool has_disk_problem) {
    const schema::Request& request = *effect.request;
    if (!request.has_update_node_status() && !request.has_register_node()) return nullptr;
    open_ = effect.ticket;
    is_registering_ = request.has_register_node();
    if (!is_registering_)
        return must_register_ ? "sends a heartbeat, although the servers lack its latest facts"
                              : nullptr;
    auto attributes = model::access::as_map(request.register_node().node().attributes());
    const bool has_cause = must_register_ || may_register_ || attributes != attributes_;
    must_register_ = may_register_ = false;
    attributes_ = std::move(attributes);
    if (attributes_.contains("unique.storage.problem") != has_disk_problem)
        return "registers with a wrong state of its disk";
    if (!std::ranges::includes(attributes_, fingerprinted_))
        return "registers with outdated attributes";
    return has_cause ? nullptr : "registers again without a cause";
}

}  // namespace drover::sim
