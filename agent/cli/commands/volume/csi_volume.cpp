// The commands for one CSI volume, snapshot or plugin.
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/volume_file.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr FlagSpec csi_secret_flag{"secret", true,
                                   "a secret for the plugin, as key=value; may be repeated"};

std::string csi_path(const std::string& id) { return "/v1/volume/csi/" + segment(id); }

// The error does not repeat the value, which may be a secret.
JsonValue flag_pairs(const Invocation& invocation, const std::string& flag) {
    JsonValue pairs = JsonValue::Object{};
    for (const std::string& item : invocation.flags.values(flag)) {
        const std::size_t equals = item.find('=');
        if (equals == std::string::npos)
            throw CommandError{"Error: -" + flag + " must have the form key=value"};
        pairs.set(item.substr(0, equals), item.substr(equals + 1));
    }
    return pairs;
}

Result<void> send_secrets_in_header(const Invocation& invocation) {
    std::string header;
    for (const std::string& item : invocation.flags.values("secret")) {
        if (!item.contains('=') || item.find_first_of(",\r\n") != std::string::npos)
            return fail(Errc::invalid_argument,
                        "-secret must have the form key=value, without commas and line breaks");
        header += (header.empty() ? "" : ",") + item;
    }
    if (!header.empty()) invocation.api->add_header("X-Nomad-CSI-Secrets", header);
    return {};
}

int remove_and_say(const Invocation& invocation, const std::string& path,
                   const Parameters& parameters, const std::string& done) {
    or_fail(send_secrets_in_header(invocation), "Error");
    or_fail(invocation.api->remove(path, parameters), "Error");
    std::cout << done << '\n';
    return 0;
}

std::string snapshot_rows(const JsonValue& reply) {
    constexpr std::int64_t ns_per_second = 1'000'000'000;
    std::vector<Row> rows{{"Snapshot ID", "Volume ID", "Size", "Create Time", "Ready?"}};
    for (const JsonValue& one : list(reply, "Snapshots"))
        rows.push_back({text(one, "ID"), text(one, "ExternalSourceVolumeID"),
                        bytes_text(integer(one, "SizeBytes")),
                        time_text(std::clamp<std::int64_t>(integer(one, "CreateTime"), 0,
                                                           INT64_MAX / ns_per_second) *
                                  ns_per_second),
                        scalar_text(one, "IsReady")});
    return rows.size() == 1 ? "No snapshots\n" : columns(rows);
}

int volume_deregister(const Invocation& invocation) {
    const std::string& id = invocation.arguments()[0];
    const bool is_forced = invocation.flags.on("force");
    if (is_forced &&
        !confirms(invocation, "The volume may stay attached to its nodes. Deregister it?"))
        return report_error("The volume is kept");
    return remove_and_say(invocation, csi_path(id), {{"force", is_forced ? "true" : "false"}},
                          "Deregistered volume " + id);
}

int volume_detach(const Invocation& invocation) {
    const std::string& id = invocation.arguments()[0];
    std::string node = invocation.arguments()[1];
    if (!Uuid::from_text(node)) {
        const Reply nodes =
            or_fail(invocation.api->get("/v1/nodes", {{"prefix", node}}), "Error finding the node");
        if (node.empty() || elements(nodes.json).size() != 1)
            return report_error("Error: " + drover::quoted(node) +
                                " is not the start of exactly one node's ID");
        node = text(elements(nodes.json)[0], "ID");
    }
    return remove_and_say(
        invocation, csi_path(id) + "/detach", {{"node", node}},
        "Volume " + id + " is being detached; `drover volume status` shows its claims");
}

int csi_snapshot_create(const Invocation& invocation) {
    const auto& words = invocation.arguments();
    const JsonValue snapshot =
        JsonValue::Object{{"SourceVolumeID", words[0]},
                          {"Name", words.size() > 1 ? words[1] : ""},
                          {"Secrets", flag_pairs(invocation, "secret")},
                          {"Parameters", flag_pairs(invocation, "parameter")}};
    const Reply reply = or_fail(
        invocation.api->put("/v1/volumes/snapshot",
                            JsonValue::Object{{"Snapshots", JsonValue::Array(1, snapshot)}}),
        "Error creating the snapshot");
    if (invocation.flags.on("json")) return print(at(reply.json, "Snapshots"));
    std::cout << snapshot_rows(reply.json);
    return 0;
}

