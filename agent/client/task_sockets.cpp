#include "agent/client/task_sockets.hpp"

#include "agent/client/task_dir/task_socket.hpp"
#include "agent/log/log.hpp"

namespace drover::agent {

void TaskSockets::open(const client::TaskKey& key, const std::string& secrets_directory) {
    auto socket = listen_in(secrets_directory, "api.sock");
    if (!socket && socket.error().code == Errc::unsupported) return;
    if (!socket)
        return log(LogLevel::warn, "client.task",
                   key.task + " has no task API: " + socket.error().message);
    const std::lock_guard lock{mutex_};
    serve(key, sockets_[key] = {std::move(*socket)});
}

void TaskSockets::close(const client::TaskKey& key) {
    const std::lock_guard lock{mutex_};
    sockets_.erase(key);
}

void TaskSockets::serve_with(io::HttpServer* server) {
    const std::lock_guard lock{mutex_};
    server_ = server;
    if (server == nullptr) sockets_.clear();
    for (auto& [key, socket] : sockets_) serve(key, socket);
}

void TaskSockets::serve(const client::TaskKey& key, Socket& socket) {
    if (server_ == nullptr) return;
    socket.served =
        server_->add_listener(socket.waiting.release(), key.allocation.text() + "/" + key.task);
}

}  // namespace drover::agent
