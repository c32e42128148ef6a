// Routes the streams of files, task requests and exec sessions: to this agent's client, to another
// node, or to another region. They come from the HTTP API or from other agents.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "agent/daemon/local_client.hpp"
#include "agent/daemon/rpc_port.hpp"
#include "agent/streams/authorizer.hpp"
#include "agent/streams/inspector.hpp"
#include "agent/streams/node_service.hpp"

namespace drover::agent {

class StreamRouter {
public:
    // The arguments must outlive this object, because its NodeService uses them until it is
    // destroyed.
    StreamRouter(const Uuid& node_id, Poller& poller, RpcPort& rpc, LocalClient& client)
        : node_id_{node_id}, poller_{poller}, rpc_{rpc}, client_{client} {}

    // ---- for the thread that starts and stops the agent

    // Call this before the RPC port opens. Streams to this agent are refused while `inspector`
    // holds null.
    void open(const Config& config, const std::atomic<Inspector*>& inspector);
    // Ends the streams of other agents. Call this before the inspector, the work queues and the
    // client stop, because those streams use them.
    void close() { service_->close(); }

    // ---- for any thread, after open()

    // Serves a stream that another agent has opened.
    void serve(const std::string& opening, io::Stream stream);
    [[nodiscard]] StreamAuthorizer& access() { return service_->access(); }

    // These three implement the functions of Backend.
    std::unique_ptr<FileStream> read_files(const Uuid& node, FileRequest request,
                                           FileReceiver receiver);
    std::unique_ptr<FileStream> execute(const Uuid& node, const TaskRequest& task_request,
                                        FileReceiver receiver);
    std::unique_ptr<ExecStream> run(const Uuid& node, ExecRequest task_request,
                                    CommandReceiver receiver);

    // These two open a stream to another agent. `opening` is the encoded request.
    std::unique_ptr<FileStream> read_from(const io::Target& next_hop, const std::string& opening,
                                          FileReceiver receiver);
    std::unique_ptr<FileStream> read_in_region(const std::string& region,
                                               const std::string& opening, FileReceiver receiver);

private:
    [[nodiscard]] bool is_here(const Uuid& node) const {
        return client_.host() != nullptr && node == node_id_;
    }

    const Uuid node_id_;
    Poller& poller_;
    RpcPort& rpc_;
    LocalClient& client_;
    std::unique_ptr<NodeService> service_;
};

}  // namespace drover::agent
