// /v1/agent/force-leave: removes a failed server immediately, without waiting for its timeout.
#include "agent/api/http/agent_operations.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

void force_leave(const ExchangePtr& exchange) {
    const std::string node = exchange->text("node");
    if (node.empty()) return exchange->fail(400, "missing node to force leave");
    const auto prune = exchange->truth("prune");
    if (!prune) return;
    auto request = exchange->envelope();
    request->mutable_remove_peer()->set_name(node);
    if (!*prune) request->mutable_remove_peer()->set_departure(schema::LEFT);
    exchange->consult(
        std::move(request), [node, prune](Exchange& one, const schema::Response& response) {
            if (response.has_failure() && !schema::has_failed_with(response, Errc::not_found))
                return one.fail(response);
            // Only this region's verdict allows this agent to act.
            auto* const operations = dynamic_cast<AgentOperations*>(&one.backend());
            const bool is_remote = operations != nullptr && one.other_region().empty() &&
                                   operations->spread_force_leave(node, *prune);
            if (!response.has_failure()) return one.answer_empty(&response);
            if (is_remote) return one.answer_empty();
            // Nomad's clients expect a success even if no server has this name.
            schema::JsonValue json = schema::JsonValue::Object{};
            json.set("Warning", response.failure().message());
            one.answer(json);
        });
}

}  // namespace

Routes force_leave_routes() {
    return {
        {on_write, "/v1/agent/force-leave", force_leave, "agent:write"},
    };
}

}  // namespace drover::agent
