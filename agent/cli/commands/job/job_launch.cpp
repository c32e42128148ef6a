// Jobs made out of jobs: dispatched and launched before their time; the tags of versions; and what
// operators do for the whole system.
#include <charconv>
#include <fstream>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::size_t payload_max = 16 << 10;

std::string path_of(const std::string& id) { return "/v1/job/" + segment(id); }

// A byte more than is allowed is enough to refuse it.
Result<std::string> read_payload(const std::string& path) {
    std::ifstream file;
    if (path != "-") {
        file.open(path, std::ios::binary);
        if (!file) {
            return fail(Errc::not_found,
                        path + ": cannot be read; check the path and its permissions");
        }
    }
    std::istream& in = path == "-" ? std::cin : file;
    std::string payload(payload_max + 1, '\0');
    in.read(payload.data(), static_cast<std::streamsize>(payload.size()));
    payload.resize(static_cast<std::size_t>(in.gcount()));
    if (payload.size() > payload_max) {
        return fail(Errc::invalid_argument,
                    path + ": larger than 16 KiB, the maximum size of a payload");
    }
    return payload;
}

Result<JsonValue> dispatch_body(const Invocation& invocation, const std::string& id) {
    JsonValue::Object meta;
    for (const std::string& pair : invocation.flags.values("meta")) {
        const std::size_t equals = pair.find('=');
        if (equals == 0 || equals == std::string::npos) {
            return fail(Errc::invalid_argument, "-meta \"" + pair + "\" is not key=value");
        }
        meta.emplace_back(pair.substr(0, equals), pair.substr(equals + 1));
    }
    JsonValue body = JsonValue::Object{{"JobID", id}, {"Meta", std::move(meta)}};
    if (invocation.arguments().size() > 1) {
        const auto payload = read_payload(invocation.arguments()[1]);
        if (!payload) return tl::unexpected{payload.error()};
        body.set("Payload", base64_encoded(*payload));
    }
    if (const auto* prefix = invocation.flags.value("id-prefix-template")) {
        body.set("IdPrefixTemplate", *prefix);
    }
    if (const auto* told = invocation.flags.value("priority")) {
        std::int64_t priority = 0;
        const char* const end = told->data() + told->size();
        const auto [stop, error] = std::from_chars(told->data(), end, priority);
        if (error != std::errc{} || stop != end) {
            return fail(Errc::invalid_argument, "-priority=\"" + *told + "\": write 1 to 100");
        }
        body.set("Priority", priority);
    }
    return body;
}

int follow(const Invocation& invocation, const std::string& evaluation) {
    if (evaluation.empty() || invocation.flags.on("detach")) return 0;
    std::cout << "\n";
    return monitor_if_allowed(*invocation.api, evaluation, {invocation.flags.on("verbose"), false});
}

// Only the last allocation of each chain counts: an earlier failure was tried again.
int await_end(ApiClient& api, const std::string& id) {
    for (std::uint64_t index = 0;;) {
        const auto job = api.get(path_of(id), {{"index", std::to_string(index)}, {"wait", "5s"}});
        if (!job) return report_error("Error waiting for the job: " + job.error().message);
        if (text(job->json, "Status") == "dead") break;
        index = job->index;
    }
    const auto allocations = api.get(path_of(id) + "/allocations");
    if (!allocations)
        return report_error("Error retrieving allocations: " + allocations.error().message);
    for (const JsonValue& one : elements(allocations->json)) {
        const std::string status = text(one, "ClientStatus");
        if ((status == "failed" || status == "lost") && text(one, "NextAllocation").empty())
            return report_error("Job \"" + id + "\" has failed", 2);
    }
    std::cout << "Job \"" << on_one_line(id) << "\" has ended\n";
    return 0;
}

int job_dispatch(const Invocation& invocation) {
    const auto job = job_to_act_on(invocation, invocation.arguments()[0]);
    if (!job) return 1;
    const std::string id = text(*job, "ID");
    const bool waits = invocation.flags.on("wait");
    if (waits && invocation.flags.on("detach"))
        return report_error("-wait and -detach exclude each other: leave one of them out");
    const auto body = dispatch_body(invocation, id);
    if (!body) return report_error(body.error().message);
    Parameters parameters;
    if (const auto* token = invocation.flags.value("idempotency-token")) {
        parameters.emplace_back("idempotency_token", *token);
    }
    const auto reply = invocation.api->put(path_of(id) + "/dispatch", *body, parameters);
    if (!reply) return report_error("Failed to dispatch job: " + reply.error().message);
    const std::string evaluation = text(reply->json, "EvalID");
    std::vector<std::pair<std::string, std::string>> rows{
        {"Dispatched Job ID", text(reply->json, "DispatchedJobID")}};
    if (!evaluation.empty()) {
        rows.emplace_back("Evaluation ID", short_id(evaluation, invocation.flags.on("verbose")));
    }
    std::cout << key_values(rows);
    const int code = follow(invocation, evaluation);
    return waits && code != 1 ? await_end(*invocation.api, text(reply->json, "DispatchedJobID"))
                              : code;
}

