// The current services of one allocation, and their checks. A task's services exist while the task
// runs. A group's services exist from when its network is ready until the group begins to stop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/records/assignment.hpp"
#include "engine/client/services/check.hpp"
#include "engine/client/services/service_plan.hpp"
#include "engine/client/task/lifecycle.hpp"
#include "engine/schema/catalog.pb.h"

namespace drover::client {

struct ServingTask {
    std::string name;
    TaskKind kind{};
    std::uint64_t attempt{};
    DriverNetworkPtr network{};
    VariablesPtr variables{};

    friend bool operator==(const ServingTask&, const ServingTask&) = default;
};

// The inputs, besides the assignment, that determine an allocation's services.
struct Serving {
    bool is_group_open{};
    std::vector<ServingTask> tasks;  // running tasks that are not about to be stopped
    std::shared_ptr<const schema::Node> node;
    std::uint64_t assignment_revision{};

    friend bool operator==(const Serving&, const Serving&) = default;
};

class ServiceSet {
public:
    // `is_resumed` is true if the services may have been registered before an agent restart.
    explicit ServiceSet(bool is_resumed) : is_resumed_{is_resumed} {}

    // Updates the services to match `serving`, and returns the problems that are new.
    [[nodiscard]] std::vector<std::string> reconcile(Serving serving, const Assignment& assignment,
                                                     Turn& turn);
    // False until the services have been computed for the first time.
    [[nodiscard]] bool is_known() const { return serving_.has_value(); }

    // Both return whether a status has changed, or a check wants a restart.
    [[nodiscard]] bool probe_due(Turn& turn);
    [[nodiscard]] bool on(const ProbeEnded& event, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    // Returns the checks that demand a restart. A check stays in the list until its tasks stop.
    [[nodiscard]] std::vector<CheckTargetPtr> needing_restart() const;
    // Returns why the services make the allocation unhealthy, or an empty string if they do not.
    [[nodiscard]] std::string complaint() const;
    // Names a check that keeps the allocation from serving, and is empty if none does. Returns
    // nothing while a result is unknown, as after a restart of the agent.
    [[nodiscard]] std::optional<std::string> failing_check() const;
    [[nodiscard]] bool has_checks() const { return !checks_.empty(); }
    // Adds the services whose provider is "nomad" to `report`.
    void report(schema::ServiceReport& report) const;
    [[nodiscard]] std::vector<CheckSummary> checks() const;

private:
    void reconcile_checks(Turn& turn);
    void announce(const Uuid& allocation, Turn& turn);
    template <class Change>
    bool change_check(const std::string& id, Check& check, Change change);

    bool is_resumed_;
    bool has_announced_{};
    std::optional<Serving> serving_;
    std::vector<ServiceInstancePtr> instances_;
    std::vector<ServiceProblem> problems_;
    std::map<std::string, Check> checks_;  // by id
    std::set<std::pair<Instant, std::string>> due_;
    std::uint64_t probes_{};
};

}  // namespace drover::client
