// The sending side of ephemeral disk migrations. It keeps an ended allocation from garbage
// collection until its replacement has the data or has given up (data_migrations.hpp). The node
// learns that from the servers: it watches the ended allocation, and then the replacement.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/base/invariant.hpp"
#include "engine/client/post.hpp"

namespace drover::client {

class AllocationRunner;

// Takes the response to a query for a replacement. Returns nullopt if the query must be repeated.
[[nodiscard]] std::optional<bool> replacement_awaits_data(const schema::Response& response);

class DataHandovers {
public:
    // Begins a handover when an allocation with data to migrate has ended.
    void observe(const AllocationRunner& runner, const Turn& turn);
    void forget(const Uuid& allocation);
    [[nodiscard]] bool holds(const Uuid& allocation) const { return open_.contains(allocation); }

    // Returns true if a handover has ended.
    bool advance(Post& post, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    // Returns true if the event belongs to a request that this class sent.
    bool on(const ResponseReceived& event, Turn& turn);

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Handover {
        std::string namespace_;
        Instant next_at;  // when the next request is due
        Instant ends_at;  // extended whenever the servers show a waiting replacement
        std::optional<Uuid> replacement{};
        std::optional<Ticket> ticket{};
        std::uint64_t index{};  // of the last response
    };

    // Returns the handover that sent this request, or null. Its next request is due after `pause`.
    [[nodiscard]] Handover* end_request(Ticket ticket, Duration pause, Turn& turn);

    std::map<Uuid, Handover> open_;
    std::set<Uuid> begun_;
};

}  // namespace drover::client
