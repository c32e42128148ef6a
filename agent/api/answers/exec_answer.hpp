// Serves `alloc exec` over a web socket. The command's input and output travel as JSON text
// messages, in the format of Nomad's streaming exec.
#pragma once

#include <functional>
#include <string>

#include "agent/api/http/exchange.hpp"
#include "agent/streams/exec_stream.hpp"

namespace drover::agent {

struct ExecTarget {
    Uuid node;  // the node that runs the task
    ExecRequest exec_request;
};

// Derives the node and the command from the allocation in a server's response. An error is returned
// to the HTTP caller.
using FindCommand = std::function<Result<ExecTarget>(const schema::Response& response)>;

// Fetches the allocation, checks the caller's permissions and runs the command that `find` returns.
// An error before the command starts is an ordinary HTTP response, unless the caller asked to open
// the web socket first.
void answer_with_command(const ExchangePtr& exchange, const Uuid& allocation, FindCommand find);

}  // namespace drover::agent