int csi_snapshot_delete(const Invocation& invocation) {
    const auto& words = invocation.arguments();
    return remove_and_say(invocation, "/v1/volumes/snapshot",
                          {{"plugin_id", words[0]}, {"snapshot_id", words[1]}},
                          "Deleted snapshot " + words[1]);
}

int csi_snapshot_list(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    std::string plugin = flags.value_or("plugin", "");
    const auto plugins = invocation.api->get("/v1/plugins", {{"type", "csi"}, {"prefix", plugin}});
    if (plugins && elements(plugins->json).size() == 1)
        plugin = text(elements(plugins->json)[0], "ID");
    if (plugins && plugin.empty())
        return report_error("Error: name a plugin with -plugin; `drover plugin status` lists them");
    const Parameters parameters{{"plugin_id", plugin},
                                {"per_page", flags.value_or("per-page", "30")},
                                {"next_token", flags.value_or("page-token", "")}};
    or_fail(send_secrets_in_header(invocation), "Error listing snapshots");
    const Reply reply =
        or_fail(invocation.api->get("/v1/volumes/snapshot", parameters), "Error listing snapshots");
    flags.on("json") ? void(print(at(reply.json, "Snapshots")))
                     : void(std::cout << snapshot_rows(reply.json));
    if (const std::string next = text(reply.json, "NextToken"); !next.empty())
        std::cerr << "There are more snapshots. Add -page-token " << on_one_line(next) << '\n';
    return 0;
}

}  // namespace

int put_csi_volume(const Invocation& invocation, const schema::CsiVolume& volume, bool creates) {
    JsonValue json = schema::to_json_value(volume), secrets = JsonValue::Object{};
    for (const schema::StringPair& one : volume.secrets()) secrets.set(one.key(), one.value());
    json.set("Secrets", secrets);
    const std::string id = invocation.flags.value_or("id", volume.id());
    if (id.empty())
        return report_error(
            "Error reading the volume: id is missing; jobs name it as their source");
    json.set("ID", id);
    if (!invocation.flags.on("json") && !invocation.flags.on("detach"))
        std::cout << "==> Waiting for the volume's plugin\n" << std::flush;
    const Reply reply =
        or_fail(invocation.api->put(csi_path(id) + (creates ? "/create" : ""),
                                    JsonValue::Object{{"Volumes", JsonValue::Array(1, json)}}),
                std::string{creates ? "Error creating" : "Error registering"} + " the volume");
    if (const std::string warning = text(reply.json, "Warnings"); !warning.empty())
        std::cerr << "Warning: " << on_one_line(warning) << '\n';
    for (const JsonValue& one : list(reply.json, "Volumes")) {
        if (invocation.flags.on("json")) return print(one);
        const char* const done = creates ? "Created" : "Registered";
        std::cout << (integer(one, "CreateIndex") == integer(one, "ModifyIndex") ? done : "Updated")
                  << " external volume " << on_one_line(text(one, "ExternalID")) << " with ID "
                  << id << '\n';
    }
    return 0;
}

int delete_csi_volume(const Invocation& invocation) {
    if (invocation.flags.on("force"))
        return report_error(
            "-force is only for host volumes; see `drover volume deregister -force`");
    const std::string& id = invocation.arguments()[0];
    return remove_and_say(invocation, csi_path(id) + "/delete", {}, "Deleted volume " + id);
}

int show_csi_volume(const Invocation& invocation, const JsonValue& stub) {
    const Reply reply = or_fail(
        invocation.api->get(csi_path(text(stub, "ID")), {{"namespace", text(stub, "Namespace")}}),
        "Error querying the volume");
    const JsonValue& volume = reply.json;
    if (const auto code = print_as_asked(invocation, volume)) return *code;
    const auto of = std::bind_front(scalar_text, std::cref(volume));
    std::cout << key_values({{"ID", of("ID")},
                             {"Name", of("Name")},
                             {"Namespace", of("Namespace")},
                             {"External ID", of("ExternalID")},
                             {"Plugin ID", of("PluginID")},
                             {"Provider", of("Provider")},
                             {"Version", of("ProviderVersion")},
                             {"Capacity", bytes_text(integer(volume, "Capacity"))},
                             {"Schedulable", of("Schedulable")},
                             {"Controllers Healthy", of("ControllersHealthy")},
                             {"Controllers Expected", of("ControllersExpected")},
                             {"Nodes Healthy", of("NodesHealthy")},
                             {"Nodes Expected", of("NodesExpected")},
                             {"Access Mode", of("AccessMode")},
                             {"Attachment Mode", of("AttachmentMode")}});
    if (invocation.flags.on("short")) return 0;
    const bool verbose = invocation.flags.on("verbose");
    std::vector<Row> modes{{"Access Mode", "Attachment Mode"}},
        claims{{"Allocation", "Node", "Writes", "State", "Reason"}};
    for (const JsonValue& one : list(volume, "RequestedCapabilities"))
        modes.push_back({text(one, "AccessMode"), text(one, "AttachmentMode")});
    for (const JsonValue& one : list(volume, "Claims"))
        claims.push_back({short_id(text(one, "AllocID"), verbose),
                          short_id(text(one, "NodeID"), verbose), scalar_text(one, "Writes"),
                          text(one, "State"), text(one, "Reason")});
    if (!list(volume, "Topologies").empty()) std::cout << "\nTopologies\n";
    JsonValue::Array topologies = list(volume, "Topologies");
    std::erase(topologies, JsonValue{});
    for (const JsonValue& one : topologies) std::cout << scalar_text(one, "Segments") << '\n';
    std::cout << "\nCapabilities\n"
              << columns(modes) << "\nClaims\n"
              << (claims.size() == 1 ? "No claims\n" : columns(claims));
    std::cout << "\nAllocations\n"
              << allocation_rows(at(volume, "Allocations"), invocation.flags.on("verbose"));
    return 0;
}

