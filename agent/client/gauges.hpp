// Collects the metrics of a node, its host and its tasks. The values come from the stored client
// records and from /proc, so the engine is not queried and does not have to unpack idle
// allocations.
#pragma once

#include <functional>
#include <future>
#include <map>

#include "agent/config/telemetry.hpp"
#include "agent/metrics/series.hpp"

namespace drover::schema {
class TaskState;
}
namespace drover::client::records {
struct StoredAllocation;
}
namespace drover::agent {
class ClientHost;
}

namespace drover::agent::metrics {

// This class is not thread-safe.
class NodeGauges {
public:
    // Asks the servers whether the node is "eligible" or "ineligible". The result is empty if no
    // server answers.
    using AskEligibility = std::function<std::future<std::string>()>;

    NodeGauges(ClientHost& client, Telemetry telemetry, AskEligibility ask_eligibility);

    // The call may block on a container runtime.
    void gather(Report& to);

private:
    struct Pass;
    // User and system CPU time, and the elapsed time, all in seconds.
    struct Spent {
        double user{}, system{}, passed{};
    };

    void learn_eligibility(Instant now);
    void gather_host(Pass& pass);
    [[nodiscard]] const char* waiting_state(const Pass& pass,
                                            const client::records::StoredAllocation& stored) const;
    [[nodiscard]] LabelsPtr labels_of_task(Pass& pass,
                                           const client::records::StoredAllocation& stored,
                                           const std::string& task) const;
    void gather_allocation(Pass& pass, const client::records::StoredAllocation& stored);
    void gather_use(Pass& pass, pid_t pid, const LabelsPtr& labels);
    void count_task(Pass& pass, const schema::TaskState& state, const LabelsPtr& labels);
    // Returns the user and system CPU percentages since an earlier collection. Without an earlier
    // sample, the percentages cover the whole lifetime.
    [[nodiscard]] std::pair<double, double> percent(Pass& pass, const std::string& key, Spent now);

    ClientHost& client_;
    const Telemetry telemetry_;
    const AskEligibility ask_eligibility_;
    std::string eligibility_;
    std::future<std::string> pending_eligibility_;
    Instant next_request_at_;
    std::map<std::string, Spent> older_, newer_;  // two samples, at least a second apart
    Instant newer_at_;
    std::map<std::pair<std::string, Labels>, Series> counters_;  // for the tasks on this node
};

}  // namespace drover::agent::metrics
