// Commands that read a job: `job inspect`, `job allocs` and `job deployments`.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int print_source(const Invocation& invocation, const JsonValue& job) {
    const std::string version =
        invocation.flags.value_or("version", std::to_string(integer(job, "Version")));
    const Reply reply = or_fail(
        invocation.api->get(job_path(text(job, "ID")) + "/submission", {{"version", version}}),
        "Error retrieving the job's source");
    const std::string source = text(reply.json, "Source");
    // A file gets the source as it was submitted.
    (os::is_terminal(STDOUT_FILENO) ? std::cout : raw_output())
        << source << (source.ends_with('\n') ? "" : "\n");
    if (!invocation.flags.on("with-vars")) return 0;
    std::cerr << text(reply.json, "Variables");
    for (const auto& [name, value] : object(reply.json, "VariableFlags"))
        std::cerr << name << " = " << schema::print_json(value) << "\n";
    return 0;
}

int job_inspect(const Invocation& invocation) {
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    if (invocation.flags.on("hcl")) return print_source(invocation, job);
    if (invocation.flags.on("with-vars")) return report_error("-with-vars needs -hcl");
    const auto show = [&](const JsonValue& shown) {
        if (invocation.flags.value("t") == nullptr) return print(JsonValue::Object{{"Job", shown}});
        return *print_as_asked(invocation, shown);
    };
    const auto* version = invocation.flags.value("version");
    if (version == nullptr) return show(job);
    const Reply versions = or_fail(invocation.api->get(job_path(text(job, "ID")) + "/versions"),
                                   "Error inspecting job");
    for (const auto& one : list(versions.json, "Versions")) {
        if (std::to_string(integer(one, "Version")) == *version) return show(one);
    }
    return report_error("job " + text(job, "ID") + " with version " + *version +
                        " couldn't be found");
}

int job_allocs(const Invocation& invocation) {
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    const Reply reply =
        or_fail(invocation.api->get(job_path(text(job, "ID")) + "/allocations",
                                    {{"all", invocation.flags.on("all") ? "true" : "false"}}),
                "Error retrieving allocations");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::cout << allocation_rows(reply.json, invocation.flags.on("verbose"));
    return 0;
}

int job_deployments(const Invocation& invocation) {
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    const bool verbose = invocation.flags.on("verbose");
    const std::string path = job_path(text(job, "ID"));
    if (invocation.flags.on("latest")) {
        const Reply reply =
            or_fail(invocation.api->get(path + "/deployment"), "Error retrieving deployments");
        if (const auto code = print_as_asked(invocation, reply.json)) return *code;
        std::cout << (reply.json.is_null() ? "No deployment found\n"
                                           : deployment_text(reply.json, verbose));
        return 0;
    }
    const Reply reply =
        or_fail(invocation.api->get(path + "/deployments",
                                    {{"all", invocation.flags.on("all") ? "true" : "false"}}),
                "Error retrieving deployments");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::cout << deployment_rows(reply.json, verbose);
    return 0;
}

}  // namespace

std::vector<Command> job_look_commands() {
    return {
        {.names = {"job inspect", "inspect"},
         .usage = "[options] <job>",
         .summary = "Print a job as JSON, or print its original job file",
         .topic = "Inspect",
         .flags = {{"hcl", false, "print the job file that was submitted"},
                   {"version", true, "print this version instead of the newest"},
                   json_flag,
                   template_flag,
                   {"with-vars", false,
                    "with -hcl: print the values of the job's variables to standard error"}},
         .run = job_inspect},
        {.names = {"job allocs"},
         .usage = "[options] <job>",
         .summary = "List the allocations of a job",
         .topic = "Inspect",
         .flags = {earlier_jobs_flag, json_flag, template_flag, verbose_flag},
         .run = job_allocs},
        {.names = {"job deployments"},
         .usage = "[options] <job>",
         .summary = "List the deployments of a job",
         .topic = "Inspect",
         .flags = {{"latest", false, "show only the latest deployment, with its groups"},
                   earlier_jobs_flag,
                   json_flag,
                   template_flag,
                   verbose_flag},
         .run = job_deployments},
    };
}

}  // namespace drover::agent::cli
