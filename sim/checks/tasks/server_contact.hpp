// Follows the requests of one agent process: what it has heard from the servers, and when.
#pragma once

#include "engine/base/result.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/request.pb.h"
#include "sim/model/tasks/step_context.hpp"

namespace drover::sim {

class ServerContact {
public:
    struct Heartbeat {
        Instant sent_at;
        Duration ttl;
        bool is_registration{};
    };

    void sent(const client::SendRequest& effect, Instant now) {
        const schema::Request& request = *effect.request;
        if (request.query().has_node_work()) watch_ = effect.ticket;
        if (request.has_update_allocations()) {
            report_ = effect.ticket;
            reported_at_ = task_model::never;
        }
        if (request.has_register_node()) registered_at_ = task_model::never;
        if (request.has_register_node() || request.has_update_node_status()) {
            heartbeat_ = effect.ticket;
            is_registering_ = request.has_register_node();
            heartbeat_sent_at_ = now;
        }
    }

    void received(const client::ResponseReceived& input, Instant now) {
        if (input.response->has_failure()) {
            registered_at_ = task_model::never;  // the servers may have forgotten the node
            // The node then registers again, whatever the answer to an earlier heartbeat says.
            if ((input.ticket == watch_ || input.ticket == report_) &&
                static_cast<Errc>(input.response->failure().code()) == Errc::not_found &&
                !is_registering_)
                heartbeat_.reset();
            return;
        }
        if (input.ticket == report_) reported_at_ = now;
        if (heartbeat_in(input)) registered_at_ = std::min(registered_at_, now);
        if (list_in(input) != nullptr) listed_at_ = std::min(listed_at_, now);
    }

    // Only the answer to the latest request of each kind counts.
    [[nodiscard]] const schema::AllocationList* list_in(
        const client::ResponseReceived& input) const {
        const schema::Response& response = *input.response;
        const bool is_list = input.ticket == watch_ && response.has_allocations();
        return is_list ? &response.allocations() : nullptr;
    }
    [[nodiscard]] std::optional<Heartbeat> heartbeat_in(
        const client::ResponseReceived& input) const {
        if (input.ticket != heartbeat_ || input.response->has_failure()) return std::nullopt;
        return Heartbeat{heartbeat_sent_at_,
                         Duration{input.response->node_written().heartbeat_ttl_ns()},
                         is_registering_};
    }

    // A report that is still open counts too.
    [[nodiscard]] bool has_reported_since(Instant time) const { return reported_at_ >= time; }
    // Since then, nothing has kept the agent from sending a report.
    [[nodiscard]] Instant connected_since() const {
        return std::max({registered_at_, listed_at_, reported_at_});
    }

private:
    std::optional<client::Ticket> watch_, report_, heartbeat_;
    bool is_registering_{};  // `heartbeat_` is a registration
    Instant heartbeat_sent_at_{}, reported_at_{};
    Instant registered_at_ = task_model::never, listed_at_ = task_model::never;
};

}  // namespace drover::sim
