// The functions of consul-template, which templates of tasks are written for: those that need no
// service. What needs one is there by name, and says with what it comes.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "agent/go_template/go_template.hpp"
#include "engine/base/time.hpp"

namespace drover::agent::go_template {

// What templates see of their surroundings.
struct Surroundings {
    std::function<std::optional<std::string>(const std::string& name)> variable;
    // The content of a file, by the name that the template gives.
    std::function<Result<std::string>(const std::string& path)> read_file;
    // Addresses of the machine, by a query such as "GetPrivateIP".
    std::function<Result<std::string>(const std::string& query)> find_addresses;
    // Adds the functions that need a service, in place of their refusals.
    std::function<void(Functions& all)> add_functions;
    WallTime now{};
    std::set<std::string> denied;  // functions that this node refuses
};

// Those that depend on their arguments alone. The command line has them too.
[[nodiscard]] Functions pure_functions(const Style& style);

// For one template: what it notes in its scratch is kept by the functions.
[[nodiscard]] Functions task_functions(Surroundings surroundings, const Style& style);

}  // namespace drover::agent::go_template