int show_csi_plugin(const Invocation& invocation, const JsonValue& stub) {
    const Reply reply = or_fail(invocation.api->get("/v1/plugin/csi/" + segment(text(stub, "ID"))),
                                "Error querying the plugin");
    const JsonValue& plugin = reply.json;
    if (const auto code = print_as_asked(invocation, plugin)) return *code;
    const auto of = std::bind_front(scalar_text, std::cref(plugin));
    std::cout << key_values({{"ID", of("ID")},
                             {"Provider", of("Provider")},
                             {"Version", of("Version")},
                             {"Controllers Healthy", of("ControllersHealthy")},
                             {"Controllers Expected", of("ControllersExpected")},
                             {"Nodes Healthy", of("NodesHealthy")},
                             {"Nodes Expected", of("NodesExpected")}});
    if (invocation.flags.on("short")) return 0;
    std::vector<Row> rows{{"Node", "Role", "Health"}};
    for (const auto& [member, role] : {std::pair{"Controllers", "controller"}, {"Nodes", "node"}}) {
        for (const auto& [node, info] : object(plugin, member))
            rows.push_back({short_id(node, invocation.flags.on("verbose")), role,
                            text(info, "HealthDescription")});
    }
    if (rows.size() > 1) std::cout << "\nInstances\n" << columns(rows);
    std::cout << "\nAllocations\n"
              << allocation_rows(at(plugin, "Allocations"), invocation.flags.on("verbose"));
    return 0;
}

std::vector<Command> csi_volume_commands() {
    constexpr FlagSpec whole_ids_flag{"verbose", false, "show whole IDs (always on)"};
    return {
        {.names = {"volume deregister"},
         .usage = "[options] <volume>",
         .summary = "Remove an unused CSI volume from the cluster, and keep its data",
         .flags = {{"force", false, "also drop the claims of ended allocations"}, yes_flag},
         .run = volume_deregister},
        {.names = {"volume detach"},
         .usage = "[options] <volume> <node>",
         .summary = "End a node's claims on a CSI volume without the node's help",
         .help = "If the plugin has no controller that attaches volumes, nothing stops a task on "
                 "that node from writing. Make sure that the node is off.",
         .run = volume_detach},
        {.names = {"volume snapshot create"},
         .usage = "[options] <volume> [name]",
         .summary = "Take a snapshot of a CSI volume",
         .flags = {{"parameter", true, "a parameter for the plugin, as key=value; may be repeated"},
                   csi_secret_flag,
                   whole_ids_flag,
                   json_flag},
         .run = csi_snapshot_create},
        {.names = {"volume snapshot list"},
         .summary = "List the snapshots of a CSI plugin",
         .flags = {{"plugin", true, "the plugin, if there are several"},
                   {"per-page", true, "snapshots per page (default: 30, at most 500)"},
                   {"page-token", true, "where the page starts"},
                   csi_secret_flag,
                   whole_ids_flag,
                   json_flag},
         .run = csi_snapshot_list},
        {.names = {"volume snapshot delete"},
         .usage = "[options] <plugin> <snapshot>",
         .summary = "Delete a snapshot of a CSI volume",
         .flags = {csi_secret_flag},
         .run = csi_snapshot_delete}};
}

}  // namespace drover::agent::cli
