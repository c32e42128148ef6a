// Connects the agent to other regions: their requests and streams, and the calls that list them.
#include <algorithm>

#include "agent/daemon/agent_impl.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {

void Agent::Impl::add_region_handlers(JoinHandlers& handlers) {
    handlers.is_of_its_region = [this](const io::Peer& peer) {
        return PeerRights{peer.region, config_.security.tls.verify_server_hostname}
            .check(peer, PeerAction::join)
            .has_value();
    };
    handlers.on_members = [this](std::vector<membership::RemoteServer> servers) {
        server->regions().set_members(std::move(servers));
    };
    handlers.on_forwarded = [this](const std::string& bytes, JoinHandlers::Reply reply) {
        const RequestHandle handle = server->ask_from_region(
            bytes, [reply = std::move(reply)](const server::ResponsePtr& response) {
                reply(response->SerializeAsString());
            });
        return [this, handle] { server->abandon(handle); };
    };
    handlers.on_stream = [this](const std::string& opening, io::Stream stream) {
        logs->serve(*transport, opening, std::move(stream));
    };
}

void Agent::Impl::answer_regions_calls() {
    FrontEnd& front_end = server->front_end();
    front_end.on_call(regions_call, [this](const server::RequestPtr& call, const auto& reply) {
        const bool wants_all = call->host_call().payload() == all_regions;
        const regions::Directory directory = server->regions().directory();
        std::string lines;
        for (const auto& [name, region] : directory.regions()) {
            const auto counts = [&](const membership::RemoteServer& one) {
                return wants_all ? !one.has_left : one.is_alive;
            };
            if (std::ranges::any_of(region.servers, counts)) lines += name + "\n";
        }
        reply(std::move(lines));
    });
    front_end.on_call(
        region_status_call, [this](const server::RequestPtr& call, const auto& reply) {
            schema::Request check;
            check.set_consistency(schema::STALE);
            check.mutable_query()->mutable_check_access()->set_need("operator:read");
            server->front_end().ask_on_behalf(
                *call, std::move(check), [this, reply](const server::ResponsePtr& verdict) {
                    if (verdict->has_failure())
                        return reply(tl::unexpected{schema::error_in(*verdict)});
                    reply(server->regions().summaries(card()).SerializeAsString());
                });
        });
}

std::vector<membership::RemoteServer> Agent::Impl::remote_servers() const {
    std::vector<membership::RemoteServer> all;
    const regions::Directory directory = server->regions().directory();
    for (const auto& [name, region] : directory.regions()) {
        if (name != config_.region)
            all.insert(all.end(), region.servers.begin(), region.servers.end());
    }
    return all;
}

bool Agent::Impl::spread_force_leave(const std::string& name, bool prunes) {
    if (!join) return false;
    const bool is_remote = std::ranges::any_of(
        remote_servers(), [&](const auto& one) { return one.card.name == name; });
    join->force_leave(name, prunes);
    return is_remote;
}

Result<StreamRoute> Agent::Impl::route_to_region(const std::string& region,
                                                 const std::string& opening) const {
    if (server) return server->regions().route_stream(region, opening);
    return StreamRoute{transport.get(), io::Address{link->current()},
                       opening_for_region(region, opening)};
}

std::unique_ptr<FileStream> Agent::Impl::read_in_region(const std::string& region,
                                                        const std::string& opening,
                                                        FileReceiver receiver) {
    const auto route = route_to_region(region, opening);
    if (route) {
        return open_remote_stream(poller, *route->transport, route->target, route->opening,
                                  std::move(receiver));
    }
    receiver.on_end(route.error());
    return nullptr;
}

}  // namespace drover::agent
