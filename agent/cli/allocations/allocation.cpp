#include "agent/cli/allocations/allocation.hpp"

#include <algorithm>
#include <utility>

#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {

using schema::JsonValue;

JsonValue find_allocation(const Invocation& invocation, const std::string& id,
                          const std::string& for_job) {
    if (id.find_first_not_of("0123456789abcdefABCDEF-") != std::string::npos) {
        throw CommandError{"\"" + id + "\" is not the id of an allocation. For a job: `drover " +
                           for_job + " " + id + "`"};
    }
    return find_by_prefix(invocation, "/v1/allocations", "/v1/allocation/", "allocation", id);
}

JsonValue meant_allocation(const Invocation& invocation, const std::string& command) {
    const std::string& given = invocation.arguments()[0];
    const std::string* const group = invocation.flags.value("group");
    if (!invocation.flags.on("job")) {
        auto found = find_allocation(invocation, given, command + " -job");
        if (group == nullptr || text(found, "TaskGroup") == *group) return found;
        throw CommandError{"Allocation \"" + given + "\" belongs to group \"" +
                           text(found, "TaskGroup") + "\", not to \"" + *group +
                           "\"; leave -group out"};
    }
    const JsonValue job = find_job(invocation, given);
    const Reply reply = or_fail(invocation.api->get(job_path(text(job, "ID")) + "/allocations"),
                                "Error retrieving allocations");
    const auto rank = [](const JsonValue& one) {
        return std::pair{text(one, "ClientStatus") == "running", integer(one, "CreateIndex")};
    };
    JsonValue::Array all = elements(reply.json);
    if (group != nullptr)
        std::erase_if(all, [&](const JsonValue& one) { return text(one, "TaskGroup") != *group; });
    const auto best = std::ranges::max_element(all, {}, rank);
    if (best != all.end()) return find_allocation(invocation, text(*best, "ID"));
    throw CommandError{"Job \"" + given + "\" has no allocations" +
                       (group != nullptr ? " of group \"" + *group + "\"" : "") +
                       "; `drover job status " + given + "` says why"};
}

std::string meant_task(const std::string& named, const JsonValue& allocation) {
    if (!named.empty()) return named;
    const auto& tasks = object(allocation, "TaskStates");
    if (tasks.size() == 1) return tasks.front().first;
    std::string names;
    for (const auto& [task, state] : tasks) names += "\n  " + task;
    throw CommandError{tasks.empty() ? "The allocation has no tasks yet"
                                     : "Allocation \"" + text(allocation, "ID").substr(0, 8) +
                                           "\" is running the following tasks:\n" + names +
                                           "\n\nPlease specify the task."};
}

}  // namespace drover::agent::cli
