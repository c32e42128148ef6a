// The check "pacing": one agent process sends its heartbeats in time, backs off after failures,
// does not poll, and does not repeat what the servers have acknowledged.
#pragma once

#include <map>
#include <string>
#include <tuple>

#include "sim/checks/tasks/allocation_step.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class RequestPacing {
public:
    void judge(World& world, const NodeProcess& node, const AgentStep& step, Instant now);
    // The node cannot tell such a step from a suspension, so it sends a heartbeat at once.
    void clock_stepped_ahead();

private:
    using Subject = std::tuple<int, int, std::string>;  // kind of request and query, and the object
    struct Stream {
        client::RequestPtr request;  // the latest one
        client::Ticket ticket{};
        std::uint64_t index{};  // of the latest response
        // Each request without progress books the time that should have passed before it.
        Duration next_gap{};
        Instant booked_until{};
        bool is_failing{};
    };

    void ended(client::Ticket ticket, const schema::Response* response, Instant now);
    // Returns what is wrong with the request, or null.
    [[nodiscard]] const char* sent(const client::SendRequest& effect, Instant now);

    [[nodiscard]] bool calls_for_reports(const schema::Response& response);
    [[nodiscard]] bool calls_for_full_list(const schema::Response& response);
    [[nodiscard]] bool repeats_needlessly(const schema::Request& request, Instant now);

    struct Content {
        std::uint64_t hash{};
        Instant sent_at{};
        int repetitions{};
    };

    std::map<Subject, Stream> streams_;
    // The latest report of each allocation, and of volumes, since the servers last called for them.
    std::map<std::string, Content> reported_;
    std::uint64_t catalog_epoch_{}, restore_index_{};
    int full_lists_{};  // since the latest failure, restore, registration, removal or clock step
    bool knows_final_level_{};  // no higher one changes how a node stores its allocations
    Instant heartbeat_due_ = task_model::never;
    Instant registration_due_{};  // if the servers may have forgotten the node
};

}  // namespace drover::sim
