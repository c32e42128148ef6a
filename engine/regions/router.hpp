// Decides where an incoming request goes: to this server, to the region that it names, to the
// authority, or to all regions of a job.
#pragma once

#include <list>
#include <map>

#include "engine/base/invariant.hpp"
#include "engine/regions/authority.hpp"
#include "engine/regions/multiregion_jobs.hpp"

namespace drover::regions {

class Router {
public:
    Router(const Context& context, Forwarder& forwarder, AuthorityKeeper& authority, Prng prng)
        : context_{context},
          forwarder_{forwarder},
          authority_{authority},
          jobs_{context, forwarder, prng} {}

    void on(const RequestReceived& received);
    void on(const RequestAbandoned& abandoned);
    // Responds to the forwarded writes that have been replicated, or have waited long enough.
    void step();

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Open {
        std::size_t bytes{};
        Forwarder::Handle handle{};  // 0 for a write in several steps, which is never cancelled
    };
    struct Replicating {
        ResponsePtr response;
        Instant deadline;
        Then reply;
    };

    [[nodiscard]] Result<void> admit(const RequestReceived& received) const;
    Forwarder::Handle route(const RequestReceived& received, const Then& reply);
    Forwarder::Handle serve_replication(schema::Request request, const Then& reply);
    void write_at_authority(schema::Request request, Origin origin, const Then& reply);
    void delete_name(const RequestPtr& request, const Then& reply);
    void close(Ticket ticket);

    const Context& context_;
    Forwarder& forwarder_;
    AuthorityKeeper& authority_;
    MultiregionJobs jobs_;
    std::map<Ticket, Open> open_;
    std::size_t open_bytes_{};
    std::list<Replicating> replicating_;
};

}  // namespace drover::regions