int job_periodic_force(const Invocation& invocation) {
    const auto job = job_to_act_on(invocation, invocation.arguments()[0]);
    if (!job) return 1;
    const auto reply = invocation.api->put(path_of(text(*job, "ID")) + "/periodic/force",
                                           JsonValue{JsonValue::Object{}});
    if (!reply) {
        return report_error("Error forcing periodic job \"" + text(*job, "ID") +
                            "\": " + reply.error().message);
    }
    std::cout << "Force periodic successful\n";
    const std::string evaluation = text(reply->json, "EvalID");
    if (invocation.flags.on("detach")) std::cout << "Evaluation ID: " << evaluation << "\n";
    return follow(invocation, evaluation);
}

int job_tag_apply(const Invocation& invocation) {
    const auto* name = invocation.flags.value("name");
    if (name == nullptr) return report_error("-name is missing: give the tag a name");
    const auto job = find_job(invocation, invocation.arguments()[0]);
    if (!job) return 1;
    JsonValue body = JsonValue::Object{};
    if (const auto* description = invocation.flags.value("description")) {
        body.set("Description", *description);
    }
    std::int64_t version = integer(*job, "Version");
    if (const auto* told = invocation.flags.value("version")) {
        const char* const end = told->data() + told->size();
        const auto [stop, error] = std::from_chars(told->data(), end, version);
        if (error != std::errc{} || stop != end || version < 0) {
            return report_error("-version=\"" + *told +
                                "\" is not a version: give a number that `job history` shows");
        }
    }
    body.set("Version", version);
    const std::string id = text(*job, "ID");
    const auto reply =
        invocation.api->put(path_of(id) + "/versions/" + segment(*name) + "/tag", body);
    if (!reply) return report_error("Error tagging job version: " + reply.error().message);
    std::cout << "Job version " << version << " of \"" << on_one_line(id) << "\" is tagged \""
              << on_one_line(*name) << "\"\n";
    return 0;
}

int job_tag_unset(const Invocation& invocation) {
    const auto* name = invocation.flags.value("name");
    if (name == nullptr) return report_error("-name is missing: name the tag to remove");
    const auto job = job_to_act_on(invocation, invocation.arguments()[0]);
    if (!job) return 1;
    const std::string id = text(*job, "ID");
    const auto reply =
        invocation.api->remove(path_of(id) + "/versions/" + segment(*name) + "/tag", {});
    if (!reply) return report_error("Error taking the tag away: " + reply.error().message);
    std::cout << "Tag \"" << on_one_line(*name) << "\" was removed from job \"" << on_one_line(id)
              << "\"\n";
    return 0;
}

}  // namespace

std::vector<Command> job_launch_commands() {
    return {
        {.names = {"job dispatch"},
         .usage = "[options] <parameterized job> [input]",
         .summary = "Run an instance of a parameterized job",
         .topic = "Launch",
         .help = "The input becomes the payload of the dispatched job. The input is a file of at "
                 "most 16 KiB, or - for standard input.",
         .exits = placement_exits,
         .flags = {{"meta", true, "metadata for the dispatched job, as key=value; repeatable"},
                   {"id-prefix-template", true, "text to include in the ID of the dispatched job"},
                   {"idempotency-token", true,
                    "token that prevents duplicates: the job is dispatched only once per token"},
                   {"priority", true, "priority of the dispatched job, from 1 to 100"},
                   detach_flag,
                   verbose_flag,
                   ui_flag,
                   {"wait", false,
                    "wait until the dispatched job finishes, and exit with 2 if one of its tasks "
                    "failed"}},
         .run = job_dispatch},
        {.names = {"job periodic force"},
         .usage = "[options] <periodic job>",
         .summary = "Launch a periodic job now",
         .topic = "Launch",
         .help = "The job is launched even if prohibit_overlap is set and an earlier launch is "
                 "still running.",
         .exits = placement_exits,
         .flags = {detach_flag, verbose_flag},
         .run = job_periodic_force},
        {.names = {"job tag apply"},
         .usage = "-name <tag> [options] <job>",
         .summary = "Tag a job version to protect it from garbage collection",
         .topic = "Change",
         .help = "A tag is a name for one version of a job. Garbage collection keeps the tagged "
                 "version and its job until the tag is removed.",
         .flags = {{"name", true, "name of the tag"},
                   {"version", true, "the version to tag (default: the current one)"},
                   {"description", true, "description of the tag"}},
         .arguments = {1, 1},
         .run = job_tag_apply},
        {.names = {"job tag unset"},
         .usage = "-name <tag> <job>",
         .summary = "Remove a tag from a version of a job",
         .topic = "Change",
         .flags = {{"name", true, "name of the tag"}},
         .arguments = {1, 1},
         .run = job_tag_unset},
    };
}

}  // namespace drover::agent::cli
