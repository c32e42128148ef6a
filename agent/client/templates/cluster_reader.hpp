// Builds one task's lookups of services and variables in this cluster. Services are read with the
// node's credentials. Variables are read with the task's workload identity, so that its ACL
// policies apply.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "agent/client/templates/lookup.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent::lookups {

// Sends a request to any server, and returns a function that cancels it. `reply` is called at most
// once, with a response or with the reason why there is none.
using AskCluster = std::function<std::function<void()>(
    client::RequestPtr request, Duration timeout,
    std::function<void(client::ResponsePtr, std::string reason)> reply)>;

inline constexpr const char* cluster_key_prefix = "nomad";  // of each Lookup that is made here

// The settings that all tasks of a node share.
struct ClusterAccess {
    AskCluster ask;
    std::string region;
    std::string node_id, node_secret;
    Duration wait{};  // the wait time of a blocking query
    TemplateRetry retry{};
};

// Workloads that differ only in their allocation have the same permissions and share their lookups.
struct Workload {
    std::string allocation, namespace_, job, group, task;
    std::vector<std::string> tasks_with_services{};  // in the same group
    bool is_adopted{};  // Nomad has started its process, and rendered its files
};

class ClusterReader : public std::enable_shared_from_this<ClusterReader> {
public:
    enum class VariableForm : std::uint8_t {
        whole,      // {Namespace, Path, ..., Items}
        items,      // only the items
        existence,  // a boolean, so the template never waits for the variable
    };

    ClusterReader(std::shared_ptr<const ClusterAccess> access, Workload workload)
        : access_{std::move(access)}, workload_{std::move(workload)} {}

    [[nodiscard]] const std::string& region() const { return access_->region; }
    [[nodiscard]] const std::string& own_namespace() const { return workload_.namespace_; }

    [[nodiscard]] bool is_adopted() const { return workload_.is_adopted; }

    // The value lists all instances, sorted by id. Status and Weight are the last two members of
    // each instance.
    [[nodiscard]] Lookup service(const std::string& name);
    // `instance` must be an element of the value of service().
    [[nodiscard]] bool is_of_own_group(const schema::JsonValue& instance) const;
    [[nodiscard]] Lookup services();
    [[nodiscard]] Lookup variable(const std::string& space, const std::string& path,
                                  VariableForm form);
    // If `needs_one` is set, an empty list counts as a missing value.
    [[nodiscard]] Lookup variables(const std::string& space, const std::string& prefix,
                                   bool needs_one);

private:
    using Convert = std::function<Result<Fetched>(const schema::Response& response)>;
    using OnToken = std::function<void(const Result<std::string>& token)>;

    [[nodiscard]] Fetch as_node(schema::Request query, Convert convert);
    [[nodiscard]] Fetch as_task(schema::Request query, Convert convert);
    [[nodiscard]] std::string rights() const;
    [[nodiscard]] std::string denial(const std::string& path) const;
    void with_token(OnToken then);
    void on_token(const Result<std::string>& token);
    void discard_token();

    const std::shared_ptr<const ClusterAccess> access_;
    const Workload workload_;
    std::mutex mutex_;  // guards the members below
    std::string token_;
    std::vector<OnToken> awaiting_token_;
};

}  // namespace drover::agent::lookups
