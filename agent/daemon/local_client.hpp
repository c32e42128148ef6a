// This agent's client, if it has one, and the requests that users send to it: for files, statistics
// and operations on tasks.
#pragma once

#include <memory>
#include <string>

#include "agent/client/client_host.hpp"
#include "agent/client/usage_history.hpp"
#include "agent/daemon/work_queues.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/task_requests.hpp"
#include "engine/schema/json_value.hpp"
#include "io/runtime/poller.hpp"

namespace drover::agent {

// The pointer to the client has no lock. Other threads may read it only between start() and stop():
// the agent lets no request in before the one, and ends all requests before the other.
class LocalClient {
public:
    // Both arguments must outlive this object.
    LocalClient(const Config& config, WorkQueues& work) : config_{config}, work_{work} {}

    // ---- for the thread that starts and stops the agent, in this order

    [[nodiscard]] Result<void> start(const std::string& http_address, AskServer ask,
                                     Migrations::Open open_data, Poller& poller);
    void stop_sampling() { usage_sampling_.reset(); }
    // Stop the work queues first, because measurements use the client.
    void stop() { host_.reset(); }

    // ---- for any thread

    // Returns null while there is no client.
    [[nodiscard]] ClientHost* host() const { return host_.get(); }

    // These three implement NodeService::Local.
    [[nodiscard]] LocalFiles find_files(const FileRequest& request) const;
    void execute(const TaskRequest& task_request, FileReceiver receiver);
    [[nodiscard]] std::unique_ptr<ExecStream> run(ExecRequest task_request,
                                                  CommandReceiver receiver);

private:
    [[nodiscard]] Result<schema::JsonValue> measure(const TaskRequest& request);

    const Config& config_;
    WorkQueues& work_;
    std::unique_ptr<ClientHost> host_;
    UsageHistory usage_history_;  // only the thread of WorkQueues::offer() uses it
    std::unique_ptr<Poller::Handle> usage_sampling_;
};

}  // namespace drover::agent
