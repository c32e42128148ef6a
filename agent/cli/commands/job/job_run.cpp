// Commands that work on job files: `job init`, `validate`, `plan` and `run`.
#include <algorithm>
#include <fstream>
#include <iostream>

#include "agent/cli/colours.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/jobs/example_job.hpp"
#include "agent/cli/jobs/job_diff.hpp"
#include "agent/cli/jobs/launch_times.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/multiregion.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/jobs/preemptions.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/simulator.hpp"
#include "agent/cli/text/go_template.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/job_functions/host_inputs.hpp"
#include "engine/base/strings.hpp"
#include "engine/jobspec/connect/expansion.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Returns the job as JSON for a request. Flags and the servers fill in the fields that are unset.
JsonValue job_json(const schema::Job& job) { return schema::to_json_value(job, {.redact = false}); }

jobspec::Parsed read_job(const Invocation& invocation) {
    auto parsed = or_fail(read_job_file(invocation.arguments()[0], invocation.flags));
    if (!parsed.job.has_namespace_() && !invocation.api->namespace_name().empty()) {
        parsed.job.set_namespace_(invocation.api->namespace_name());
    }
    // The monitor must ask the region in which the job runs.
    if (invocation.api->region().empty()) invocation.api->set_region(parsed.job.region());
    if (const auto* given = invocation.flags.value("consul-namespace"))
        parsed.job.set_consul_namespace(*given);
    if (const auto* given = invocation.flags.value("vault-namespace"))
        parsed.job.set_vault_namespace(*given);
    return parsed;
}

void print_warnings(const std::string& warnings) {
    if (!warnings.empty()) std::cout << "Job Warnings:\n" << warnings << "\n\n";
}

// Returns the parser's warnings, followed by the servers' warnings.
std::string all_warnings(const jobspec::Parsed& parsed, const JsonValue& answer) {
    std::string lines = joined(parsed.warnings, "\n");
    const std::string given = text(answer, "Warnings");
    if (!lines.empty() && !given.empty()) lines += "\n";
    return lines + given;
}

Parameters namespace_of(const schema::Job& job) {
    return job.namespace_().empty() ? Parameters{} : Parameters{{"namespace", job.namespace_()}};
}

bool without_evaluation(const schema::Job& job) {
    return job.has_periodic() || job.has_parameterized_job();
}

int job_validate(const Invocation& invocation) {
    jobspec::Parsed parsed = read_job(invocation);
    print_warnings(joined(parsed.warnings, "\n"));
    const auto reply =
        invocation.api->put("/v1/validate/job", JsonValue::Object{{"Job", job_json(parsed.job)}},
                            namespace_of(parsed.job));
    jobspec::Validation validation;
    if (reply) {
        for (const auto& error : list(reply->json, "ValidationErrors")) {
            if (error.text() != nullptr) validation.errors.push_back(*error.text());
        }
        print_warnings(text(reply->json, "Warnings"));
    } else {
        // If the request fails, validate the job locally with the same rules.
        jobspec::canonicalise(parsed.job);
        const auto expanded = jobspec::expand_connect(parsed.job);
        validation = expanded ? jobspec::review(parsed.job, host_rules())
                              : jobspec::Validation{{expanded.error().message}, {}};
        print_warnings(jobspec::warning_text(validation.warnings));
    }
    if (!validation.errors.empty()) {
        return report_error("Job validation errors:\n" + jobspec::error_text(validation.errors));
    }
    std::cout << "Job validation successful\n";
    return 0;
}

// Returns the job's submission: its source text and the values of its variables.
JsonValue submission_of(const Invocation& invocation) {
    std::string source = or_fail(read_source(invocation.arguments()[0]));
    const bool is_json = trimmed_left(source).starts_with('{');
    JsonValue variables = JsonValue::Object{};
    for (const std::string& assignment : invocation.flags.values("var")) {
        const auto equals = assignment.find('=');
        variables.set(assignment.substr(0, equals), assignment.substr(equals + 1));
    }
    std::string files;
    for (const std::string& path : invocation.flags.values("var-file")) {
        std::string text = or_fail(read_source(path));
        files += text + (text.ends_with('\n') ? "" : "\n");
    }
    return JsonValue{JsonValue::Object{{"Source", std::move(source)},
                                       {"Format", is_json ? "json" : "hcl2"},
                                       {"VariableFlags", std::move(variables)},
                                       {"Variables", std::move(files)}}};
}

