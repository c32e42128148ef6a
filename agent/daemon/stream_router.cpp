#include "agent/daemon/stream_router.hpp"

#include <utility>

#include "agent/streams/file_streams.hpp"
#include "agent/streams/node_request.hpp"
#include "agent/streams/remote_exec.hpp"

namespace drover::agent {

void StreamRouter::open(const Config& config, const std::atomic<Inspector*>& inspector) {
    NodeService::Local here;
    here.find_files = std::bind_front(&LocalClient::find_files, &client_);
    here.execute = std::bind_front(&LocalClient::execute, &client_);
    here.run = std::bind_front(&LocalClient::run, &client_);
    here.ask = std::bind_front(&RpcPort::ask, &rpc_);
    here.abandon = std::bind_front(&RpcPort::abandon, &rpc_);
    here.route_to_region = std::bind_front(&RpcPort::route_to_region, &rpc_);
    here.checks_access = config.security.acl.enabled;
    here.inspector = &inspector;
    service_ = std::make_unique<NodeService>(poller_, config.client.enabled ? node_id_.text() : "",
                                             std::move(here), config.server.enabled);
}

void StreamRouter::serve(const std::string& opening, io::Stream stream) {
    service_->serve(rpc_.transport(), opening, std::move(stream));
}

std::unique_ptr<FileStream> StreamRouter::read_files(const Uuid& node, FileRequest request,
                                                     FileReceiver receiver) {
    if (!request.region.empty())
        return read_in_region(request.region, opening_for(node, request), std::move(receiver));
    const auto begin = [&](FileReceiver watched) -> std::unique_ptr<FileStream> {
        if (!is_here(node)) {
            return read_from(rpc_.route_to(node), opening_for(node, request), std::move(watched));
        }
        LocalFiles files = client_.find_files(request);
        if (!files.directory.empty())
            return read_local_files(poller_, std::move(files), request, std::move(watched));
        watched.on_end(
            Error{Errc::not_found, "no files of this allocation are kept here any more"});
        return nullptr;
    };
    return access().read(grant_for(request, {request.token}), std::move(receiver), begin);
}

std::unique_ptr<FileStream> StreamRouter::execute(const Uuid& node, const TaskRequest& task_request,
                                                  FileReceiver receiver) {
    if (!task_request.region.empty()) {
        return read_in_region(task_request.region, opening_for(node, task_request),
                              std::move(receiver));
    }
    if (is_here(node)) {
        client_.execute(task_request, std::move(receiver));
        return nullptr;
    }
    return read_from(rpc_.route_to(node), opening_for(node, task_request), std::move(receiver));
}

std::unique_ptr<ExecStream> StreamRouter::run(const Uuid& node, ExecRequest task_request,
                                              CommandReceiver receiver) {
    if (!task_request.region.empty()) {
        const auto to = rpc_.route_to_region(task_request.region, opening_for(node, task_request));
        if (to) return run_remotely(*to->transport, to->target, to->opening, std::move(receiver));
        receiver.on_output({.failure = to.error()});
        return nullptr;
    }
    const auto begin = [&](CommandReceiver watched) {
        if (is_here(node)) return client_.run(task_request, std::move(watched));
        return run_remotely(rpc_.transport(), rpc_.route_to(node), opening_for(node, task_request),
                            std::move(watched));
    };
    return access().run(grant_for(task_request, {task_request.token}), std::move(receiver), begin);
}

std::unique_ptr<FileStream> StreamRouter::read_from(const io::Target& next_hop,
                                                    const std::string& opening,
                                                    FileReceiver receiver) {
    return open_remote_stream(poller_, rpc_.transport(), next_hop, opening, std::move(receiver));
}

std::unique_ptr<FileStream> StreamRouter::read_in_region(const std::string& region,
                                                         const std::string& opening,
                                                         FileReceiver receiver) {
    const auto route = rpc_.route_to_region(region, opening);
    if (route) {
        return open_remote_stream(poller_, *route->transport, route->target, route->opening,
                                  std::move(receiver));
    }
    receiver.on_end(route.error());
    return nullptr;
}

}  // namespace drover::agent
