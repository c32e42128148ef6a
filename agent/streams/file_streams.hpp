// Streams the files of an allocation, from this node or from the node that holds them. The HTTP
// request that opens a stream owns and closes it. A stream that follows a file has no timeout.
#pragma once

#include <memory>
#include <string>

#include "agent/streams/file_stream.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

struct LocalFiles {
    std::string directory;  // the allocation's directory; empty if it is not on this node
    HasEnded has_ended;     // set if the request follows a task's log
};
// A stream that follows a task's log ends once the task has ended and will not restart.
[[nodiscard]] std::unique_ptr<FileStream> read_local_files(Poller& poller, LocalFiles files,
                                                           FileRequest request,
                                                           FileReceiver receiver);
// Opens a stream to `target`. `opening` is the encoded request (see node_request.hpp).
[[nodiscard]] std::unique_ptr<FileStream> open_remote_stream(Poller& poller,
                                                             io::Transport& transport,
                                                             const io::Target& target,
                                                             const std::string& opening,
                                                             FileReceiver receiver);

}  // namespace drover::agent
