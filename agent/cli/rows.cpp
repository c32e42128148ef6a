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

std::optional<JsonValue> find_by_prefix(const Invocation& invocation, const std::string& list,
                                        const std::string& one, const std::string& what,
                                        const std::string& prefix) {
    const auto listed = invocation.api->get(list, {{"prefix", prefix}, {"namespace", "*"}});
    if (!listed) {
        report_error("Error querying " + what + ": " + listed.error().message);
        return std::nullopt;
    }
    if (listed->json.array() == nullptr || listed->json.array()->empty()) {
        report_error("No " + what + "(s) with prefix or id \"" + prefix + "\" found");
        return std::nullopt;
    }
    if (listed->json.array()->size() > 1) {
        std::string ids;
        for (const auto& found : *listed->json.array())
            ids += "\n" + on_one_line(text(found, "ID") + "  " + text(found, "Name"));
        report_error("Prefix matched multiple " + what + "s\n" + ids);
        return std::nullopt;
    }
    auto whole = invocation.api->get(one + text(listed->json.array()->front(), "ID"));
    if (whole) return std::move(whole->json);
    report_error("Error querying " + what + ": " + whole.error().message);
    return std::nullopt;
}

std::optional<JsonValue> find_job(const Invocation& invocation, const std::string& id) {
    auto reply = invocation.api->get("/v1/job/" + segment(id));
    if (reply) return std::move(reply->json);
    if (reply.error().code != Errc::not_found) {
        report_error("Error querying job: " + reply.error().message);
        return std::nullopt;
    }
    const auto listed = invocation.api->list("/v1/jobs", {{"prefix", id}});
    if (!listed) {
        report_error("Error querying jobs: " + listed.error().message);
        return std::nullopt;
    }
    if (listed->json.array() == nullptr || listed->json.array()->empty()) {
        report_error("No job(s) with prefix or ID \"" + id + "\" found");
        return std::nullopt;
    }
    if (listed->json.array()->size() > 1) {
        std::vector<Row> rows{{"ID", "Type", "Priority", "Status"}};
        for (const auto& job : *listed->json.array()) {
            rows.push_back({text(job, "ID"), text(job, "Type"),
                            std::to_string(integer(job, "Priority")), text(job, "Status")});
        }
        report_error("Prefix matched multiple jobs\n\n" + columns(rows));
        return std::nullopt;
    }
    auto whole =
        invocation.api->get("/v1/job/" + segment(text(listed->json.array()->front(), "ID")));
    if (whole) return std::move(whole->json);
    report_error("Error querying job: " + whole.error().message);
    return std::nullopt;
}

std::optional<JsonValue> find_by_name(const Invocation& invocation, const std::string& list,
                                      const std::string& one, const std::string& what,
                                      const std::string& name) {
    auto exact = invocation.api->get(one + segment(name));
    if (exact) return std::move(exact->json);
    if (exact.error().code != Errc::not_found) {
        report_error("Error querying " + what + ": " + exact.error().message);
        return std::nullopt;
    }
    auto listed = invocation.api->get(list, {{"prefix", name}});
    if (!listed || elements(listed->json).empty()) {
        report_error("No " + what + " with name or prefix \"" + name + "\" found");
        return std::nullopt;
    }
    if (elements(listed->json).size() == 1) return elements(listed->json).front();
    std::string names;
    for (const auto& found : elements(listed->json))
        names += "\n" + on_one_line(text(found, "Name"));
    report_error("Prefix matched multiple " + what + "s\n" + names);
    return std::nullopt;
}

bool add_node_parameter(const Invocation& invocation, Parameters& parameters) {
    constexpr std::size_t whole_size = 36;  // needs no look-up, which a token may not allow
    std::string id = invocation.flags.value_or("node-id", "");
    if (id.empty()) return true;
    if (id.size() != whole_size) {
        const auto node = find_by_prefix(invocation, "/v1/nodes", "/v1/node/", "node", id);
        if (!node) return false;
        id = text(*node, "ID");
    }
    parameters.emplace_back("node_id", id);
    return true;
}

std::string meta_text(const JsonValue& json) {
    std::vector<std::pair<std::string, std::string>> pairs;
    for (const auto& [key, value] : object(json, "Meta")) {
        pairs.emplace_back(key, value.text() == nullptr ? "" : *value.text());
    }
    return pairs.empty() ? "No metadata\n" : key_values(pairs);
}

Parameters paging(const Flags& flags) {
    Parameters parameters;
    for (const auto& [flag, parameter] :
         {std::pair{"filter", "filter"}, std::pair{"per-page", "per_page"},
          std::pair{"page-token", "next_token"}}) {
        if (const auto* told = flags.value(flag)) parameters.emplace_back(parameter, *told);
    }
    return parameters;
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
