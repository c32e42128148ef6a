// /v1/agent/reload: reloads the agent's configuration, like SIGHUP.
#include "agent/api/http/agent_operations.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

void reload_agent(const ExchangePtr& exchange) {
    auto* const operations = dynamic_cast<AgentOperations*>(&exchange->backend());
    if (operations == nullptr)
        return exchange->fail(501, "this agent has no configuration to reload");
    exchange->require_even_without_leader("agent:write", [operations](Exchange& one) {
        const auto reload = [operations, self = one.shared_from_this()] {
            const auto done = operations->reload();
            // The detailed error is not returned, because it quotes the file, which no token may
            // read.
            if (!done)
                return self->fail(500,
                                  "the configuration has an error, and no setting has changed; "
                                  "the agent's log and `drover config validate` name it");
            self->answer_empty();
        };
        if (!one.backend().offer(reload))
            one.fail(429,
                     "too many requests of this kind are queued on this agent; try again later");
    });
}

}  // namespace

Routes reload_routes() {
    return {
        {on_write, "/v1/agent/reload", reload_agent, "agent:write", no_content},
    };
}

}  // namespace drover::agent
