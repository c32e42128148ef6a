// Jobs made out of jobs: dispatched and launched before their time; the tags of versions; and what
// operators do for the whole system.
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
#include "engine/base/numbers.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::size_t payload_max = 16 << 10;

// A byte more than is allowed is enough to refuse it.
std::string read_payload(const std::string& path) {
    std::ifstream file;
    if (path != "-") {
        file.open(path, std::ios::binary);
        if (!file)
            throw CommandError{path + ": cannot be read; check the path and its permissions"};
    }
    std::istream& in = path == "-" ? std::cin : file;
    std::string payload(payload_max + 1, '\0');
    in.read(payload.data(), static_cast<std::streamsize>(payload.size()));
    payload.resize(static_cast<std::size_t>(in.gcount()));
    if (payload.size() > payload_max)
        throw CommandError{path + ": larger than 16 KiB, the maximum size of a payload"};
    return payload;
}

JsonValue dispatch_body(const Invocation& invocation, const std::string& id) {
    JsonValue body = JsonValue::Object{{"JobID", id}, {"Meta", meta_of(invocation.flags)}};
    if (invocation.arguments().size() > 1)
        body.set("Payload", base64_encoded(read_payload(invocation.arguments()[1])));
    if (const auto* prefix = invocation.flags.value("id-prefix-template")) {
        body.set("IdPrefixTemplate", *prefix);
    }
    if (const auto* told = invocation.flags.value("priority")) {
        const auto priority = parse_number<std::int64_t>(*told);
        if (!priority) throw CommandError{"-priority=\"" + *told + "\": write 1 to 100"};
        body.set("Priority", *priority);
    }
    return body;
}

// Only the last allocation of each chain counts: an earlier failure was tried again.
int await_end(ApiClient& api, const std::string& id) {
    for (std::uint64_t index = 0;;) {
        const Reply job =
            or_fail(api.get(job_path(id), {{"index", std::to_string(index)}, {"wait", "5s"}}),
                    "Error waiting for the job");
        if (text(job.json, "Status") == "dead") break;
        index = job.index;
    }
    const Reply allocations =
        or_fail(api.get(job_path(id) + "/allocations"), "Error retrieving allocations");
    for (const JsonValue& one : elements(allocations.json)) {
        const std::string status = text(one, "ClientStatus");
        if ((status == "failed" || status == "lost") && text(one, "NextAllocation").empty())
            return report_error("Job \"" + id + "\" has failed", 2);
    }
    std::cout << "Job \"" << on_one_line(id) << "\" has ended\n";
    return 0;
}

int job_dispatch(const Invocation& invocation) {
    const JsonValue job = job_to_act_on(invocation, invocation.arguments()[0]);
    const std::string id = text(job, "ID");
    const bool waits = invocation.flags.on("wait");
    if (waits && invocation.flags.on("detach"))
        return report_error("-wait and -detach exclude each other: leave one of them out");
    const JsonValue body = dispatch_body(invocation, id);
    const Parameters parameters =
        invocation.flags.renamed({{"idempotency-token", "idempotency_token"}});
    const Reply reply = or_fail(invocation.api->put(job_path(id) + "/dispatch", body, parameters),
                                "Failed to dispatch job");
    const std::string evaluation = text(reply.json, "EvalID");
    std::vector<std::pair<std::string, std::string>> rows{
        {"Dispatched Job ID", text(reply.json, "DispatchedJobID")}};
    if (!evaluation.empty()) {
        rows.emplace_back("Evaluation ID", short_id(evaluation, invocation.flags.on("verbose")));
    }
    std::cout << key_values(rows);
    const int code = follow_evaluation(invocation, evaluation);
    return waits && code != 1 ? await_end(*invocation.api, text(reply.json, "DispatchedJobID"))
                              : code;
}

int job_periodic_force(const Invocation& invocation) {
    const JsonValue job = job_to_act_on(invocation, invocation.arguments()[0]);
    const Reply reply = or_fail(invocation.api->put(job_path(text(job, "ID")) + "/periodic/force",
                                                    JsonValue{JsonValue::Object{}}),
                                "Error forcing periodic job \"" + text(job, "ID") + "\"");
    std::cout << "Force periodic successful\n";
    const std::string evaluation = text(reply.json, "EvalID");
    if (invocation.flags.on("detach")) std::cout << "Evaluation ID: " << evaluation << "\n";
    return follow_evaluation(invocation, evaluation);
}

int job_tag_apply(const Invocation& invocation) {
    const auto* name = invocation.flags.value("name");
    if (name == nullptr) return report_error("-name is missing: give the tag a name");
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    JsonValue body = JsonValue::Object{};
    if (const auto* description = invocation.flags.value("description")) {
        body.set("Description", *description);
    }
    std::int64_t version = integer(job, "Version");
    if (const auto* told = invocation.flags.value("version")) {
        const auto given = parse_count(*told);
        if (!given) {
            return report_error("-version=\"" + *told +
                                "\" is not a version: give a number that `job history` shows");
        }
        version = *given;
    }
    body.set("Version", version);
    const std::string id = text(job, "ID");
    or_fail(invocation.api->put(job_path(id) + "/versions/" + segment(*name) + "/tag", body),
            "Error tagging job version");
    std::cout << "Job version " << version << " of \"" << on_one_line(id) << "\" is tagged \""
              << on_one_line(*name) << "\"\n";
    return 0;
}

int job_tag_unset(const Invocation& invocation) {
    const auto* name = invocation.flags.value("name");
    if (name == nullptr) return report_error("-name is missing: name the tag to remove");
    const JsonValue job = job_to_act_on(invocation, invocation.arguments()[0]);
    const std::string id = text(job, "ID");
    or_fail(invocation.api->remove(job_path(id) + "/versions/" + segment(*name) + "/tag", {}),
            "Error taking the tag away");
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