int job_run(const Invocation& invocation) {
    jobspec::Parsed parsed = read_job(invocation);
    schema::Job& job = parsed.job;
    if (invocation.flags.on("output")) {
        jobspec::canonicalise(job, {.node_pool = ""});  // the namespace chooses the default
        for (const std::string& warning : parsed.warnings) std::cerr << warning << "\n";
        return print(JsonValue::Object{{"Job", job_json(job)}});
    }
    JsonValue body = JsonValue::Object{{"Job", job_json(job)}};
    if (const auto* index = invocation.flags.value("check-index")) {
        const auto expected = drover::hcl::Number::parse(*index);
        if (!expected || !expected->as_int64() || *expected->as_int64() < 0) {
            return report_error("Error parsing check-index value \"" + *index +
                                "\": write the job's modify index");
        }
        body.set("EnforceIndex", true);
        body.set("JobModifyIndex", *expected->as_int64());
    }
    body.set("Submission", submission_of(invocation));
    body.set("PreserveCounts", invocation.flags.on("preserve-counts"));
    body.set("PreserveResources", invocation.flags.on("preserve-resources"));
    if (const auto* priority = invocation.flags.value("eval-priority")) {
        body.set("EvalPriority", std::int64_t{std::atoi(priority->c_str())});
    }
    const Reply reply =
        or_fail(invocation.api->put("/v1/jobs", body, namespace_of(job)), "Error submitting job");
    print_warnings(all_warnings(parsed, reply.json));
    const std::string evaluation = text(reply.json, "EvalID");
    if (evaluation.empty() || without_evaluation(job) || invocation.flags.on("detach")) {
        std::cout << "Job registration successful\n";
        const std::string launch = next_launch_text(job);
        if (!launch.empty()) std::cout << "Approximate next launch time: " << launch << "\n";
        if (!evaluation.empty()) std::cout << "Evaluation ID: " << evaluation << "\n";
        return 0;
    }
    if (!regions_of(*invocation.api, at(body, "Job")).empty())
        return monitor_regions(*invocation.api, at(body, "Job"), invocation.flags.on("verbose"));
    return monitor_if_allowed(*invocation.api, evaluation, {invocation.flags.on("verbose"), true});
}

// Returns true if the plan places, changes and keeps no allocation.
bool leaves_nothing(const JsonValue& plan) {
    for (const auto& [group, updates] : object(at(plan, "Annotations"), "DesiredTGUpdates")) {
        for (const auto& [what, count] : *updates.object()) {
            if (integer(updates, what) != 0) return false;
        }
    }
    return true;
}

void print_placements(const schema::Job& job, const JsonValue& plan) {
    const auto& failed = object(plan, "FailedTGAllocs");
    if (!failed.empty()) {
        std::cout << "- WARNING: Failed to place all allocations.\n";
    } else if (runs_on_all_nodes(job.type()) && !without_evaluation(job) && leaves_nothing(plan)) {
        std::cout << "- WARNING: " << no_node_for_job << ".\n";
    } else {
        std::cout << "- All tasks successfully allocated.\n";
    }
    for (const auto& [group, metrics] : failed) {
        const std::int64_t count = integer(metrics, "CoalescedFailures") + 1;
        std::cout << "  Task Group \"" << on_one_line(group) << "\" (failed to place " << count
                  << (count == 1 ? " allocation" : " allocations") << "):\n"
                  << placement_metrics(metrics, "    * ");
    }
}

int exit_code_of(const JsonValue& plan) {
    for (const auto& [group, updates] : object(at(plan, "Annotations"), "DesiredTGUpdates")) {
        for (const char* what : {"Place", "Migrate", "Stop", "DestructiveUpdate", "Canary"}) {
            if (integer(updates, what) != 0) return 1;
        }
    }
    return 0;
}

constexpr int plan_error_code = 255;

Result<Reply> request_plan(const Invocation& invocation, const schema::Job& job) {
    return invocation.api->put(
        job_path(job.id()) + "/plan",
        JsonValue::Object{{"Job", job_json(job)}, {"Diff", invocation.flags.on("diff", true)}},
        namespace_of(job));
}

// Returns the exit code if -t or -json-output has printed the plan.
std::optional<int> print_plan_as_asked(const Invocation& invocation, const JsonValue& plan,
                                       int code) {
    if (const std::string* const form = invocation.flags.value("t")) {
        const auto rendered = render_template(*form, plan);
        if (!rendered) return report_error("-t: " + rendered.error().message, plan_error_code);
        raw_output() << *rendered << "\n";
        return code;
    }
    if (invocation.flags.on("json-output")) return print(plan) + code;
    return std::nullopt;
}

