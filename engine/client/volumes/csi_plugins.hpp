// Watches the node's tasks that have a csi_plugin block: asks each for its capabilities when it has
// started, and probes its health from then on.
#pragma once

#include <map>
#include <set>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/volumes/csi_calls.hpp"

namespace drover::client {

class CsiPlugins {
public:
    void add(const Assignment& assignment, const Config& config);
    // Notes which of the allocation's plugin tasks run, and forgets those that have ended.
    void observe(const AllocationRunner& runner, const Turn& turn);
    // A task that this run of the agent has started must get healthy within its health_timeout.
    void note_started(const TaskKey& key, Instant now);
    // Adds task events, and restarts a plugin that has missed its health_timeout.
    void act_on(AllocationRunner& runner, Turn& turn);
    void wake(Instant now, std::set<Uuid>& allocations) const;

    void on(const CsiCallEnded& ended, Turn& turn);
    void advance(CsiStep& step);
    void add_to_report(const schema::CsiWork& work, const std::set<Uuid>& allocations,
                       schema::CsiReport& report) const;

    [[nodiscard]] bool empty() const { return plugins_.empty(); }
    // Both return null unless such a plugin is healthy.
    [[nodiscard]] const CsiEndpoint* node(const std::string& plugin) const;
    [[nodiscard]] const CsiEndpoint* controller(const std::string& plugin) const;
    [[nodiscard]] std::set<std::string> running_in(const Uuid& allocation) const;

private:
    // The next call. A healthy plugin stays at `probe`.
    enum class Stage : std::uint8_t {
        probe,
        info,
        services,
        controller_abilities,
        node_abilities,
        node_info,
        done
    };
    struct Plugin {
        CsiEndpoint endpoint;  // its attempt is 0 while the task does not run
        Duration health_timeout{};
        std::optional<bool> detach_fences{};  // as the csi_plugin block says
        std::optional<Instant> healthy_by{};
        Stage stage{};
        CsiCaller caller{};
        bool has_event{};

        void set_health(bool is_healthy, const std::string& description, const Turn& turn);
        [[nodiscard]] GrpcStatus read(const CsiCallEnded& ended);
        [[nodiscard]] Stage next_stage() const;
    };

    std::map<std::pair<Uuid, std::string>, Plugin> plugins_;  // by allocation and task
};

}  // namespace drover::client
