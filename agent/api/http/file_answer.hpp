// Files of an allocation as the answer to a request, piece by piece as they are read.
#pragma once

#include "agent/api/http/exchange.hpp"
#include "agent/streams/task_requests.hpp"

namespace drover::agent {

enum class FileForm : std::uint8_t {
    frames,  // of Nomad's stream: JSON objects, one after the other
    text,
    archive,
    json,    // as it was read
    result,  // a whole JSON value
    done,    // there is nothing to read, only to wait for
    empty,   // likewise, and nothing is told of it
};

// Has the node do it, and tells when it is done.
void answer_when_done(const ExchangePtr& exchange, const Uuid& node, TaskWish wish);

// The same for a wish whose fulfilment is a JSON value.
void answer_with_result(const ExchangePtr& exchange, const Uuid& node, TaskWish wish);

void answer_with_files(const ExchangePtr& exchange, const Uuid& node, FileRequest request,
                       FileForm form);

}  // namespace drover::agent
