// Files of allocations, read here or on the node that holds them. The HTTP request
// that began a reading owns it and ends it; a reading that follows a file waits without a time
// limit.
#pragma once

#include <memory>
#include <string>

#include "agent/streams/file_stream.hpp"
#include "io/runtime/poller.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

struct LocalFiles {
    std::string directory;  // of the allocation; empty: it is not held here
    HasEnded has_ended;     // the task whose output is followed, where that is asked for
};
// Whoever follows the output of a task hears the end once the task has ended for good.
[[nodiscard]] std::unique_ptr<Reading> read_local_files(Rounds& rounds, LocalFiles files,
                                                        FileRequest request, FileReceiver receiver);
// Asks at the other end of a stream to `target`, which begins with `opening` (node_request.hpp).
[[nodiscard]] std::unique_ptr<Reading> ask_remotely(Rounds& rounds, io::Transport& transport,
                                                    const io::Target& target,
                                                    const std::string& opening,
                                                    FileReceiver receiver);

}  // namespace drover::agent