void print_plan(const Invocation& invocation, const jobspec::Parsed& parsed,
                const JsonValue& plan) {
    const bool verbose = invocation.flags.on("verbose");
    if (invocation.flags.on("diff", true))
        raw_output() << painted_diff(invocation.flags, job_diff_text(at(plan, "Diff"), verbose))
                     << "\n";
    std::cout << "Scheduler dry-run:\n";
    print_placements(parsed.job, plan);
    std::cout << "\n";
    const std::string preempted = would_preempt(plan, verbose);
    if (!preempted.empty()) std::cout << preempted << "\n";
    const std::string launch = next_launch_text(parsed.job);
    if (!launch.empty())
        std::cout << "- If submitted now, next periodic launch would be at " << launch << ".\n\n";
    print_warnings(all_warnings(parsed, plan));
}

int plan_in_regions(const Invocation& invocation, const jobspec::Parsed& parsed,
                    const std::vector<std::string>& regions) {
    JsonValue::Object plans;
    int code = 0;
    for (const std::string& region : regions) {
        invocation.api->set_region(region);
        auto reply = request_plan(invocation, parsed.job);
        if (reply) {
            code = std::max(code, exit_code_of(reply->json));
            plans.emplace_back(region, std::move(reply->json));
        } else {
            code = report_error(
                "Error during plan for region \"" + region + "\": " + reply.error().message,
                plan_error_code);
        }
    }
    if (const auto printed = print_plan_as_asked(invocation, plans, code)) return *printed;
    for (const auto& [region, plan] : plans) {
        std::cout << "Region: \"" << on_one_line(region) << "\"\n";
        print_plan(invocation, parsed, plan);
        std::cout << "Job Modify Index: " << integer(plan, "JobModifyIndex") << "\n\n";
    }
    return code;
}

int predict_run(const Invocation& invocation) {
    if (invocation.flags.value("t") != nullptr)
        return report_error("-t formats a plan; use -json-output with -what-if", simulation_error);
    const jobspec::Parsed parsed = read_job(invocation);
    for (const std::string& warning : parsed.warnings) std::cerr << warning << "\n";
    std::vector<std::string> options;
    if (invocation.flags.on("json-output")) options.emplace_back("--json");
    return run_what_if(invocation, std::move(options), {parsed.job},
                       std::array{max_outage_flag, assume_broken_flag});
}

int job_plan(const Invocation& invocation) {
    if (invocation.flags.on("what-if"))
        return reporting_errors(simulation_error, [&] { return predict_run(invocation); });
    for (const std::string name : {"max-outage", "assume-broken"}) {
        if (invocation.flags.value(name) != nullptr)
            return report_error("-" + name + " needs -what-if", plan_error_code);
    }
    jobspec::Parsed parsed = read_job(invocation);
    if (parsed.job.has_multiregion()) {
        const auto regions = regions_of(*invocation.api, job_json(parsed.job));
        if (!regions.empty()) return plan_in_regions(invocation, parsed, regions);
    }
    const auto reply = or_fail(request_plan(invocation, parsed.job), "Error during plan");
    const JsonValue& plan = reply.json;
    if (const auto code = print_plan_as_asked(invocation, plan, exit_code_of(plan))) return *code;
    print_plan(invocation, parsed, plan);
    const std::string index = std::to_string(integer(plan, "JobModifyIndex"));
    std::cout
        << "Job Modify Index: " << index
        << "\nTo submit the job with version verification run:\n\ndrover job run -check-index "
        << index << " " << invocation.arguments()[0]
        << "\n\nWith -check-index, the job is submitted only if it has not changed since this "
           "plan.\nAny other submission of the job changes its modify index.\n";
    return exit_code_of(plan);
}

// Job templates are variables under this path. The item "template" holds the job file.
constexpr std::string_view templates_path = "nomad/job-templates/";

// Only job templates need an API client. It is created here, so that plain `job init` works even
// with invalid NOMAD_* environment variables.
int list_templates(const Flags& flags) {
    auto api = or_fail(ApiClient::create(flags), "Error initializing client");
    const Reply reply = or_fail(api.list("/v1/vars", {{"prefix", std::string{templates_path}}}),
                                "Error retrieving job templates");
    if (elements(reply.json).empty())
        return report_error("No variables in " + std::string{templates_path});
    for (const JsonValue& one : elements(reply.json)) {
        const std::string name = text(one, "Path");
        if (name.starts_with(templates_path))
            std::cout << name.substr(templates_path.size()) << "\n";
    }
    return 0;
}

