// Serves the streams that other agents open for files, exec sessions, task requests and debug
// requests. A request for this agent is served locally. A server forwards any other request to its
// target.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "agent/rpc/ask_server.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/stream_route.hpp"
#include "agent/streams/task_requests.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class StreamAuthorizer;
class Inspector;

// This class serves the streams that open_remote_stream() (file_streams.hpp) opens.
class NodeService {
public:
    // The callbacks that serve a request on this agent's node.
    struct Local {
        std::function<LocalFiles(const FileRequest& request)> find_files;
        std::function<void(const TaskRequest& operation, FileReceiver receiver)> execute;
        std::function<std::unique_ptr<ExecStream>(ExecRequest operation, CommandReceiver receiver)>
            run;
        // ask and abandon work as in Backend. They send the ACL queries to the servers.
        std::function<RequestHandle(RequestPtr, OnResponse)> ask;
        std::function<void(RequestHandle)> abandon;
        std::function<Result<StreamRoute>(const std::string& region, const std::string& opening)>
            route_to_region;
        bool checks_access{};
        const std::atomic<Inspector*>* inspector{};  // holds null while the agent starts
    };

    // `local_node` is this agent's node id, if the agent is a client. If `forwards` is set, streams
    // for other nodes are forwarded over the connections that those nodes have dialled.
    NodeService(Poller& poller, std::string local_node, Local here, bool forwards);
    ~NodeService();
    NodeService(const NodeService&) = delete;
    NodeService& operator=(const NodeService&) = delete;

    // With ACLs enabled, the servers authorize every stream first, including one that this agent
    // only forwards.
    void serve(io::Transport& transport, const std::string& opening, io::Stream stream);

    // The agent uses the same authorizer for the streams of its own HTTP API.
    [[nodiscard]] StreamAuthorizer& access();
    // After this call no stream uses the node or queries the servers, so the agent may destroy the
    // node and the transport.
    void close();

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
