#include "sim/checks/tasks/registrations.hpp"

#include "engine/schema/request.pb.h"
#include "engine/state/features.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void Registrations::judge(World& world, const NodeProcess& node, const AgentStep& step) {
    for (const client::Input& input : step.inputs) take(input);
    for (const client::Effect& effect : step.effects) {
        if (std::holds_alternative<client::WriteState>(effect)) is_writing_ = true;
        const auto* const request = std::get_if<client::SendRequest>(&effect);
        if (request == nullptr) continue;
        world.judge("registration");
        if (const char* const fault = sent(*request))
            world.fail("registration", node.name() + " " + fault);
    }
    if (std::exchange(owes_write_, false) && !is_writing_)
        world.fail("task-due", node.name() + " does not repeat a failed write when there is space");
}

// A failed write counts as a problem only from the next measurement, which may name its cause.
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
    if (std::holds_alternative<client::StateWriteFailed>(input)) {
        is_writing_ = false;
        is_disk_failing_ = true;
    }
    if (std::holds_alternative<client::StateWritten>(input)) {
        is_writing_ = is_disk_failing_ = owes_write_ = false;
        set_disk_problem(is_disk_full_);
    }
    if (const auto* const measured = std::get_if<client::DiskSpaceMeasured>(&input)) {
        is_disk_full_ =
            std::ranges::count(measured->disks, 0U, &client::DiskSpace::free_bytes) != 0;
        owes_write_ = is_disk_failing_ && !is_disk_full_ && !is_writing_;
        set_disk_problem(is_disk_full_ || is_disk_failing_);
    }
}

void Registrations::take_response(const client::ResponseReceived& input) {
    const schema::Response& response = *input.response;
    const auto code = static_cast<Errc>(response.failure().code());
    // The servers have lost the node's row, or an import has replaced it.
    if (response.has_failure() || response.allocations().is_held()) may_register_ = true;
    if (input.ticket == open_ && response.has_failure() && code == Errc::not_found)
        must_register_ = true;
    if (input.ticket == level_query_)
        knows_final_level_ = response.upgrade_status().level() >= state::jobs_apart_level;
}

void Registrations::set_disk_problem(bool has_problem) {
    if (std::exchange(has_disk_problem_, has_problem) != has_problem) must_register_ = true;
}

const char* Registrations::sent(const client::SendRequest& effect) {
    const schema::Request& request = *effect.request;
    if (request.query().has_upgrade_status()) {
        level_query_ = effect.ticket;
        return knows_final_level_ ? "asks for a feature level that it knows" : nullptr;
    }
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
    if (attributes_.contains("unique.storage.problem") != has_disk_problem_)
        return "registers with a wrong state of its disk";
    if (!std::ranges::includes(attributes_, fingerprinted_))
        return "registers with outdated attributes";
    return has_cause ? nullptr : "registers again without a cause";
}

}  // namespace drover::sim
