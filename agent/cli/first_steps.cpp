#include "agent/cli/first_steps.hpp"

#include <algorithm>
#include <map>

#include "agent/cli/text/text.hpp"
#include "engine/schema/node.pb.h"

namespace drover::agent::cli {
namespace {

// Returns why the node cannot run tasks of this driver, or an empty string if the driver is
// healthy.
std::string problem_of(const schema::Node& node, std::string_view name) {
    const auto driver = std::ranges::find(node.drivers(), name, &schema::DriverInfo::name);
    if (driver == node.drivers().end()) return "the client's options exclude the driver";
    return driver->healthy() ? "" : driver->health_description();
}

std::string enumerated(const std::vector<std::string>& names) {
    std::string out;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (i > 0) out += i + 1 == names.size() ? " or " : ", ";
        out += names[i];
    }
    return out;
}

}  // namespace

const std::vector<Step>& first_steps() {
    static const std::vector<Step> steps{
        {"drover job init", "Write an example job file, example.nomad.hcl"},
        {"drover job run example.nomad.hcl", "Run the job"},
        {"drover job status example", "Show the job's status"},
        {"drover alloc logs -job example", "Print the job's logs"},
        {"drover job stop example", "Stop the job"}};
    return steps;
}

std::vector<std::string> missing_here(const schema::Node& node, bool is_root) {
    std::vector<std::string> missing;
    std::map<std::string, std::vector<std::string>> by_problem;
    for (const char* const name : {"docker", "exec", "java", "qemu"}) {
        const std::string problem = problem_of(node, name);
        if (!problem.empty()) by_problem[problem].emplace_back(name);
    }
    for (const auto& [problem, names] : by_problem)
        missing.push_back("Tasks of " + enumerated(names) + " are not placed: " + problem + ".");
    const auto limits =
        std::ranges::find(node.attributes(), "os.cgroups.usable", &schema::StringPair::key);
    if (limits == node.attributes().end() || limits->value() != "true")
        missing.emplace_back(
            "CPU and memory limits are not enforced, because cgroups are not usable.");
    if (!is_root)
        missing.emplace_back(
            "Tasks run as the user who started the agent, because the agent is not root.");
    return missing;
}

std::string dev_welcome(const std::string& http_address, const std::vector<std::string>& missing) {
    std::string out =
        "==> Web UI: http://" + http_address + "/ui/\n\n==> Try it in another terminal:\n\n";
    if (http_address != "127.0.0.1:4646")
        out += "    export NOMAD_ADDR=http://" + http_address + "\n";
    for (const auto& [command, meaning] : first_steps())
        out += "    " + std::string{command} + "\n";
    if (!missing.empty()) out += "\n==> What does not work here:\n\n";
    for (const std::string& one : missing) out += "    " + one + "\n";
    return out + "\n";
}

}  // namespace drover::agent::cli
