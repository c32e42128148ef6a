// Follows a task's log for a subscription of /v1/view/socket.
#pragma once

#include "agent/streams/file_stream.hpp"
#include "io/http/http.hpp"
#include "io/http/web_socket.hpp"

namespace drover::agent {

// Parses /v1/client/fs/logs/ID?task=&type=&offset=. The offset counts back from the log's end.
[[nodiscard]] Result<FileRequest> followed_log(const io::HttpRequest& request);

// Returns a receiver that writes each chunk to the socket, at a rate that a browser can show.
[[nodiscard]] std::function<ChunkResult(const FileChunk&)> log_writer(io::WebSocket socket,
                                                                      std::int64_t subscription);

}  // namespace drover::agent
