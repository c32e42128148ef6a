// Commands that list volumes, claims and storage plugins.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

struct Listing {
    std::string path, type, title, none;
    Row heads, fields;
};

// Fetches the rows whose IDs start with the argument.
Result<JsonValue> ask_listing(const Invocation& invocation, const Listing& listing) {
    Parameters parameters = invocation.flags.renamed({{"node-pool", "node_pool"},
                                                      {"job", "job_id"},
                                                      {"group", "task_group"},
                                                      {"volume-name", "volume_name"}});
    if (!listing.type.empty()) parameters.emplace_back("type", listing.type);
    if (!invocation.arguments().empty())
        parameters.emplace_back("prefix", invocation.arguments()[0]);
    if (const auto* given = invocation.flags.value("node")) {
        const auto nodes = invocation.api->get("/v1/nodes", {{"prefix", *given}});
        const bool is_prefix = nodes && elements(nodes->json).size() == 1;
        parameters.emplace_back("node_id",
                                is_prefix ? text(elements(nodes->json)[0], "ID") : *given);
    }
    const auto reply = invocation.api->list(listing.path, parameters);
    if (!reply) return tl::unexpected{reply.error()};
    JsonValue::Array rows = elements(reply->json);
    const auto is_named = [&](const JsonValue& one) {
        return text(one, listing.type == "csi" ? "ID" : "Name") == invocation.arguments()[0];
    };
    if (!invocation.arguments().empty() && std::ranges::any_of(rows, is_named))
        std::erase_if(rows, std::not_fn(is_named));
    return JsonValue{std::move(rows)};
}

std::string listing_text(const Listing& listing, const JsonValue& found, bool verbose) {
    const std::string title = listing.title.empty() ? "" : listing.title + "\n";
    if (elements(found).empty()) return title + listing.none + "\n";
    std::vector<Row> rows{listing.heads};
    for (const JsonValue& one : elements(found)) {
        Row& row = rows.emplace_back();
        for (const std::string& field : listing.fields) {
            row.push_back(scalar_text(one, field));
            if (Uuid::from_text(row.back())) row.back() = short_id(row.back(), verbose);
        }
    }
    return title + columns(rows);
}

int show_listings(const Invocation& invocation, const std::string& what,
                  const std::vector<Listing>& listings) {
    const std::string type = invocation.flags.value_or("type", "");
    std::string shown, types;
    JsonValue::Array all;
    for (const Listing& listing : listings) {
        types += (types.empty() ? "" : " or ") + listing.type;
        if (!type.empty() && type != listing.type) continue;
        const auto found = or_fail(ask_listing(invocation, listing), "Error listing " + what);
        all.insert(all.end(), elements(found).begin(), elements(found).end());
        shown += (shown.empty() ? "" : "\n") +
                 listing_text(listing, found, invocation.flags.on("verbose"));
    }
    if (shown.empty()) return report_error("-type=\"" + type + "\": write " + types);
    if (all.empty() && !invocation.arguments().empty()) {
        return report_error("Error listing " + what + ": no " + what + " with prefix or ID \"" +
                            invocation.arguments()[0] + "\" found");
    }
    if (what != "claims" && all.size() == 1 && !invocation.arguments().empty()) {
        if (what == "plugins") return show_csi_plugin(invocation, all.front());
        return (all.front().find("NodeID") != nullptr ? show_host_volume : show_csi_volume)(
            invocation, all.front());
    }
    if (const auto code = print_as_asked(invocation, all)) return *code;
    std::cout << shown;
    return 0;
}

int volume_status(const Invocation& invocation) {
    return show_listings(
        invocation, "volumes",
        {{"/v1/volumes", "host", "Dynamic Host Volumes", "No dynamic host volumes",
          Row{"ID", "Name", "Namespace", "Plugin ID", "Node ID", "Node Pool", "State"},
          Row{"ID", "Name", "Namespace", "PluginID", "NodeID", "NodePool", "State"}},
         {"/v1/volumes", "csi", "Container Storage Interface", "No CSI volumes",
          Row{"ID", "Name", "Namespace", "Plugin ID", "Schedulable", "Access Mode"},
          Row{"ID", "Name", "Namespace", "PluginID", "Schedulable", "AccessMode"}}});
}

int volume_claim_list(const Invocation& invocation) {
    return show_listings(
        invocation, "claims",
        {{"/v1/volumes/claims", "", "", "No task group host volume claims found",
          Row{"ID", "Namespace", "Job ID", "Volume ID", "Volume Name", "Allocation"},
          Row{"ID", "Namespace", "JobID", "VolumeID", "VolumeName", "AllocName"}}});
}

int plugin_status(const Invocation& invocation) {
    return show_listings(invocation, "plugins",
                         {{"/v1/plugins", "csi", "Container Storage Interface", "No CSI plugins",
                           Row{"ID", "Provider", "Controllers Healthy", "Nodes Healthy"},
                           Row{"ID", "Provider", "ControllersHealthy", "NodesHealthy"}}});
}

constexpr FlagSpec only_rows_flag{"short", false, "omit a plugin's instances and allocations"};

}  // namespace

std::vector<Command> volume_commands() {
    return {{.names = {"volume status"},
             .usage = "[options] [volume]",
             .summary = "List dynamic host volumes and CSI volumes, or show one",
             .help = "Give the start of a volume's name or ID. The list does not include the host "
                     "volumes in a client's configuration.",
             .flags = {{"type", true, "volume type: csi or host (default: both)"},
                       {"node", true, "list only the volumes of this node"},
                       {"node-pool", true, "list only the host volumes of this node pool"},
                       {"short", false, "omit a volume's capabilities and allocations"},
                       json_flag,
                       template_flag,
                       verbose_flag},
             .run = volume_status},
            {.names = {"volume claim list"},
             .usage = "[options] [claim]",
             .summary = "List the claims of groups on dynamic host volumes",
             .flags = {{"job", true, "list only the claims of this job"},
                       {"group", true, "list only the claims of this group"},
                       {"volume-name", true, "list only the claims on this volume"},
                       json_flag,
                       template_flag,
                       verbose_flag},
             .run = volume_claim_list},
            {.names = {"plugin status"},
             .usage = "[options] [plugin]",
             .summary = "List CSI plugins, or show one",
             .help = "Driver and device plugins appear in `drover node status`.",
             .flags = {{"type", true, "plugin type; only csi is valid"},
                       only_rows_flag,
                       json_flag,
                       template_flag,
                       verbose_flag},
             .run = plugin_status}};
}

}  // namespace drover::agent::cli
