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

// Sends the request to the node, and responds when the node has completed it.
void answer_when_done(const ExchangePtr& exchange, const Uuid& node, TaskRequest task_request);

// Sends the request to the node, and responds with the JSON value that the node returns.
void answer_with_result(const ExchangePtr& exchange, const Uuid& node, TaskRequest task_request);

void answer_with_files(const ExchangePtr& exchange, const Uuid& node, FileRequest request,
                       FileForm form);

}  // namespace drover::agent
