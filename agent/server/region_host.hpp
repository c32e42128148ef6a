// Hosts the region gateway (engine/regions) on the server's thread. It connects the gateway to the
// server's front end and to the serf port, and decides nothing.
#pragma once

#include <functional>
#include <map>
#include <mutex>

#include "agent/server/keyring/front_end.hpp"
#include "agent/server/membership/join.hpp"
#include "agent/streams/stream_route.hpp"
#include "engine/regions/directory.hpp"
#include "engine/regions/gateway.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::agent {

// This class is thread-safe.
class RegionHost {
public:
    // Steps the gateway with the input, later and on the server's thread.
    using Deliver = std::function<void(regions::Input)>;

    RegionHost(std::string region, FrontEnd& front_end, Deliver deliver)
        : region_{std::move(region)}, front_end_{front_end}, deliver_{std::move(deliver)} {}

    // `join` must live until it is replaced by null.
    void connect(Join* join);
    void set_members(std::vector<membership::RemoteServer> servers);
    // Tells a gateway that has just started about the members.
    void deliver_members();
    void carry_out(regions::Effect& effect);

    RequestHandle ask(server::RequestPtr request, regions::Origin origin, OnResponse on_response);
    // Returns false if the handle does not come from ask().
    bool abandon(RequestHandle handle);

    [[nodiscard]] Result<StreamRoute> route_stream(const std::string& region,
                                                   const std::string& opening) const;
    [[nodiscard]] regions::Directory directory() const;
    [[nodiscard]] membership::StatusPtr status() const;
    [[nodiscard]] schema::RegionSummaries summaries(membership::Card self) const;
    // Adds the servers of other regions, and what they know about this region's.
    void complete(schema::MemberList& list) const;

private:
    // The engine's tickets never reach this bit, and the front end uses the one above it.
    static constexpr RequestHandle ticket_bit = RequestHandle{1} << 62U;
    struct Call {
        std::uint64_t handle{};
        bool is_remote{};
    };

    void ask_local(const regions::AskLocal& ask);
    void ask_remote(const regions::AskRemote& ask);
    void track(regions::CallId call, const std::function<Call()>& start);
    void end(regions::CallEnded ended);
    void cancel(regions::CallId call);
    void respond(regions::Ticket ticket, server::ResponsePtr response);

    const std::string region_;
    FrontEnd& front_end_;
    const Deliver deliver_;

    mutable std::mutex
        join_mutex_;  // is held during each use of `join_`, and taken before `mutex_`
    Join* join_{};

    mutable std::mutex mutex_;  // guards the members below
    std::vector<membership::RemoteServer> members_;
    membership::StatusPtr status_ = std::make_shared<const schema::ServerStatus>();
    std::map<regions::Ticket, OnResponse> waiting_;
    regions::Ticket last_ticket_{ticket_bit};
    std::map<regions::CallId, Call> calls_;
};

}  // namespace drover::agent
