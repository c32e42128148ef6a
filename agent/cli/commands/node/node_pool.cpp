// `node pool`: pools as they are described, what is in them, and who uses them.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/specification.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* list_path = "/v1/node/pools";
constexpr const char* one_path = "/v1/node/pool/";

constexpr const char* example_hcl =
    R"(# A node pool is a named part of the fleet. Nodes join it by node_pool in the client block
# of their agents, and jobs use it by node_pool in their files.
node_pool "example" {
  description = "Example node pool"

  # Notes of yours; nobody else reads them.
  meta {
    environment = "test"
    owner       = "sre"
  }

  # What is left out here follows the configuration of the whole cluster.
  scheduler_config {
    # binpack fills nodes before it uses new ones, spread uses the emptiest.
    scheduler_algorithm = "spread"

    # Whether tasks may have more memory than they reserve, up to memory_max.
    memory_oversubscription_enabled = false
  }
}
)";

constexpr const char* example_json = R"({
    "Name": "example",
    "Description": "Example node pool",
    "Meta": {
        "environment": "test",
        "owner": "sre"
    },
    "SchedulerConfiguration": {
        "SchedulerAlgorithm": "spread",
        "MemoryOversubscriptionEnabled": false
    }
}
)";

std::string without_comments(std::string_view text) {
    std::string kept;
    bool after_blank = true;
    while (!text.empty()) {
        const auto end = text.find('\n');
        const std::string_view line = text.substr(0, end);
        text.remove_prefix(end + 1);
        const auto first = line.find_first_not_of(' ');
        const bool blank = first == std::string_view::npos;
        if ((!blank && line[first] == '#') || (blank && after_blank)) continue;
        kept += std::string{line} + "\n";
        after_blank = blank;
    }
    return kept;
}

JsonValue find_pool(const Invocation& invocation) {
    return find_by_name(invocation, list_path, one_path, "node pool", invocation.arguments()[0]);
}

std::string truth_or_unset(const JsonValue& json, std::string_view name) {
    if (at(json, name).is_null()) return "as the cluster";
    return truth(json, name) ? "true" : "false";
}

int node_pool_apply(const Invocation& invocation) {
    const std::string& path = invocation.arguments()[0];
    std::string contents = or_fail(read_source(path), "Error reading the node pool");
    const auto pool =
        or_fail(read_node_pool({path, std::move(contents), invocation.flags.on("json")}),
                "Error reading the node pool");
    or_fail(invocation.api->put(list_path, schema::to_json_value(pool)),
            "Error applying node pool");
    std::cout << "Node pool \"" << pool.name() << "\" is as described\n";
    return 0;
}

int node_pool_delete(const Invocation& invocation) {
    const std::string& name = invocation.arguments()[0];
    or_fail(invocation.api->remove(one_path + segment(name)), "Error deleting node pool");
    std::cout << "Node pool \"" << name << "\" is deleted\n";
    return 0;
}

int node_pool_info(const Invocation& invocation) {
    const JsonValue pool = find_pool(invocation);
    if (const auto code = print_as_asked(invocation, pool)) return *code;
    const JsonValue& scheduler = at(pool, "SchedulerConfiguration");
    const std::string algorithm = text(scheduler, "SchedulerAlgorithm");
    std::cout
        << key_values({{"Name", text(pool, "Name")}, {"Description", text(pool, "Description")}})
        << "\nMetadata\n"
        << meta_text(pool) << "\nScheduler Configuration\n"
        << key_values({{"Scheduler Algorithm", algorithm.empty() ? "as the cluster" : algorithm},
                       {"Memory Oversubscription",
                        truth_or_unset(scheduler, "MemoryOversubscriptionEnabled")}});
    return 0;
}

int node_pool_init(const Invocation& invocation) {
    const std::string format = invocation.flags.value_or("out", "hcl");
    if (format != "hcl" && format != "json") {
        return report_error("-out=\"" + format + "\": write hcl or json");
    }
    const std::string name =
        invocation.arguments().empty() ? "pool.nomad." + format : invocation.arguments()[0];
    return write_example("node pool", name,
                         format == "json"               ? std::string{example_json}
                         : invocation.flags.on("quiet") ? without_comments(example_hcl)
                                                        : std::string{example_hcl});
}

int node_pool_list(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->get(list_path, paging(invocation.flags)),
                                "Error querying node pools");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{{"Name", "Description"}};
    for (const auto& pool : elements(reply.json)) {
        rows.push_back({text(pool, "Name"), text(pool, "Description")});
    }
    std::cout << columns(rows);
    return tell_next_page(reply);
}

int node_pool_nodes(const Invocation& invocation) {
    const JsonValue pool = find_pool(invocation);
    const Reply reply =
        or_fail(invocation.api->get(one_path + segment(text(pool, "Name")) + "/nodes",
                                    paging(invocation.flags)),
                "Error querying nodes");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    print_nodes(invocation, reply.json);
    return tell_next_page(reply);
}

int node_pool_jobs(const Invocation& invocation) {
    const JsonValue pool = find_pool(invocation);
    const Reply reply =
        or_fail(invocation.api->get(one_path + segment(text(pool, "Name")) + "/jobs",
                                    paging(invocation.flags)),
                "Error querying jobs");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    print_jobs(invocation, reply.json);
    return tell_next_page(reply);
}

}  // namespace

std::vector<Command> node_pool_commands() {
    return {
        {.names = {"node pool apply"},
         .usage = "[options] <path>",
         .summary = "Create or change a node pool",
         .help = "The file must describe the whole node pool; `node pool init` writes an example. "
                 "Use - as the path to read from standard input.",
         .flags = {json_file_flag},
         .run = node_pool_apply},
        {.names = {"node pool delete"},
         .usage = "[options] <node-pool>",
         .summary = "Delete an unused node pool",
         .help = "A node pool cannot be deleted while it has nodes or non-terminal jobs.",
         .run = node_pool_delete},
        {.names = {"node pool info"},
         .usage = "[options] <node-pool>",
         .summary = "Show a node pool",
         .flags = {json_flag, template_flag},
         .run = node_pool_info},
        {.names = {"node pool init"},
         .usage = "[options] [filename]",
         .summary = "Write an example node pool file",
         .help = "The file is pool.nomad.hcl unless another name is given. An existing file is "
                 "never overwritten.",
         .flags = {{"out", true, "format of the file: hcl (default) or json"},
                   {"quiet", false, "omit the comments"}},
         .run = node_pool_init,
         .uses_api = false},
        {.names = {"node pool jobs"},
         .usage = "[options] <node-pool>",
         .summary = "List the jobs that use a node pool",
         .flags = paged_list_flags(),
         .run = node_pool_jobs},
        {.names = {"node pool list"},
         .summary = "List node pools",
         .flags = paged_list_flags(),
         .run = node_pool_list},
        {.names = {"node pool nodes"},
         .usage = "[options] <node-pool>",
         .summary = "List the nodes in a node pool",
         .flags = joined_flags({verbose_flag}, paged_list_flags()),
         .run = node_pool_nodes},
    };
}

}  // namespace drover::agent::cli
