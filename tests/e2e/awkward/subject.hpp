// The cluster under test: three servers and one node with ACLs enabled, holding an object of every
// kind for requests to refer to.
#pragma once

#include <map>
#include <string>

#include "tests/e2e/awkward/raw_http.hpp"
#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::awkward {

// The methods throw if the cluster fails an operation.
class TargetCluster {
public:
    TargetCluster();

    // Starts the agents and creates the standard objects.
    void bootstrap();
    // Recreates the standard objects, which requests may have changed or deleted.
    void prepare();
    // Replaces each <placeholder> in the text. <serial> and <slot> advance whenever the text
    // contains <serial>.
    [[nodiscard]] std::string expand(std::string text);
    // Sends the request with the management token, unless the request already has a token header.
    [[nodiscard]] RawResponse send(const cluster::Machine& to, RawRequest request,
                                   std::chrono::milliseconds timeout = cluster::patience);
    void wait_for_evaluation(const std::string& id);
    // Returns the name of an agent that has exited, or an empty string if all are running.
    [[nodiscard]] std::string exited_agent();

    void restart_every_agent();
    void save_and_restore_snapshot();
    // Returns the number of jobs purged.
    std::size_t purge_every_job();

    cluster::Cluster cluster;

private:
    void start(cluster::Machine& machine);
    // Retries the request until the status is 200.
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
