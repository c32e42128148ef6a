// Answers other agents that read files of allocations, or want something of their tasks, here or
// through this server on their node. Inspections of an agent (inspection/) travel the same way.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>

#include "agent/rpc/ask_server.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/task_requests.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

class AccessChecks;
class Inspector;

// The other end of ask_remotely (file_readings.hpp).
class NodeService {
public:
    // What this agent's own node does.
    struct Local {
        std::function<LocalFiles(const FileRequest& request)> find_files;
        std::function<void(const TaskWish& wish, FileReceiver receiver)> fulfil;
        std::function<std::unique_ptr<RunningCommand>(CommandWish wish, CommandReceiver receiver)>
            run;
        // As Backend's: the servers say who may use a stream.
        std::function<Asked(server::RequestPtr, OnResponse)> ask;
        std::function<void(Asked)> abandon;
        bool checks_access{};
        const std::atomic<Inspector*>* inspector{};  // it holds null while the agent starts
    };

    // `local_node` is this agent's node, if it is one. Streams for other nodes are passed on to
    // them, over the connections that they have dialled.
    NodeService(Rounds& rounds, std::string local_node, Local here, bool passes_on);
    ~NodeService();
    NodeService(const NodeService&) = delete;
    NodeService& operator=(const NodeService&) = delete;

    // With access control it asks the servers first, also for a stream that it only passes on.
    void serve(io::Transport& transport, const std::string& opening, io::Stream stream);

    // The agent's own readings and commands are watched by the same checks.
    [[nodiscard]] AccessChecks& access();
    // After it no stream uses the node or asks the servers, so the node and the transport may go.
    void close();

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
