// /v1/agent/reload: the agent reads its configuration again, as at SIGHUP.
#include "agent/api/http/agent_operations.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {

void route_reload(const ExchangePtr& exchange, const Rest& rest) {
    if (!rest.empty()) return exchange->fail(404, "");
    if (!exchange->is_write()) return exchange->invalid_method();
    auto* const orders = dynamic_cast<AgentOrders*>(&exchange->backend());
    if (orders == nullptr) return exchange->fail(501, "this agent has no configuration to reload");
    exchange->require_even_without_leader("agent:write", [orders](Exchange& one) {
        const auto reload = [orders, self = one.shared_from_this()] {
            const auto done = orders->reload();
            // The error quotes the file, which a token gives no right to read.
            if (!done)
                return self->fail(500,
                                  "the configuration has an error, and no setting has changed; "
                                  "the agent's log and `drover config validate` name it");
            self->answer_empty();
        };
        if (!one.backend().offer(reload))
            one.fail(429, "too many such requests wait on this agent; try again later");
    });
}

}  // namespace drover::agent
