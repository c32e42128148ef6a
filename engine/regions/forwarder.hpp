// Sends requests to this server or to another region. A read that gets no response is retried on
// another server. A write is retried only with proof that nothing was proposed, so it is never
// done twice.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/regions/context.hpp"

namespace drover::regions {

// The number of times that a request may cross regions. It ends a loop between two regions that
// each take the other for the authority.
inline constexpr std::uint32_t hops_max = 4;

class Forwarder {
public:
    using Handle = std::uint64_t;
    struct Options {
        bool as_server{};              // applies only in this region
        std::uint32_t level_needed{};  // applies only in other regions
    };
    using AllThen = std::function<void(const std::vector<ResponsePtr>&)>;

    Forwarder(const Context& context, Instant now) : context_{context}, started_{now} {}

    // Sends the request to the region that it names. `then` never runs within this call.
    Handle send(RequestPtr request, Options options, Then then);
    // Sends the request to a region that must be at feature level 4.
    Handle send_to(const std::string& region, schema::Request request, Then then);
    Handle send_as_server(schema::Request request, Then then);
    // Like send_to() for each request's own region. The responses have the order of the requests.
    void send_all(std::vector<schema::Request> requests, AllThen then);
    void cancel(Handle handle);

    void on(const CallEnded& ended);
    // Ends the calls to servers that the directory no longer counts as reachable.
    void end_lost_calls();
    // Starts the calls that are waiting.
    void dispatch();
    [[nodiscard]] bool has_waiting_calls() const { return !waiting_.empty(); }

    [[nodiscard]] bool is_open(Handle handle) const { return outgoing_.contains(handle); }
    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Outgoing {
        RequestPtr request;
        Options options;
        Then then;
        Instant began;
        CallId call{};  // 0 while it waits
        std::vector<Uuid> tried{};
        ResponsePtr last_failure{};
    };

    // Returns false if the request must wait for its region.
    bool start(Handle handle);
    CallId begin_call(Handle handle);
    void finish(Handle handle, ResponsePtr response);

    const Context& context_;
    Instant started_;
    std::map<Handle, Outgoing> outgoing_;
    std::map<CallId, Handle> calls_;
    std::set<Handle> waiting_;
    std::map<Uuid, Instant> failed_at_;  // of servers whose last call got no response
    std::uint64_t last_number_{};
};

}  // namespace drover::regions
