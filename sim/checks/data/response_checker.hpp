// In a scenario with tenants, follows the requests of all users, and has each response judged with
// the states and times that may have decided it.
#pragma once

#include <map>
#include <optional>

#include "engine/state/view.hpp"
#include "sim/model/access/store.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class ResponseChecker final : public Observer {
public:
    explicit ResponseChecker(const Scenario& scenario);

    void request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                      std::uint32_t server, const schema::Request& request) override;
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void request_closed(World& world, std::uint64_t id, const schema::Response* response) override;
    void servers_replaced(World& world) override;

private:
    struct OpenRequest {
        server::RequestPtr request;
        std::uint32_t server{};
        std::uint64_t sent_at{};     // the newest applied index
        std::uint64_t leaders_at{};  // the lowest applied index of a server that acted as leader
        WallTime earliest, latest;   // for a query, both are the time of its server's last step
        Instant sent_time;           // on its server's clock
        bool has_arrived{};
        std::uint64_t parked_at{};
        std::optional<Instant> replaced_at{};
        std::optional<std::uint64_t> read_at{};  // the index of the state that answers a query
    };

    // Returns nothing if one of the states is no longer known, or is of an earlier feature level.
    [[nodiscard]] std::vector<const model::access::Store*> stores(World& world, std::uint64_t first,
                                                                  std::uint64_t last);

    bool is_active_, has_acl_;
    std::vector<std::uint64_t> applied_;  // by server
    std::map<std::uint64_t, OpenRequest> open_;
    std::map<std::uint64_t, model::access::Store> cached_stores_;  // by index
};

}  // namespace drover::sim
