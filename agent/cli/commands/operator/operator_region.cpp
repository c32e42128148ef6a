// `operator region status` and `operator region set-authority`.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

std::string replication_word(const JsonValue& region) {
    const JsonValue& replication = at(region, "Replication");
    if (replication.is_null())
        return text(region, "AuthoritativeRegion") == text(region, "Name") ? "source" : "unknown";
    return text(replication, "Problem").empty() && integer(replication, "Lag") == 0 ? "in sync"
                                                                                    : "behind";
}

Row region_row(const JsonValue& region, bool verbose) {
    const JsonValue& replication = at(region, "Replication");
    const Duration lag{integer(replication, "Lag")};
    Row row{text(region, "Name"),
            std::to_string(integer(region, "AliveServers")) + "/" +
                std::to_string(integer(region, "Servers")),
            text(region, "Leader"),
            text(region, "AuthoritativeRegion"),
            replication_word(region),
            replication.is_null() ? "" : duration_text(lag / std::chrono::seconds{1})};
    if (verbose) row.push_back(text(region, "ClusterID"));
    return row;
}

int region_status(const Invocation& invocation) {
    const Reply reply =
        or_fail(invocation.api->get("/v1/operator/regions"), "Error querying regions");
    const bool verbose = invocation.flags.on("verbose");
    std::vector<Row> rows{{"Region", "Servers", "Leader", "Authority", "Replication", "Lag"}};
    if (verbose) rows.front().emplace_back("Cluster ID");
    std::string notes;
    int code = 0;
    for (const JsonValue& region : list(reply.json, "Regions")) {
        rows.push_back(region_row(region, verbose));
        const auto note = [&](const JsonValue& line, const char* ending) {
            if (line.text() != nullptr)
                notes += on_one_line(text(region, "Name") + ": " + *line.text()) + ending + "\n";
        };
        for (const JsonValue& problem : list(region, "Problems")) note(problem, "");
        for (const JsonValue& name : list(at(region, "Replication"), "Kept"))
            note(name, " is not in the authoritative region, and stays while it is in use");
        if (!list(region, "Problems").empty() || replication_word(region) == "behind") code = 2;
    }
    if (const auto printed = print_as_asked(invocation, reply.json))
        return *printed != 0 ? *printed : code;
    std::cout << columns(rows) << (notes.empty() ? "" : "\n") << notes;
    return code;
}

int region_set_authority(const Invocation& invocation) {
    const std::string& region = invocation.arguments().front();
    const bool is_forced = invocation.flags.on("force");
    const auto reply = invocation.api->put(
        "/v1/operator/regions/authority",
        JsonValue::Object{{"AuthoritativeRegion", region}, {"Force", is_forced}});
    if (!reply) {
        const std::string& why = reply.error().message;
        const bool may_force = !is_forced && why.contains("none of its servers");
        return report_error("Error moving the authority: " + why +
                            (may_force ? "\nIf the present authority is lost, add -force." : ""));
    }
    if (invocation.flags.on("json")) return print(reply->json);
    std::cout << "The authoritative region is now \"" << on_one_line(region)
              << "\". Set server.authoritative_region to it on all servers.\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_region_commands() {
    return {
        {.names = {"operator region status"},
         .summary = "Show all regions, their authority and the lag of replication",
         .help = "The lag is the time since a region last knew that it had all of the authority's "
                 "changes. The figures of other servers are up to three seconds old.",
         .exits = "0 all regions are healthy, 1 error, 2 a region has a problem or is behind",
         .flags = {json_flag, template_flag, verbose_flag},
         .run = region_status},
        {.names = {"operator region set-authority"},
         .usage = "[options] <region>",
         .summary = "Make another region the authoritative one",
         .help = "The present authority hands over, and no change is lost. With -force, the new "
                 "authority takes over with what it has. Changes that had not reached it are then "
                 "undone in all regions, including the deletion of tokens.",
         .flags = {{"force", false, "take over without the present authority"}, json_flag},
         .run = region_set_authority},
    };
}

}  // namespace drover::agent::cli
