// Keeps an allocation's sockets to Consul open while one of its tasks needs them. It is
// thread-safe.
#pragma once

#include <map>
#include <mutex>

#include "agent/client/consul_vault/mesh_access.hpp"
#include "agent/client/consul_vault/socket_relay.hpp"

namespace drover::agent::external {

class MeshSockets {
public:
    [[nodiscard]] Result<void> open(const client::TaskKey& key, const MeshAccess::Socket& socket) {
        const std::lock_guard lock{mutex_};
        for (const auto& [other, use] : uses_) {
            if (other.allocation != key.allocation || use.first != socket.name) continue;
            uses_.emplace(key, use);
            return {};
        }
        return open_relay(socket.directory, socket.name, socket.target).map([&](const auto& relay) {
            uses_[key] = {socket.name, relay};
        });
    }

    void close(const client::TaskKey& key) {
        std::unique_lock lock{mutex_};
        const auto use = uses_.extract(key);
        lock.unlock();  // the relay waits for its last callback
    }

private:
    std::mutex mutex_;
    std::map<client::TaskKey, std::pair<std::string, std::shared_ptr<SocketRelay>>> uses_;
};

}  // namespace drover::agent::external
