// Runs `alloc exec` sessions in tasks on other nodes, over a stream between the agents.
#pragma once

#include <memory>
#include <string>

#include "agent/streams/exec_stream.hpp"
#include "io/runtime/strand.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// Opens the caller's end of a session. `opening` is the encoded request (see node_request.hpp).
[[nodiscard]] std::unique_ptr<ExecStream> run_remotely(io::Transport& transport,
                                                       const io::Target& target,
                                                       const std::string& opening,
                                                       CommandReceiver receiver);

// serve_exec() is the node's end of a session. Call it on `strand`. It calls `run` to start the
// command locally, and `on_done` when the caller has left. The session lasts as long as the
// returned object.
using RunHere = std::function<std::unique_ptr<ExecStream>(CommandReceiver receiver)>;
[[nodiscard]] std::shared_ptr<void> serve_exec(const io::Strand& strand, const io::Stream& stream,
                                               const RunHere& run,
                                               const std::function<void()>& on_done);

}  // namespace drover::agent
