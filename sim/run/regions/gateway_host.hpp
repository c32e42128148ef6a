// Runs the region gateway and the Federation of one simulated server. A server of an earlier
// release has no gateway, and its Hello messages carry no gossip.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "engine/regions/gateway.hpp"
#include "sim/run/regions/wan.hpp"

namespace drover::sim {

class GatewayHost {
public:
    // The response is null if the server has crashed.
    using Reply = std::function<void(const regions::ResponsePtr&)>;

    GatewayHost(Wan& wan, ServerPlace place);

    void start();
    void stop();
    // Runs after each step of the server.
    void step();
    // Greets the other server, as `server join` does, until a Hello from its region has arrived.
    void join(ServerPlace other);
    void ask(const regions::RequestPtr& request, regions::Origin origin, const Reply& reply);
    void force_leave(const std::string& name);

    [[nodiscard]] bool runs() const { return process_ != nullptr; }
    [[nodiscard]] ServerProcess& server() const { return world().servers[place_.server]; }
    [[nodiscard]] const std::vector<membership::RemoteServer>& members() const { return members_; }
    // Returns null if the server has no gateway.
    [[nodiscard]] membership::StatusPtr status() const {
        return runs() ? process_->status : nullptr;
    }

private:
    struct Process {
        membership::Federation federation;
        std::vector<membership::Card> own_region;
        std::optional<regions::Gateway> gateway{};
        membership::StatusPtr status{};
        std::uint64_t members_version{};
        std::optional<Instant> wake_at{};
        std::map<regions::Ticket, Reply> replies{};
    };

    [[nodiscard]] World& world() const { return *wan_.regions[place_.cluster].world; }
    [[nodiscard]] membership::Card card() const;
    // Runs `work` after the delay and after any pause, unless the process has ended by then.
    void later(Duration delay, std::function<void()> work);
    void tell(regions::Input input);
    void end_call(std::uint64_t incarnation, Duration delay, regions::CallEnded ended);
    void step_gateway(std::span<const regions::Input> inputs);
    void step_federation(const membership::Input& input);
    void send_hello(ServerPlace to, membership::Hello hello);
    void wake_later();
    void ask_server(const schema::Request& request, bool as_server, const Reply& reply);
    void ask_remote(const regions::AskRemote& ask);
    void respond(regions::Ticket ticket, const regions::ResponsePtr& response);

    Wan& wan_;
    ServerPlace place_;
    Prng prng_;
    std::unique_ptr<Process> process_;
    std::uint64_t incarnation_{};
    regions::Ticket last_ticket_{};
    std::vector<membership::RemoteServer> members_;  // survives a crash, like the agent's file
};

}  // namespace drover::sim
