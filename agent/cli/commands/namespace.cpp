// `namespace`: as they are described, and what their jobs may use.
#include <filesystem>
#include <iostream>

#include "agent/api/json/namespaces.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/quota.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/specification.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* list_path = "/v1/namespaces";
constexpr const char* one_path = "/v1/namespace/";

JsonValue find_namespace(const Invocation& invocation) {
    return find_by_name(invocation, list_path, one_path, "namespace", invocation.arguments()[0]);
}

bool is_file(const std::string& input) {
    std::error_code error;
    return input == "-" || std::filesystem::exists(input, error);
}

// What the file says, all of it.
JsonValue described(const Invocation& invocation, const std::string& path) {
    std::string contents = or_fail(read_source(path));
    std::vector<std::string> idle;
    const auto wanted =
        or_fail(read_namespace({path, std::move(contents), invocation.flags.on("json")}, idle));
    report_idle(idle);
    return namespace_to_json(wanted);
}

// What stands, changed by the flags; a new one where nothing stands.
JsonValue changed(const Invocation& invocation, const std::string& name) {
    const auto standing = invocation.api->get(one_path + segment(name));
    if (!standing && standing.error().code != Errc::not_found)
        throw CommandError{standing.error().message};
    JsonValue wanted = standing ? standing->json : JsonValue{JsonValue::Object{{"Name", name}}};
    if (const auto* description = invocation.flags.value("description")) {
        wanted.set("Description", *description);
    }
    if (const auto* quota = invocation.flags.value("quota")) wanted.set("Quota", *quota);
    return wanted;
}

std::string joined(const JsonValue& json, std::string_view name, const char* none) {
    const std::string all = list_text(json, name, ", ");
    return all.empty() ? none : all;
}

int namespace_apply(const Invocation& invocation) {
    const std::string& input = invocation.arguments()[0];
    const JsonValue wanted = in_context("Error reading the namespace", [&] {
        return is_file(input) ? described(invocation, input) : changed(invocation, input);
    });
    or_fail(invocation.api->put("/v1/namespace", wanted), "Error applying namespace");
    std::cout << "Namespace \"" << text(wanted, "Name") << "\" is as described\n";
    return 0;
}

int namespace_delete(const Invocation& invocation) {
    const std::string& name = invocation.arguments()[0];
    or_fail(invocation.api->remove(one_path + segment(name)), "Error deleting namespace");
    std::cout << "Namespace \"" << name << "\" is deleted\n";
    return 0;
}

int namespace_inspect(const Invocation& invocation) {
    const JsonValue found = find_namespace(invocation);
    const auto code = print_as_asked(invocation, found);
    return code ? *code : print(found);
}

int namespace_list(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->get(list_path), "Error retrieving namespaces");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{{"Name", "Description"}};
    for (const auto& one : elements(reply.json)) {
        rows.push_back({text(one, "Name"), text(one, "Description")});
    }
    std::cout << columns(rows);
    return 0;
}

int namespace_status(const Invocation& invocation) {
    const JsonValue found = find_namespace(invocation);
    if (const auto code = print_as_asked(invocation, found)) return *code;
    const JsonValue& may = at(found, "Capabilities");
    std::cout << key_values(
                     {{"Name", text(found, "Name")},
                      {"Description", text(found, "Description")},
                      {"EnabledDrivers", joined(may, "EnabledTaskDrivers", "*")},
                      {"DisabledDrivers", joined(may, "DisabledTaskDrivers", "<none>")},
                      {"EnabledNetworkModes", joined(may, "EnabledNetworkModes", "*")},
                      {"DisabledNetworkModes", joined(may, "DisabledNetworkModes", "<none>")}})
              << "\nMetadata\n"
              << meta_text(found);
    for (const auto& [key, title] : {std::pair{"NodePoolConfiguration", "Node Pool Configuration"},
                                     {"VaultConfiguration", "Vault Configuration"},
                                     {"ConsulConfiguration", "Consul Configuration"}}) {
        const JsonValue& rules = at(found, key);
        if (rules.is_null()) continue;
        const char* const unlisted = at(rules, "Allowed").is_null() ? "*" : "<none>";
        std::cout << "\n"
                  << title << "\n"
                  << key_values({{"Default", text(rules, "Default")},
                                 {"Allowed", joined(rules, "Allowed", unlisted)},
                                 {"Denied", joined(rules, "Denied", "<none>")}});
    }
    if (const std::string quota = text(found, "Quota"); !quota.empty()) {
        std::cout << "\nQuota " << quota << "\n";
        const auto reply = invocation.api->get("/v1/quota/" + segment(quota));
        std::cout << (reply ? quota_limits_text(*invocation.api, reply->json)
                            : "Its limits cannot be read: " + reply.error().message + "\n");
    }
    return 0;
}

}  // namespace

std::vector<Command> namespace_commands() {
    return {
        {.names = {"namespace apply"},
         .usage = "[options] <input>",
         .summary = "Create or change a namespace",
         .help = "The input is either a file that describes the whole namespace (- for standard "
                 "input), or the name of a namespace. With a name, only the fields that you set "
                 "with options change.",
         .flags = {json_file_flag,
                   {"description", true, "description of the namespace, if the input is a name"},
                   {"quota", true, "its quota, or nothing for none, if the input is a name"}},
         .run = namespace_apply},
        {.names = {"namespace delete"},
         .usage = "[options] <namespace>",
         .summary = "Delete a namespace that has no running jobs",
         .run = namespace_delete},
        {.names = {"namespace inspect"},
         .usage = "[options] <namespace>",
         .summary = "Print a namespace as JSON",
         .flags = {json_flag, template_flag},
         .run = namespace_inspect},
        {.names = {"namespace list"},
         .summary = "List namespaces",
         .flags = {json_flag, template_flag},
         .run = namespace_list},
        {.names = {"namespace status"},
         .usage = "[options] <namespace>",
         .summary = "Show a namespace and the restrictions on its jobs",
         .flags = {json_flag, template_flag},
         .run = namespace_status},
    };
}

}  // namespace drover::agent::cli
