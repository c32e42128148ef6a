// The servers of other regions. It runs beside the handshake, on the same inputs, and only greets:
// nothing that it knows takes part in forming or joining a cluster. Every server greets every
// server of another region itself, and lists only those that have greeted it.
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
    static constexpr std::size_t servers_max = 256;  // and as many that others have named

    // `remembered` are the servers of an earlier run; they count as failed until they greet.
    Federation(Card self, const std::vector<Card>& remembered, Instant now);

    // `own_region` are the other servers of this region: greetings name them.
    void step(Instant now, const Input& input, const std::vector<Card>& own_region,
              std::vector<Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
    // A server that still runs is listed again with its next greeting.
    void forget(const std::string& name, std::vector<Effect>& effects);

    // Ascending by id.
    [[nodiscard]] std::vector<RemoteServer> servers() const;

private:
    struct Known {
        RemoteServer server;
        Instant heard;  // of a server that was only named: when that first happened
    };

    // Returns the addresses to greet at once.
    [[nodiscard]] std::vector<std::string> hear(Instant now, const Hello& hello,
                                                std::vector<Effect>& effects);
    [[nodiscard]] std::vector<std::string> begin_round(Instant now, std::vector<Effect>& effects);

    Card self_;
    std::map<Uuid, Known> greeted_by_, named_;
    Instant next_round_;
};

}  // namespace drover::membership
