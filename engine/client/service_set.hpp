// The services that one allocation offers now, and their checks. A task's services exist while it
// runs; a group's from the moment that its network stands until it begins to stop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/client/assignment.hpp"
#include "engine/client/check.hpp"
#include "engine/client/lifecycle.hpp"
#include "engine/client/service_plan.hpp"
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

// All that the services of an allocation follow from, beside its assignment.
struct Serving {
    bool is_group_open{};
    std::vector<ServingTask> tasks;  // that run, and are not about to be stopped
    std::shared_ptr<const schema::Node> node;
    std::uint64_t assignment_revision{};

    friend bool operator==(const Serving&, const Serving&) = default;
};

class ServiceSet {
public:
    // `is_resumed`: an earlier life of the agent may have registered its services.
    explicit ServiceSet(bool is_resumed) : is_resumed_{is_resumed} {}

    // Returns the problems that are new.
    [[nodiscard]] std::vector<std::string> follow(Serving serving, const Assignment& assignment,
                                                  Turn& turn);
    // False until follow() was called.
    [[nodiscard]] bool is_known() const { return serving_.has_value(); }

    // Both return whether a status has changed, or a check wants a restart.
    [[nodiscard]] bool probe_due(Turn& turn);
    [[nodiscard]] bool on(const ProbeEnded& news, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    // Those that want their tasks restarted, until the tasks stop.
    [[nodiscard]] std::vector<CheckTargetPtr> failed_for_good() const;
    // Why the allocation is not healthy; empty where its services are no reason.
    [[nodiscard]] std::string complaint() const;
    // Those with provider "nomad".
    void report(schema::ServiceReport& report) const;
    [[nodiscard]] std::vector<CheckSummary> checks() const;

private:
    void follow_checks(Turn& turn);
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
