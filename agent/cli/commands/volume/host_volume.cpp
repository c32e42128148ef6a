// The commands that show, create and delete one dynamic host volume or claim. Those that also take
// a CSI volume pass it on to csi_volume.cpp.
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

constexpr const char* example_volume_hcl = R"(# Create this volume with: drover volume create FILE
type = "host"
name = "data" # the source in a job's volume block

# mkdir makes a directory. ext4 makes a file system that cannot outgrow capacity_min.
plugin_id    = "mkdir"
capacity_min = "1GiB"

# Jobs may use only the modes that are listed here.
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

# Tasks of the exec driver run as user 65534, unless they name another one.
parameters {
  uid  = 65534
  mode = "0700"
}
)";

constexpr const char* example_volume_json = R"({
  "type": "host",
  "name": "data",
  "plugin_id": "mkdir",
  "capacity_min": "1GiB",
  "capability": [{"access_mode": "single-node-writer", "attachment_mode": "file-system"}],
  "parameters": {"uid": "65534", "mode": "0700"}
}
)";

constexpr const char* example_csi_hcl = R"(# Create this volume with: drover volume create FILE
type      = "csi"
id        = "data"  # the source in a job's volume block
plugin_id = "disks" # the id in the plugin's csi_plugin block

capacity_min = "10GiB"

# Jobs may use only the modes that are listed here.
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

# The plugin's manual says what belongs here.
parameters {}
secrets {}
)";

constexpr const char* example_csi_json = R"({
  "type": "csi",
  "id": "data",
  "plugin_id": "disks",
  "capacity_min": "10GiB",
  "capability": [{"access_mode": "single-node-writer", "attachment_mode": "file-system"}]
}
)";

void check_volume_type(const Invocation& invocation) {
    const std::string type = invocation.flags.value_or("type", "host");
    if (type != "host" && type != "csi")
        throw CommandError{"-type=" + drover::quoted(type) + ": write csi or host"};
}

struct VolumeTarget {
    std::string id;
    Parameters parameters;  // its namespace
};

// Matches the start of an ID, or a whole name. A whole ID needs no right to list.
Result<VolumeTarget> find_in_list(ApiClient& api, const std::string& path, Parameters parameters,
                                  const std::string& word) {
    if (Uuid::from_text(word) && api.namespace_name() != "*") return VolumeTarget{word, {}};
    parameters.emplace_back("prefix", word);
    const auto listed = api.list(path, std::move(parameters));
    if (!listed) return tl::unexpected{listed.error()};
    constexpr std::size_t id_prefix_min = 4;  // a mistyped name such as "db" must not match an ID
    JsonValue::Array found = elements(listed->json);
    std::erase_if(found, [&](const JsonValue& one) {
        return word.empty() || (text(one, "Name") != word && (word.size() < id_prefix_min ||
                                                              !text(one, "ID").starts_with(word)));
    });
    if (found.empty())
        return fail(Errc::not_found, "nothing has the name or ID " + drover::quoted(word) +
                                         "; give at least four characters of an ID");
    if (found.size() == 1)
        return VolumeTarget{text(found[0], "ID"), {{"namespace", text(found[0], "Namespace")}}};
    std::string message = drover::quoted(word) + " has several matches; give one of these IDs:";
    for (const JsonValue& one : found) message += "\n" + on_one_line(text(one, "ID"));
    return fail(Errc::conflict, message);
}

Result<VolumeTarget> find_host_volume(ApiClient& api, const std::string& word) {
    return find_in_list(api, "/v1/volumes", {{"type", "host"}}, word);
}

std::string host_volume_text(const JsonValue& volume) {
    const std::string reason = text(volume, "StateDescription");
    return key_values({{"ID", text(volume, "ID")},
                       {"Name", text(volume, "Name")},
                       {"Namespace", text(volume, "Namespace")},
                       {"Plugin ID", text(volume, "PluginID")},
                       {"Node ID", text(volume, "NodeID")},
                       {"Node Pool", text(volume, "NodePool")},
                       {"Capacity", bytes_text(integer(volume, "CapacityBytes"))},
                       {"State", text(volume, "State") + (reason.empty() ? "" : ": " + reason)},
                       {"Host Path", text(volume, "HostPath")}});
}

int put_volume(const Invocation& invocation, const std::string& verb, const std::string& done) {
    const auto file =
        or_fail(read_volume_file(invocation.arguments()[0]), "Error reading the volume");
    const auto* const volume = std::get_if<schema::HostVolume>(&file);
    if (volume == nullptr)
        return put_csi_volume(invocation, std::get<schema::CsiVolume>(file), verb == "create");
    JsonValue json = schema::to_json_value(*volume);
    if (const std::string* const id = invocation.flags.value("id")) {
        Parameters where{{"type", "host"}};
        if (!volume->namespace_().empty()) where.emplace_back("namespace", volume->namespace_());
        const auto target = or_fail(find_in_list(*invocation.api, "/v1/volumes", where, *id),
                                    "Error finding the volume");
        json.set("ID", target.id);
    }
    const JsonValue body = JsonValue::Object{{"Volume", json}};
    const bool is_brief = invocation.flags.on("detach");
    if (!is_brief && !invocation.flags.on("json"))
        std::cout << "==> Waiting for the volume's node\n" << std::flush;
    const Reply reply = or_fail(invocation.api->put("/v1/volume/host/" + verb, body),
                                "Error: cannot " + verb + " the volume");
    const JsonValue& result = at(reply.json, "Volume");
    if (invocation.flags.on("json")) return print(result);
    std::cout << "==> " << (text(json, "ID").empty() ? done : "Updated") << " host volume "
              << text(result, "Name") << " with ID " << text(result, "ID") << '\n';
    if (!is_brief) std::cout << host_volume_text(result);
    return 0;
}

