// Keeps the Region row, which holds the cluster's ID and names the authority, and moves the
// authority on an operator's request.
#pragma once

#include <set>
#include <string>

#include "engine/regions/forwarder.hpp"

namespace drover::regions {

class AuthorityKeeper {
public:
    AuthorityKeeper(const Context& context, Forwarder& forwarder)
        : context_{context}, forwarder_{forwarder} {}

    // Does nothing unless this server leads.
    void step();
    // Without `force` the present authority hands over, and no write is lost. With it, the new
    // authority takes over with what it has.
    void move(schema::Request request, const Then& reply);
    // Fails unless the asking region may replicate from this one.
    [[nodiscard]] Result<void> check_serves(const schema::ReplicationQuery& query) const;

private:
    void write_row();
    void announce(const schema::Authority& authority);
    [[nodiscard]] Result<void> check_handover(const std::string& target) const;
    [[nodiscard]] std::uint64_t highest_epoch() const;

    const Context& context_;
    Forwarder& forwarder_;
    bool is_writing_{};
    bool has_warned_{};
    Instant next_write_{}, next_announcement_{};
    std::set<std::string> announcing_;  // regions with a request in flight
};

}  // namespace drover::regions
