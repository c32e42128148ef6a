// A command in a task as the answer to a request for a web socket: its input and output travel as
// JSON in text messages, in the form of Nomad's streaming exec.
#pragma once

#include <functional>
#include <string>

#include "agent/api/http/exchange.hpp"
#include "agent/streams/exec_stream.hpp"

namespace drover::agent {

struct CommandPlace {
    Uuid node;  // on which the task is
    CommandWish wish;
};

// Which command is meant where, told by the allocation that a server found; the error is the
// asker's.
using FindCommand = std::function<Result<CommandPlace>(const schema::Response& response)>;

// Asks the servers for the allocation and the caller's rights, and runs what `find` makes of the
// response. What goes wrong before the command runs is an ordinary answer, unless the asker wants
// the web socket first.
void answer_with_command(const ExchangePtr& exchange, const Uuid& allocation, FindCommand find);

}  // namespace drover::agent
