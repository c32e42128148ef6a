#include "agent/cli/rows.hpp"

#include <algorithm>
#include <iostream>

#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {

using schema::JsonValue;

namespace {

// A stub tells the version itself, a whole allocation holds the job.
std::string job_version(const JsonValue& allocation) {
    const JsonValue& job = at(allocation, "Job");
    return std::to_string(job.is_null() ? integer(allocation, "JobVersion")
                                        : integer(job, "Version"));
}

}  // namespace

std::string allocation_rows(const JsonValue& allocations, bool verbose) {
    if (allocations.array() == nullptr || allocations.array()->empty())
        return "No allocations placed\n";
    std::vector<const JsonValue*> sorted;
    for (const auto& one : *allocations.array()) sorted.push_back(&one);
    std::stable_sort(sorted.begin(), sorted.end(), [](const JsonValue* a, const JsonValue* b) {
        return integer(*a, "CreateIndex") > integer(*b, "CreateIndex");
    });
    std::vector<Row> rows{
        {"ID", "Node ID", "Task Group", "Version", "Desired", "Status", "Created", "Modified"}};
    for (const JsonValue* one : sorted) {
        rows.push_back({short_id(text(*one, "ID"), verbose),
                        short_id(text(*one, "NodeID"), verbose), text(*one, "TaskGroup"),
                        job_version(*one), text(*one, "DesiredStatus"), text(*one, "ClientStatus"),
                        age_text(integer(*one, "CreateTime"), verbose),
                        age_text(integer(*one, "ModifyTime"), verbose)});
    }
    return columns(rows);
}

JsonValue find_by_prefix(const Invocation& invocation, const std::string& list,
                         const std::string& one, const std::string& what,
                         const std::string& prefix) {
    const std::string querying = "Error querying " + what;
    const Reply listed =
        or_fail(invocation.api->get(list, {{"prefix", prefix}, {"namespace", "*"}}), querying);
    const JsonValue::Array& matches = elements(listed.json);
    if (matches.empty())
        throw CommandError{"No " + what + "(s) with prefix or id \"" + prefix + "\" found"};
    if (matches.size() > 1) {
        std::string ids;
        for (const auto& found : matches)
            ids += "\n" + on_one_line(text(found, "ID") + "  " + text(found, "Name"));
        throw CommandError{"Prefix matched multiple " + what + "s\n" + ids};
    }
    return or_fail(invocation.api->get(one + text(matches.front(), "ID")), querying).json;
}

JsonValue find_job(const Invocation& invocation, const std::string& id) {
    auto exact = invocation.api->get(job_path(id));
    if (exact || exact.error().code != Errc::not_found)
        return or_fail(std::move(exact), "Error querying job").json;
    const Reply listed =
        or_fail(invocation.api->list("/v1/jobs", {{"prefix", id}}), "Error querying jobs");
    const JsonValue::Array& matches = elements(listed.json);
    if (matches.empty()) throw CommandError{"No job(s) with prefix or ID \"" + id + "\" found"};
    if (matches.size() > 1) {
        std::vector<Row> rows{{"ID", "Type", "Priority", "Status"}};
        for (const auto& job : matches) {
            rows.push_back({text(job, "ID"), text(job, "Type"),
                            std::to_string(integer(job, "Priority")), text(job, "Status")});
        }
        throw CommandError{"Prefix matched multiple jobs\n\n" + columns(rows)};
    }
    const std::string path = job_path(text(matches.front(), "ID"));
    return or_fail(invocation.api->get(path), "Error querying job").json;
}

JsonValue find_by_name(const Invocation& invocation, const std::string& list,
                       const std::string& one, const std::string& what, const std::string& name) {
    auto exact = invocation.api->get(one + segment(name));
    if (exact || exact.error().code != Errc::not_found)
        return or_fail(std::move(exact), "Error querying " + what).json;
    auto listed = invocation.api->get(list, {{"prefix", name}});
    if (!listed || elements(listed->json).empty())
        throw CommandError{"No " + what + " with name or prefix \"" + name + "\" found"};
    if (elements(listed->json).size() == 1) return elements(listed->json).front();
    std::string names;
    for (const auto& found : elements(listed->json))
        names += "\n" + on_one_line(text(found, "Name"));
    throw CommandError{"Prefix matched multiple " + what + "s\n" + names};
}

JsonValue node_by_prefix(const Invocation& invocation, const std::string& prefix) {
    return find_by_prefix(invocation, "/v1/nodes", "/v1/node/", "node", prefix);
}

std::string own_node_id(ApiClient& api) {
    const Reply self = or_fail(api.get("/v1/agent/self"), "Error querying agent");
    std::string id = text(at(at(self.json, "stats"), "client"), "node_id");
    if (id.empty()) throw CommandError{"The agent at " + api.address() + " is not a client"};
    return id;
}

void add_node_parameter(const Invocation& invocation, Parameters& parameters) {
    constexpr std::size_t whole_size = 36;  // needs no look-up, which a token may not allow
    std::string id = invocation.flags.value_or("node-id", "");
    if (id.empty()) return;
    if (id.size() != whole_size) id = text(node_by_prefix(invocation, id), "ID");
    parameters.emplace_back("node_id", id);
}

JsonValue::Object meta_of(const Flags& flags) {
    JsonValue::Object meta;
    for (const std::string& pair : flags.values("meta")) {
        const std::size_t equals = pair.find('=');
        if (equals == 0 || equals == std::string::npos)
            throw CommandError{"-meta \"" + pair + "\" is not key=value"};
        meta.emplace_back(pair.substr(0, equals), pair.substr(equals + 1));
    }
    return meta;
}

std::string meta_text(const JsonValue& json) {
    return object(json, "Meta").empty() ? "No metadata\n" : members_text(json, "Meta");
}

Parameters paging(const Flags& flags) {
    return flags.renamed(
        {{"filter", "filter"}, {"per-page", "per_page"}, {"page-token", "next_token"}});
}

int tell_next_page(const Reply& reply) {
    if (!reply.next_token.empty()) {
        std::cout << "\nThere are more results: continue with -page-token=" << reply.next_token
                  << "\n";
    }
    return 0;
}

void report_idle(const std::vector<std::string>& keys) {
    for (const std::string& key : keys) {
        std::cerr << key << " is accepted but has no effect in this release\n";
    }
}

}  // namespace drover::agent::cli
