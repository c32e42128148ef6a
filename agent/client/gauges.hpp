// The metrics of a node, its machine and its tasks. They come from the node's stored records and
// from /proc, so the engine is not asked and its resting allocations stay packed.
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

// One thread at a time may use it.
class NodeGauges {
public:
    // Asks the servers whether the node is "eligible" or "ineligible". Empty where none tells.
    using AskEligibility = std::function<std::future<std::string>()>;

    NodeGauges(ClientHost& client, Telemetry telemetry, AskEligibility ask_eligibility);

    // It may wait for a container engine.
    void gather(Report& to);

private:
    struct Pass;
    // Seconds on a processor, and the seconds that have passed in all.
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
    void gather_use(Pass& pass, int pid, const LabelsPtr& labels);
    void count_task(Pass& pass, const schema::TaskState& state, const LabelsPtr& labels);
    // Percent of user and system time since an earlier gathering, or else since the beginning.
    [[nodiscard]] std::pair<double, double> percent(Pass& pass, const std::string& key, Spent now);

    ClientHost& client_;
    const Telemetry telemetry_;
    const AskEligibility ask_eligibility_;
    std::string eligibility_;
    std::future<std::string> told_eligibility_;
    Instant next_question_;
    std::map<std::string, Spent> older_, newer_;  // at least a second apart
    Instant newer_at_;
    std::map<std::pair<std::string, Labels>, Series> counters_;  // of the tasks that are held
};

}  // namespace drover::agent::metrics
