// The addresses that an agent listens on and advertises, and its server's metadata, which holds
// them. The advertised addresses follow this machine's; the listeners stay where they started.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "engine/base/uuid.hpp"
#include "engine/server/server.hpp"
#include "io/net/interface_watch.hpp"

namespace drover::agent {

class OwnAddresses {
public:
    enum class Change : std::uint8_t {
        none_left,  // the old addresses are advertised until a new one appears
        same_advertised,
        moved
    };
    using OnChange = std::function<void(Change)>;

    // `config` must outlive this object.
    explicit OwnAddresses(const Config& config) : config_{config} {}

    // ---- for the thread that starts and stops the agent, in this order

    [[nodiscard]] Result<void> choose();
    void describe_server(const Uuid& id, std::uint64_t raft_id);
    [[nodiscard]] const io::Interfaces& interfaces() const { return interfaces_; }
    // `on_change` runs on the watch's strand, when current() and self() have their new values.
    void watch(OnChange on_change);
    // `on_change` is not called after this returns.
    void stop_watching() { watch_.reset(); }

    // ---- for any thread

    [[nodiscard]] Addressing current() const;
    // Returns null on an agent without a server.
    [[nodiscard]] server::ServerInfoPtr self() const;
    // `publish` runs under the lock, so that it cannot overwrite a later change of the addresses.
    void set_schedulers(std::uint32_t count,
                        const std::function<void(server::ServerInfoPtr)>& publish);

private:
    void interfaces_changed(const io::Interfaces& now, const OnChange& on_change);

    const Config& config_;
    io::Interfaces interfaces_;  // after watch(), only the watch's strand uses it
    mutable std::mutex mutex_;   // guards the next two members, which change together
    Addressing addressing_;
    server::ServerInfoPtr self_;
    std::unique_ptr<io::InterfaceWatch> watch_;
};

}  // namespace drover::agent
