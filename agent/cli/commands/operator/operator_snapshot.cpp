// `operator snapshot ...`: the state of a running cluster as a file and back, and what is in a
// file.
#include <filesystem>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/operator/nomad_restore.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/offline/inspect.hpp"
#include "agent/offline/redact.hpp"
#include "io/disk/durable_file.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"

namespace drover::agent::cli {
namespace {

using offline::InspectedSnapshot;
using schema::JsonValue;

JsonValue inspected_json(const InspectedSnapshot& seen) {
    JsonValue::Array servers, sections, repairs;
    for (const std::string& one : seen.repairs) repairs.emplace_back(one);
    for (const auto& one : seen.configuration) {
        servers.emplace_back(JsonValue::Object{{"RaftID", std::to_string(one.raft_id)},
                                               {"ID", one.id},
                                               {"Node", one.name},
                                               {"Address", one.address},
                                               {"Voter", one.votes}});
    }
    for (const auto& one : seen.sections) {
        sections.emplace_back(JsonValue::Object{{"Name", one.name},
                                                {"Records", one.records},
                                                {"Bytes", one.bytes},
                                                {"Ignorable", one.ignorable}});
    }
    return JsonValue::Object{
        {"Release", seen.release}, {"FeatureLevel", std::uint64_t{seen.feature_level}},
        {"Index", seen.index},     {"Term", seen.term},
        {"Bytes", seen.bytes},     {"Configuration", servers},
        {"Sections", sections},    {"Repairs", repairs}};
}

void warn_of_repairs(const InspectedSnapshot& seen) {
    if (seen.repairs.empty()) return;
    std::cerr << "Warning: these records need repair. A restore through servers of this release "
                 "repairs them; 0.3.0 and earlier cannot read them.\n";
    for (const std::string& one : seen.repairs) std::cerr << "  " << one << "\n";
}

void show(const InspectedSnapshot& seen) {
    std::cout << key_values({{"Release", seen.release},
                             {"Feature Level", std::to_string(seen.feature_level)},
                             {"Index", std::to_string(seen.index)},
                             {"Term", std::to_string(seen.term)},
                             {"Size", std::to_string(seen.bytes) + " bytes"}});
    std::vector<Row> servers{{"Node", "ID", "Address", "Voter", "Raft ID"}};
    for (const auto& one : seen.configuration) {
        servers.push_back({one.name, one.id, one.address, one.votes ? "true" : "false",
                           std::to_string(one.raft_id)});
    }
    std::cout << "\nConfiguration\n" << columns(servers);
    std::vector<Row> sections{{"Section", "Records", "Bytes"}};
    for (const auto& one : seen.sections) {
        sections.push_back({one.name, std::to_string(one.records), std::to_string(one.bytes)});
    }
    std::cout << "\nSections\n" << columns(sections);
}

constexpr std::size_t file_bytes_max = std::size_t{2} << 30;  // what a server takes
constexpr std::size_t large_file_bytes = std::size_t{64} << 20;

int snapshot_save(const Invocation& invocation) {
    const std::string name = invocation.arguments().empty()
                                 ? utc_clock_text("drover-%Y%m%d-%H%M%S.snapshot")
                                 : invocation.arguments().front();
    const Parameters parameters =
        invocation.flags.on("stale") ? Parameters{{"stale", "true"}} : Parameters{};
    std::string bytes = or_fail(invocation.api->download("/v1/operator/snapshot", parameters),
                                "Error saving snapshot");
    or_fail(offline::check_loadable(bytes), "Error saving snapshot");
    if (invocation.flags.on("redact"))
        bytes = or_fail(offline::without_secrets(bytes), "Error saving snapshot");
    // Under another name first: a file of this name is whole and sound, or is not there.
    const std::string part = name + ".part";
    or_fail(io::write_file_durably(part, bytes), "Error saving snapshot");
    const auto seen = offline::inspect_snapshot(part);
    std::error_code failed;
    if (seen) std::filesystem::rename(part, name, failed);
    if (!seen || failed) {
        std::error_code ignored;
        std::filesystem::remove(part, ignored);
        return report_error("Error saving snapshot: " +
                            (seen ? name + ": " + failed.message() : seen.error().message));
    }
    warn_of_repairs(*seen);
    if (invocation.flags.on("json")) return print(inspected_json(*seen));
    std::cout << "State file written to " << name << ": index " << seen->index << ", "
              << seen->bytes << " bytes, verified\n";
    return 0;
}

bool is_of_nomad(const std::string& file) {
    return io::is_nomad_snapshot(io::read_file(file, 0, 2).value_or(""));
}

int snapshot_restore(const Invocation& invocation) {
    const std::string& name = invocation.arguments().front();
    if (is_of_nomad(name)) return restore_nomad_snapshot(invocation);
    if (invocation.flags.value("config") != nullptr)
        return report_error("-config is only for a snapshot of Nomad");
    // Refused here where it is damaged, so that a cluster is not asked for nothing.
    const auto seen = or_fail(offline::inspect_snapshot(name), "Error restoring snapshot");
    warn_of_repairs(seen);
    auto bytes = or_fail(io::read_file(name, 0, file_bytes_max), "Error restoring snapshot");
    if (bytes.size() != seen.bytes) {
        return report_error("Error restoring snapshot: " + name + " has " +
                            std::to_string(seen.bytes) + " bytes; at most " +
                            std::to_string(file_bytes_max) + " can be sent to a running cluster");
    }
    if (bytes.size() >= large_file_bytes) {
        std::cerr << "Restoring " << (bytes.size() >> 20) << " MiB: this may take some minutes\n";
    }
    const Reply reply = or_fail(invocation.api->put_file("/v1/operator/snapshot", std::move(bytes)),
                                "Error restoring snapshot");
    if (invocation.flags.on("json")) return print(reply.json);
    std::cout << "Snapshot restored: the state of index " << seen.index << " is now that of index "
              << integer(reply.json, "Index") << "\n";
    return 0;
}

int snapshot_inspect(const Invocation& invocation) {
    const auto seen = or_fail(offline::inspect_snapshot(invocation.arguments().front()),
                              "Error reading snapshot");
    warn_of_repairs(seen);
    if (invocation.flags.on("json")) return print(inspected_json(seen));
    show(seen);
    return 0;
}

int snapshot_redact(const Invocation& invocation) {
    const std::string& name = invocation.arguments().front();
    const std::string context = "Error redacting snapshot";
    if (is_of_nomad(name))
        return report_error(context + ": use `nomad operator snapshot redact` for this file");
    const auto seen = or_fail(offline::inspect_snapshot(name), context);
    const auto bytes =
        or_fail(io::read_file(name, 0, static_cast<std::size_t>(seen.bytes)), context);
    const auto redacted = or_fail(offline::without_secrets(bytes), context);
    or_fail(io::write_file_durably(name, redacted), context);
    std::cout << "Snapshot redacted\n";
    return 0;
}

int snapshot_state(const Invocation& invocation) {
    const std::string& name = invocation.arguments().front();
    return print(or_fail(offline::snapshot_state(name), "Error reading snapshot"));
}

}  // namespace

std::vector<Command> operator_snapshot_commands() {
    return {
        {.names = {"operator snapshot save"},
         .usage = "[options] [file]",
         .summary = "Save the state of the cluster to a file",
         .help = "The default file is drover-<time>.snapshot in the current directory. The "
                 "snapshot is written to a temporary file, verified, and then renamed. Use "
                 "`operator snapshot inspect` to see the contents of a snapshot.",
         .flags = {{"stale", false,
                    "save the state of the responding server, even if the cluster has no leader"},
                   {"redact", false, "omit the secrets, as `operator snapshot redact` does"},
                   json_flag},
         .run = snapshot_save},
        {.names = {"operator snapshot restore"},
         .usage = "[options] <file>",
         .summary = "Restore the state of the cluster from a file",
         .help = "The snapshot replaces the cluster's jobs, nodes, allocations, evaluations and "
                 "deployments. The set of servers does not change. Nodes stop any allocations that "
                 "are not in the snapshot. A restore cannot be undone, so save a snapshot of the "
                 "current state first. A snapshot of Nomad is converted, and holds the cluster "
                 "until `operator migrate release`.",
         .flags = {{"config", true,
                    "configuration of a Nomad server, for its root keys; repeatable"},
                   json_flag},
         .run = snapshot_restore},
        {.names = {"operator snapshot inspect"},
         .usage = "[options] <file>",
         .summary = "Show the index, Raft configuration and sizes of a snapshot file",
         .help = "The command first verifies all checksums in the file. A server keeps its own "
                 "snapshots in <data_dir>/server/raft/snapshots.",
         .flags = {json_flag},
         .run = snapshot_inspect,
         .uses_api = false},
        {.names = {"operator snapshot state"},
         .usage = "<file>",
         .summary = "Print the state in a snapshot file as JSON",
         .run = snapshot_state,
         .uses_api = false},
        {.names = {"operator snapshot redact"},
         .usage = "<file>",
         .summary = "Remove the root keys and other secrets from a snapshot file",
         .help = "The command overwrites the file, so run it on a copy. A redacted snapshot can be "
                 "inspected but not restored, and its variables cannot be decrypted. The secrets "
                 "of ACL tokens, nodes and auth methods are also removed. Job definitions are not "
                 "redacted.",
         .run = snapshot_redact,
         .uses_api = false},
    };
}

}  // namespace drover::agent::cli
