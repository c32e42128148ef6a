// `status`: shows the status of any object by its ID.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/schema/objects/declarations.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Shows the object whose ID equals or starts with the argument. Without an argument, lists the
// jobs.
int any_status(const Invocation& invocation) {
    if (invocation.arguments().empty()) return run_named("job status", invocation);
    const std::string& given = invocation.arguments()[0];
    const Reply reply = or_fail(
        invocation.api->put("/v1/search", JsonValue::Object{{"Prefix", given}, {"Context", "all"}}),
        "Error querying search");
    std::vector<std::pair<std::string, std::string>> found;
    for (const auto& [kind, ids] : object(reply.json, "Matches")) {
        if (ids.array() == nullptr || kind == "vars") continue;  // a variable has no status
        for (const auto& id : *ids.array()) {
            if (id.text() == nullptr) continue;
            const bool first = found.empty() || found.front().second != given;
            if (*id.text() == given && first)
                found.insert(found.begin(), {kind, given});
            else
                found.emplace_back(kind, *id.text());
        }
    }
    if (found.empty()) return report_error("Unable to resolve ID: " + given);
    const bool exact = found.front().second == given;
    const bool one_kind = std::all_of(found.begin(), found.end(), [&](const auto& one) {
        return one.first == found.front().first;
    });
    if (!exact && !one_kind) {
        std::vector<Row> rows{{"Kind", "ID"}};
        for (const auto& [kind, id] : found) rows.push_back({kind, id});
        return report_error("Multiple matches found for ID \"" + given + "\"\n\n" + columns(rows));
    }
    const std::string& kind = found.front().first;
    for (const schema::SearchContext& context : schema::search_contexts()) {
        const std::string& command = context.options->status_command();
        if (context.name() == kind && !command.empty()) return run_named(command, invocation);
    }
    return report_error("\"" + given + "\" matches an object of type " + kind +
                        ", which has no status command");
}

}  // namespace

std::vector<Command> status_commands() {
    return {
        {.names = {"status"},
         .usage = "[options] [id]",
         .summary = "List jobs, or show any object by its ID",
         .flags = job_status_flags(),
         .run = any_status},
    };
}

}  // namespace drover::agent::cli
