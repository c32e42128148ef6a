// Runs on the leader of a replica. It holds one blocking query open at the authority, and writes
// each update to its own log.
#pragma once

#include <deque>
#include <optional>

#include "engine/base/invariant.hpp"
#include "engine/regions/forwarder.hpp"
#include "engine/schema/federation.pb.h"

namespace drover::regions {

class Replicator {
public:
    Replicator(const Context& context, Forwarder& forwarder)
        : context_{context}, forwarder_{forwarder} {}

    void step();
    // Returns nothing unless this server leads a replica.
    [[nodiscard]] std::optional<schema::ReplicationStatus> status() const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    // Lasts while this server leads and follows the same authority.
    struct Session {
        schema::Region region;  // as this server has last read or written it
        Instant confirmed;      // when the replica was last known to be current
        Instant next_query;
        // The first round writes an entry even if nothing has changed. The entry invalidates the
        // batches of earlier sessions that may still be in flight.
        bool needs_fence{true};
        std::uint64_t position{};  // 0 asks for everything
        std::optional<Forwarder::Handle> query{};
        std::optional<Forwarder::Handle> write{};
        std::deque<schema::RegionChange> batches{};
        ResponsePtr update{};  // the one that `batches` come from
        std::string problem{};
        std::vector<std::string> kept{};
    };

    void begin_session(const schema::Region& region);
    void end_session();
    void query();
    void on_update(const ResponsePtr& response);
    void write_next_batch();
    void end_round();
    void retry_later(std::string problem);

    const Context& context_;
    Forwarder& forwarder_;
    std::unique_ptr<Session> session_;
    std::uint32_t level_{};
};

}  // namespace drover::regions
