// Provides consul-template's functions to task templates. Functions that need Consul, Vault or the
// cluster are registered as stubs, whose error says what is missing.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "agent/go_template/go_template.hpp"
#include "engine/base/time.hpp"

namespace drover::agent::go_template {

// The host resources that a template can access.
struct TaskInfo {
    std::function<std::optional<std::string>(const std::string& name)> variable;
    // Returns the content of a file. `path` is exactly what the template passes.
    std::function<Result<std::string>(const std::string& path)> read_file;
    // Returns the machine's addresses for a sockaddr query such as "GetPrivateIP".
    std::function<Result<std::string>(const std::string& query)> find_addresses;
    // Replaces the stubs with the functions that query Consul, Vault or the cluster.
    std::function<void(Functions& all)> add_functions;
    WallTime now{};
    std::set<std::string> denied;  // the node's function_denylist
};

// Returns the functions that depend only on their arguments. The CLI uses them too.
[[nodiscard]] Functions pure_functions(const Style& style);

// Returns all functions for one task template. Do not share the result between templates, because
// it holds the template's scratch store.
[[nodiscard]] Functions task_functions(TaskInfo task_info, const Style& style);

}  // namespace drover::agent::go_template
