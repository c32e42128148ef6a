// `operator waits`.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

Parameters scope_of_waits(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const std::string& named = invocation.api->namespace_name();
    Parameters scope{{"namespace", named.empty() ? "*" : named},
                     {"job", flags.value_or("job", "")},
                     {"state", drover::joined(split_at_commas(flags.values("kind")), ",")}};
    std::string node = flags.value_or("node", "");
    // A purged node can still be waited for, so a full ID is not looked up.
    if (!node.empty() && !Uuid::from_text(node))
        node = text(node_by_prefix(invocation, node), "ID");
    scope.emplace_back("node", node);
    return scope;
}

std::string waits_error_text(Error error) {
    if (error.code == Errc::not_found)
        return "this agent has no list of waits, which needs Drover 0.6.0 or later; upgrade it, "
               "or use `drover job status`";
    // The window calls a kind its state.
    constexpr std::string_view parameter = "(state is ";
    if (const std::size_t at = error.message.find(parameter); at != std::string::npos)
        error.message.replace(at, parameter.size(), "(-kind is ");
    return error.message;
}

// It is no error, because a script may poll until the waits of a purged job have ended.
void warn_of_unknown_job(const Invocation& invocation, const Parameters& scope) {
    const std::string id = invocation.flags.value_or("job", "");
    if (id.empty()) return;
    const auto jobs = invocation.api->list("/v1/jobs", {scope.front(), {"prefix", id}});
    const auto is_named = [&](const JsonValue& job) { return text(job, "ID") == id; };
    if (jobs && std::ranges::none_of(elements(jobs->json), is_named))
        std::cerr << "There is no job " << on_one_line(drover::quoted(id))
                  << "; -job takes a full ID\n";
}

std::string wait_place(const JsonValue& wait, bool verbose) {
    std::string line = "Kind " + text(wait, "Kind") + ", job " + text(wait, "JobID") +
                       ", namespace " + text(wait, "Namespace");
    for (const auto& [label, name] :
         {std::pair{"allocation", "AllocationID"}, std::pair{"node", "NodeID"}}) {
        if (const std::string id = text(wait, name); !id.empty())
            line += ", " + std::string{label} + " " + short_id(id, verbose);
    }
    if (const std::int64_t count = integer(wait, "Allocations"); count > 1)
        line += ", " + std::to_string(count) + " allocations";
    if (verbose && !text(wait, "HolderNodeID").empty())
        line += ", for node " + text(wait, "HolderNodeID");
    if (verbose) line += ", ID " + text(wait, "ID");
    return "    " + on_one_line(line) + ".\n";
}

int operator_waits(const Invocation& invocation) {
    const Parameters scope = scope_of_waits(invocation);
    const auto waits = fetch_waits(*invocation.api, scope);
    if (!waits) return report_error("Error querying waits: " + waits_error_text(waits.error()));
    if (waits->empty()) warn_of_unknown_job(invocation, scope);
    if (const auto code = print_as_asked(invocation, JsonValue{*waits})) return *code;
    if (waits->empty()) std::cout << "No waits\n";
    for (const JsonValue& wait : *waits) {
        std::cout << (&wait == &waits->front() ? "" : "\n") << wait_sentence(wait) << "\n"
                  << wait_place(wait, invocation.flags.on("verbose"))
                  << wait_details(wait, invocation.api->region());
    }
    return 0;
}

}  // namespace

std::vector<Command> operator_waits_commands() {
    return {{.names = {"operator waits"},
             .summary = "List the work that is held back, and the commands that release it",
             .help = "Each wait says what waits, for what, since when and until when at most. Its "
                     "command ends it at once, and most commands give something up, so read the "
                     "effect first. The list begins with the oldest wait, and covers all "
                     "namespaces unless you name one.",
             .flags = {{"job", true, "list only the waits of the job with this ID"},
                       {"node", true, "list only the waits of work on this node, and for it"},
                       {"kind", true, "list only the waits of this kind, as `drain`; repeatable"},
                       json_flag,
                       template_flag,
                       verbose_flag},
             .run = operator_waits}};
}

}  // namespace drover::agent::cli