int volume_delete(const Invocation& invocation) {
    check_volume_type(invocation);
    const std::string& word = invocation.arguments()[0];
    const std::string type = invocation.flags.value_or("type", "");
    if (type == "csi") return delete_csi_volume(invocation);
    auto target = find_host_volume(*invocation.api, word);
    if (type.empty()) {
        const auto csi = invocation.api->get("/v1/volume/csi/" + segment(word));
        const bool is_also_host =
            target ? !Uuid::from_text(word) : target.error().code == Errc::conflict;
        if (csi && is_also_host)
            return report_error("Error: " + drover::quoted(word) +
                                " names a host volume and a CSI volume; add -type");
        if (csi) return delete_csi_volume(invocation);
        if (csi.error().code != Errc::not_found && !Uuid::from_text(word))
            return report_error("Error looking for a CSI volume of that name: " +
                                csi.error().message + "; add -type");
    }
    if (target && invocation.flags.value("secret") != nullptr)
        return report_error("-secret is only for CSI volumes");
    if (!target) return report_error("Error finding the volume: " + target.error().message);
    if (invocation.flags.on("force")) target->parameters.emplace_back("force", "true");
    or_fail(invocation.api->remove("/v1/volume/host/" + target->id, target->parameters),
            "Error deleting the volume");
    std::cout << "Deleted volume " << target->id << '\n';
    return 0;
}

int volume_claim_delete(const Invocation& invocation) {
    const auto target =
        or_fail(find_in_list(*invocation.api, "/v1/volumes/claims", {}, invocation.arguments()[0]),
                "Error finding the claim");
    if (!invocation.flags.on("y") && !confirms(invocation,
                                               "The next allocation may get another volume, "
                                               "without this one's data. Delete the claim?"))
        return report_error("The claim is kept");
    or_fail(invocation.api->remove("/v1/volumes/claim/" + target.id, target.parameters),
            "Error deleting the claim");
    std::cout << "Deleted claim " << target.id << '\n';
    return 0;
}

int volume_init(const Invocation& invocation) {
    check_volume_type(invocation);
    const bool is_json = invocation.flags.on("json");
    std::string name = is_json ? "volume.json" : "volume.hcl";
    if (!invocation.arguments().empty()) name = invocation.arguments()[0];
    if (invocation.flags.value_or("type", "csi") == "csi")
        return write_example("volume", name, is_json ? example_csi_json : example_csi_hcl);
    return write_example("volume", name, is_json ? example_volume_json : example_volume_hcl);
}

}  // namespace

int show_host_volume(const Invocation& invocation, const JsonValue& stub) {
    const Reply reply = or_fail(invocation.api->get("/v1/volume/host/" + segment(text(stub, "ID")),
                                                    {{"namespace", text(stub, "Namespace")}}),
                                "Error querying the volume");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::cout << host_volume_text(reply.json);
    if (invocation.flags.on("short")) return 0;
    std::vector<Row> modes{{"Access Mode", "Attachment Mode"}};
    for (const JsonValue& one : list(reply.json, "RequestedCapabilities"))
        modes.push_back({text(one, "AccessMode"), text(one, "AttachmentMode")});
    std::cout << "\nCapabilities\n"
              << columns(modes) << "\nAllocations\n"
              << allocation_rows(at(reply.json, "Allocations"), invocation.flags.on("verbose"));
    return 0;
}

std::vector<Command> host_volume_commands() {
    const std::vector<FlagSpec> put_flags{{"id", true, "update this volume instead of adding one"},
                                          {"detach", false, "print only the volume's ID"},
                                          {"verbose", false, "show whole IDs (always on)"},
                                          {"policy-override", false, ""},
                                          json_flag};
    return {
        {.names = {"volume init"},
         .usage = "[options] [filename]",
         .summary = "Write an example volume file",
         .flags = {{"type", true, "volume type: csi (the default) or host"},
                   {"json", false, "write JSON instead of HCL"}},
         .run = volume_init,
         .uses_api = false},
        {.names = {"volume create"},
         .usage = "[options] <path>",
         .summary = "Create or resize a dynamic host volume or a CSI volume",
         .help = "The command waits until the plugin has created the volume. Use - as the path "
                 "to read from standard input.",
         .flags = put_flags,
         .run = [](const Invocation& one) { return put_volume(one, "create", "Created"); }},
        {.names = {"volume register"},
         .usage = "[options] <path>",
         .summary = "Offer existing storage as a volume",
         .help = "A CSI volume needs external_id. A host volume needs node_id and host_path, and "
                 "Drover never deletes that path.",
         .flags = put_flags,
         .run = [](const Invocation& one) { return put_volume(one, "register", "Registered"); }},
        {.names = {"volume delete"},
         .usage = "[options] <volume>",
         .summary = "Delete an unused volume and its data",
         .help = "Give a CSI volume's ID. For a host volume, give its name or at least four "
                 "characters of its ID.",
         .flags = {{"type", true, "volume type: csi or host (default: the one that exists)"},
                   {"secret", true, "a secret for a CSI plugin, as key=value; may be repeated"},
                   {"force", false,
                    "also if the node is down or the plugin fails; the data then stays"}},
         .run = volume_delete},
        {.names = {"volume claim delete"},
         .usage = "[options] <claim>",
         .summary = "Let an allocation move away from its sticky volume",
         .flags = {yes_flag, {"y", false, "the same as -yes"}},
         .run = volume_claim_delete}};
}

}  // namespace drover::agent::cli
