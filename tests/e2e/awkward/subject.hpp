// The cluster under test: three servers and a node with access control, and objects of every kind
// for requests to name.
#pragma once

#include <map>
#include <string>

#include "tests/e2e/awkward/raw_http.hpp"
#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::awkward {

// Its functions throw where the cluster does not do what is asked.
class Subject {
public:
    Subject();

    // Starts the agents, and makes the objects.
    void bootstrap();
    // Makes the objects again that requests have changed or deleted.
    void prepare();
    // The text with each <name> replaced; <serial> and <slot> change with every call.
    [[nodiscard]] std::string filled(std::string text);
    // With the management token, unless the request has a token header of its own.
    [[nodiscard]] RawAnswer send(const cluster::Machine& to, RawRequest request,
                                 std::chrono::milliseconds timeout = cluster::patience);
    void wait_for_evaluation(const std::string& id);
    // The name of an agent that has ended; empty while all run.
    [[nodiscard]] std::string lost_agent();

    void restart_every_agent();
    void save_and_restore_snapshot();
    // Returns their number.
    std::size_t purge_every_job();

    cluster::Cluster cluster;

private:
    void start(cluster::Machine& machine);
    // Retries until the answer is 200.
    cluster::Json call(const std::string& method, const std::string& target,
                       const std::string& body = {});
    void prepare_access();
    void prepare_jobs();
    [[nodiscard]] std::string parsed_job(const std::string& file);

    std::map<std::string, std::string> names_;
    std::string token_;
    std::uint64_t serial_{};
};

}  // namespace drover::agent::awkward
