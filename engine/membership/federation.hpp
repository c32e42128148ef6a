// Tracks the servers of other regions. It receives the same inputs as the join handshake, but only
// exchanges Hello messages and plays no part in forming or joining a cluster. Each server sends
// Hello directly to every remote server, and lists only those that it has received a Hello from.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/membership/boundary.hpp"

namespace drover::membership {

struct RemoteServer {
    Card card;
    bool is_alive{};
};

class Federation {
public:
    static constexpr Duration greeting_interval = std::chrono::seconds{3};
    static constexpr Duration failed_after = std::chrono::seconds{15};
    static constexpr Duration forgotten_after = std::chrono::hours{72};
    static constexpr std::size_t servers_max = 256;  // also limits servers known only from others

    // `remembered` are the servers known before a restart. They count as failed until they send
    // Hello.
    Federation(Card self, const std::vector<Card>& remembered, Instant now);

    // `own_region` lists the other servers of this region, which are included in each Hello.
    void step(Instant now, const Input& input, const std::vector<Card>& own_region,
              std::vector<Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
    // Removes a server from the list. If it still runs, its next Hello adds it again.
    void forget(const std::string& name, std::vector<Effect>& effects);

    // Returns the remote servers, sorted by ID.
    [[nodiscard]] std::vector<RemoteServer> servers() const;

private:
    struct Known {
        RemoteServer server;
        Instant heard;  // last Hello, or when another server first named this one
    };

    // Returns the addresses to send Hello to immediately.
    [[nodiscard]] std::vector<std::string> hear(Instant now, const Hello& hello,
                                                std::vector<Effect>& effects);
    [[nodiscard]] std::vector<std::string> begin_round(Instant now, std::vector<Effect>& effects);

    Card self_;
    std::map<Uuid, Known> greeted_by_, named_;
    Instant next_round_;
};

}  // namespace drover::membership
