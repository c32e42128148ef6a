// Commands in tasks of other nodes, over a stream between the agents.
#pragma once

#include <memory>
#include <string>

#include "agent/streams/exec_stream.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// The asker's end. `opening` says what is wanted (node_request.hpp).
[[nodiscard]] std::unique_ptr<RunningCommand> run_remotely(io::Transport& transport,
                                                           const io::Target& target,
                                                           const std::string& opening,
                                                           CommandReceiver receiver);

// The node's end: answers with a command that `run` begins here.
using RunHere = std::function<std::unique_ptr<RunningCommand>(CommandReceiver receiver)>;
void answer_with_command(const io::Stream& stream, const RunHere& run);

}  // namespace drover::agent
