// The lookups that this cluster's servers answer, for one task. Services are read as the node.
// Variables are read with the task's workload identity, so that its policies hold.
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

// Asks some server, and returns what abandons the request. The reply is called at most once, with a
// response or with a reason for none.
using AskCluster = std::function<std::function<void()>(
    client::RequestPtr request, Duration timeout,
    std::function<void(client::ResponsePtr, std::string reason)> reply)>;

// The same for all tasks of a node.
struct ClusterAccess {
    AskCluster ask;
    std::string region;
    std::string node_id, node_secret;
    Duration wait{};  // of a blocking query
    TemplateRetry retry{};
};

// Tasks that agree in all but the allocation have the same rights, and share their lookups.
struct Workload {
    std::string allocation, namespace_, job, group, task;
    std::vector<std::string> tasks_with_services{};  // of the group
};

class ClusterReader : public std::enable_shared_from_this<ClusterReader> {
public:
    enum class VariableForm : std::uint8_t {
        whole,      // {Namespace, Path, ..., Items}
        items,      // the items alone
        existence,  // a boolean, which is never missing
    };

    ClusterReader(std::shared_ptr<const ClusterAccess> access, Workload workload)
        : access_{std::move(access)}, workload_{std::move(workload)} {}

    [[nodiscard]] const std::string& region() const { return access_->region; }
    [[nodiscard]] const std::string& own_namespace() const { return workload_.namespace_; }

    // Every instance, by id, with Status and Weight after the members that templates print.
    [[nodiscard]] Lookup service(const std::string& name);
    // `instance` is an element of what service() gives.
    [[nodiscard]] bool is_of_own_group(const schema::JsonValue& instance) const;
    [[nodiscard]] Lookup services();
    [[nodiscard]] Lookup variable(const std::string& space, const std::string& path,
                                  VariableForm form);
    // An empty list counts as missing where it `needs_one`.
    [[nodiscard]] Lookup variables(const std::string& space, const std::string& prefix,
                                   bool needs_one);

private:
    using Convert = std::function<Result<Fetched>(const schema::Response& response)>;
    using OnToken = std::function<void(const Result<std::string>& token)>;

    [[nodiscard]] Fetch as_node(schema::Request question, Convert convert);
    [[nodiscard]] Fetch as_task(schema::Request question, Convert convert);
    [[nodiscard]] std::string rights() const;
    [[nodiscard]] std::string denial(const std::string& path) const;
    void with_token(OnToken then);
    void token_came(const Result<std::string>& token);
    void doubt_token();

    const std::shared_ptr<const ClusterAccess> access_;
    const Workload workload_;
    std::mutex mutex_;  // guards what follows
    std::string token_;
    std::vector<OnToken> awaiting_token_;
};

}  // namespace drover::agent::lookups
