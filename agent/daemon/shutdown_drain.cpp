#include "agent/daemon/shutdown_drain.hpp"

#include <thread>

#include "agent/log/log.hpp"
#include "agent/rpc/pending_response.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {

Result<void> drain_own_node(Backend& backend, const Uuid& node, const ShutdownDrain& settings) {
    const Credential own = node_credential(backend.config(), node);
    client::SelfDrain drain{io::now(), node, settings};
    while (!drain.outcome()) {
        const auto request = std::make_shared<schema::Request>(drain.request());
        request->mutable_authentication()->set_node_id(own.node_id);
        request->mutable_authentication()->set_node_secret(own.node_secret);
        request->set_request_id(backend.mint().raw());
        request->set_region(backend.config().region);
        PendingResponse pending;
        const RequestHandle handle = backend.ask(request, pending.callback());
        const ResponsePtr response = pending.wait(client::SelfDrain::request_timeout);
        if (!response) backend.abandon(handle);
        const bool had_started = drain.has_started();
        std::this_thread::sleep_for(drain.answered(io::now(), response.get()));
        if (had_started == drain.has_started()) continue;
        log(LogLevel::info, "client",
            "the node is draining; a second signal stops the agent at once");
    }
    if (!*drain.outcome()) return *drain.outcome();
    log(LogLevel::info, "client",
        "the drain has ended; `drover node eligibility -enable` lets the node take work again");
    return {};
}

}  // namespace drover::agent
