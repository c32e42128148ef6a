// The task API: each task has the socket secrets/api.sock, on which the agent serves its HTTP API.
// All functions are thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "engine/client/boundary.hpp"
#include "io/http/http_server.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {

class TaskSockets {
public:
    // Replaces the socket of an earlier attempt or agent. A failure is logged, and fails no task.
    void open(const client::TaskKey& key, const std::string& secrets_directory);
    void close(const client::TaskKey& key);
    // Tasks start before the HTTP server; their connections wait until this call. Pass null before
    // the server is destroyed.
    void serve_with(io::HttpServer* server);

private:
    struct Socket {
        drivers::UniqueFd waiting;
        io::HttpServer::Listener served{};
    };
    void serve(const client::TaskKey& key, Socket& socket);

    std::mutex mutex_;
    io::HttpServer* server_{};
    std::map<client::TaskKey, Socket> sockets_;
};

}  // namespace drover::agent