std::string example_of(const Invocation& invocation) {
    if (invocation.flags.on("connect")) return std::string{connect_example_job};
    const std::string* const name = invocation.flags.value("template");
    if (name == nullptr)
        return std::string{invocation.flags.on("short") ? short_example_job : example_job};
    auto api = or_fail(ApiClient::create(invocation.flags), "Error initializing client");
    const auto reply = api.get("/v1/var/" + std::string{templates_path} + segment(*name));
    const std::string source = reply ? text(at(reply->json, "Items"), "template") : "";
    if (!source.empty()) return source;
    throw CommandError{"Error retrieving job template \"" + *name +
                       "\": " + (reply ? "it has no item \"template\"" : reply.error().message)};
}

int job_init(const Invocation& invocation) {
    if (invocation.flags.on("list-templates")) return list_templates(invocation.flags);
    const std::string example = example_of(invocation);
    const std::string name =
        invocation.arguments().empty() ? "example.nomad.hcl" : invocation.arguments()[0];
    if (std::ifstream{name})
        return report_error("Job file '" + name +
                            "' already exists; remove it or give another name");
    std::ofstream out{name};
    out << example;
    if (!out.flush())
        return report_error("Failed to write '" + name + "'; check that the directory is writable");
    std::cout << "Example job file written to " << name << "\nRun it with `drover job run " << name
              << "`\n";
    return 0;
}

std::vector<FlagSpec> with_variables(std::vector<FlagSpec> flags) {
    flags.insert(
        flags.end(),
        {json_file_flag,
         {"var", true, "set an input variable of the job, as name=value; repeatable",
          "NOMAD_VAR_<name>"},
         {"var-file", true, "file with values for the job's input variables; repeatable"},
         {"hcl2-strict", false, "reject undeclared variables in variable files (default true)"},
         {"hcl1", false, ""},
         {"vault-namespace", true, "Vault namespace to store in the job"},
         {"vault-token", true, ""},
         {"consul-namespace", true, "Consul namespace to store in the job"},
         {"consul-token", true, ""}});
    return flags;
}

}  // namespace

std::vector<Command> job_run_commands() {
    return {
        {.names = {"job init", "init"},
         .usage = "[options] [filename]",
         .summary = "Write an example job file",
         .topic = "Write and run",
         .help = "The file is example.nomad.hcl unless another name is given. An existing file is "
                 "never overwritten.",
         .flags = joined_flags(
             {{"short", false, "omit the comments"},
              {"template", true,
               "write the job template stored in the variable nomad/job-templates/<value>"},
              {"list-templates", false, "list the job templates stored under nomad/job-templates/"},
              {"connect", false, "write an example for Consul Connect"}},
             client_flags()),
         .run = job_init,
         .uses_api = false},
        {.names = {"job validate", "validate"},
         .usage = "[options] <path>",
         .summary = "Check whether a job file is valid",
         .topic = "Write and run",
         .help = "Use - as the path to read from standard input.",
         .exits = "0 the job is valid, 1 the job is invalid",
         .flags = with_variables({}),
         .run = job_validate},
        {.names = {"job plan", "plan"},
         .usage = "[options] <path>",
         .summary = "Show what would change if a job file were run",
         .topic = "Write and run",
         .exits = "0 no allocations created or destroyed, 1 allocations created or destroyed, "
                  "255 error",
         .flags =
             with_variables({{"diff", false, "show a diff against the running job (default true)"},
                             {"json-output", false, "print the plan as JSON"},
                             what_if_flag,
                             max_outage_flag,
                             assume_broken_flag,
                             template_flag,
                             {"policy-override", false, ""},
                             verbose_flag}),
         .run = job_plan,
         .error_code = 255},
        {.names = {"job run", "run"},
         .usage = "[options] <path>",
         .summary = "Run a new job or update an existing one",
         .topic = "Write and run",
         .help = "The command monitors the evaluation and the deployment until they finish. Use - "
                 "as the path to read the job from standard input.",
         .exits = rollout_exits,
         .flags = with_variables(
             {detach_flag,
              verbose_flag,
              {"check-index", true,
               "register the job only if its modify index equals this value; with 0, only if the "
               "job is new"},
              {"output", false, "print the job as JSON instead of running it"},
              {"preserve-counts", false, "keep the group counts of the running job"},
              {"preserve-resources", false, "keep the resources of the running job's tasks"},
              ui_flag,
              {"policy-override", false, ""},
              {"eval-priority", true, "priority of the evaluation (default: the job's priority)"}}),
         .run = job_run},
    };
}

}  // namespace drover::agent::cli
