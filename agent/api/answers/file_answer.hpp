// Streams a node's response to the HTTP caller: an allocation's files chunk by chunk, or the result
// of a task request.
#pragma once

#include "agent/api/http/exchange.hpp"
#include "agent/streams/task_requests.hpp"

namespace drover::agent {

enum class FileForm : std::uint8_t {
    frames,  // Nomad's stream frames: a sequence of JSON objects
    text,
    archive,
    json,    // JSON, passed through unchanged
    result,  // one JSON value, buffered until it is complete
    done,    // no content; completion is reported with a small JSON object
    empty,   // no content; completion is reported with an empty body
};

// Sends the request to the node, and responds when the node has completed it: with its JSON result,
// if that kind of request has one.
void answer_task_request(const ExchangePtr& exchange, const Uuid& node, TaskRequest task_request);
// The same for the node that holds the request's allocation, once the servers have allowed it.
void ask_node_of_allocation(const ExchangePtr& exchange, const TaskRequest& task_request);

void answer_with_files(const ExchangePtr& exchange, const Uuid& node, FileRequest request,
                       FileForm form);

}  // namespace drover::agent
