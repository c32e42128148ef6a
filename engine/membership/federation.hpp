// Tracks the servers of all regions. It receives the same inputs as the join handshake, but only
// exchanges Hello messages and plays no part in forming or joining a cluster. Each server sends
// Hello directly to every other one, and says in it whom it has heard. A server has therefore
// failed only when no other server hears it.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/membership/boundary.hpp"

namespace drover::schema {
class ServerStatus;
class Sighting;
}  // namespace drover::schema

namespace drover::membership {

using StatusPtr = std::shared_ptr<const schema::ServerStatus>;

struct RemoteServer {
    Card card;
    bool is_alive{};      // some server hears it
    bool is_reachable{};  // this server hears it
    bool has_left{};      // by force-leave
    bool is_pruned{};     // it has left, and is no longer listed
    std::string cluster_id{};
    StatusPtr status{};  // null until it has sent one; releases before 0.4.0 never do

    friend bool operator==(const RemoteServer&, const RemoteServer&) = default;
};

class Federation {
public:
    static constexpr Duration greeting_interval = std::chrono::seconds{3};
    static constexpr Duration unreachable_after = std::chrono::seconds{7};
    static constexpr Duration failed_after = std::chrono::seconds{15};
    static constexpr Duration forgotten_after = std::chrono::hours{72};
    static constexpr std::size_t servers_max = 256;  // also limits servers known only from others

    // `remembered` are the servers known before a restart. They count as failed until they are
    // heard.
    Federation(Card self, const std::vector<RemoteServer>& remembered, Instant now);

    // `own_region` lists the other servers of this region, which are included in each Hello.
    void step(Instant now, const Input& input, const std::vector<Card>& own_region,
              std::vector<Effect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
    // The next step sends the status, unless only the progress of replication has changed.
    void set_status(Instant now, StatusPtr status);
    // Marks the server as left, here and then on all others. If it still runs, its next Hello
    // undoes that.
    void force_leave(Instant now, const std::string& name, bool prunes);

    // Returns the other servers, sorted by ID. Those of this region are among them once they
    // gossip.
    [[nodiscard]] std::vector<RemoteServer> servers() const;
    // Changes whenever the result of servers() does.
    [[nodiscard]] std::uint64_t version() const { return version_; }

private:
    using Addresses = std::set<std::string>;
    struct Known {
        RemoteServer server;
        Instant heard;  // by any server; in `named_`, when another server first named this one
        Instant heard_here{};
        Instant left{};
    };

    // These return the addresses to send Hello to immediately.
    [[nodiscard]] Addresses hear(Instant now, const Hello& hello, std::vector<Effect>& effects);
    [[nodiscard]] Addresses learn_cards(Instant now, const std::vector<Card>& cards);
    [[nodiscard]] Addresses begin_round(Instant now, const std::vector<Card>& own_region);

    void learn(Instant now, const schema::Sighting& sighting, std::vector<Effect>& effects);
    void mark_alive(Known& known, Instant heard, std::vector<Effect>& effects);
    void mark_left(Known& known, Instant left, bool prunes);
    void expire(Instant now, std::vector<Effect>& effects);
    void greet(Instant now, const Addresses& addresses, bool is_round,
               const std::vector<Card>& own_region, std::vector<Effect>& effects) const;
    [[nodiscard]] bool is_federated() const;

    Card self_;
    StatusPtr status_;
    std::map<Uuid, Known> known_, named_;
    Instant next_round_;
    std::uint64_t version_{1};
};

}  // namespace drover::membership
