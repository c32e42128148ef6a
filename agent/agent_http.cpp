// The listeners of the HTTP API.
#include <utility>

#include "agent/agent_impl.hpp"
#include "agent/api/restoration.hpp"

namespace drover::agent {

Result<void> Agent::Impl::start_http() {
    api = std::make_unique<Api>(*this);
    for (const auto& where : addressing().http.listen) {
        io::HttpServerOptions options;
        options.listen = where;
        options.body_bytes_of_path["/v1/operator/snapshot"] = snapshot_bytes_max;
        auto started = io::HttpServer::start(
            std::move(options), [this](io::HttpRequest request, io::HttpResponder responder) {
                api->handle(std::move(request), std::move(responder));
            });
        if (!started) return tl::unexpected{started.error()};
        http.push_back(std::move(*started));
    }
    return {};
}

}  // namespace drover::agent
