// `acl role`: manages roles, which are named sets of policies.
#include <algorithm>
#include <iostream>

#include "agent/cli/commands/acl/acl_token.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

std::string policies_of_role(const JsonValue& role) {
    std::vector<std::string> names;
    for (const JsonValue& link : list(role, "Policies")) names.push_back(text(link, "Name"));
    std::ranges::sort(names);
    return joined(names, ",", EmptyParts::skip);
}

int print_acl_role(const Invocation& invocation, const JsonValue& role) {
    if (const auto code = print_as_asked(invocation, role)) return *code;
    std::cout << key_values({{"ID", text(role, "ID")},
                             {"Name", text(role, "Name")},
                             {"Description", text(role, "Description")},
                             {"Policies", policies_of_role(role)},
                             {"Create Index", std::to_string(integer(role, "CreateIndex"))},
                             {"Modify Index", std::to_string(integer(role, "ModifyIndex"))}});
    return 0;
}

// Returns the role with the flags applied. Policies from -policy are added to the existing ones.
JsonValue role_with_flags(const Flags& flags, const JsonValue& role) {
    JsonValue::Array policies = list(role, "Policies");
    for (const std::string& name : flags.values("policy"))
        policies.emplace_back(JsonValue::Object{{"Name", name}});
    return JsonValue::Object{
        {"Name", flags.value_or("name", text(role, "Name"))},
        {"Description", flags.value_or("description", text(role, "Description"))},
        {"Policies", std::move(policies)}};
}

bool describes_whole_role(const Flags& flags) {
    return flags.value("name") != nullptr && flags.value("policy") != nullptr;
}

// Returns the API path of the role.
std::string path_of_named_role(const Invocation& invocation) {
    const std::string& id = invocation.arguments()[0];
    if (Uuid::from_text(id)) return "/v1/acl/role/" + id;
    throw CommandError{
        drover::quoted(id) +
        " is not a role ID; `drover acl role info -by-name NAME` shows the ID of a role"};
}

int acl_role_create(const Invocation& invocation) {
    if (!describes_whole_role(invocation.flags))
        return report_error("A role needs -name and at least one -policy");
    const Reply reply =
        acl_reply(invocation.api->put("/v1/acl/role", role_with_flags(invocation.flags, {})),
                  "creating ACL role");
    return print_acl_role(invocation, reply.json);
}

int acl_role_update(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const std::string path = path_of_named_role(invocation);
    JsonValue kept;
    if (flags.on("no-merge")) {
        if (!describes_whole_role(flags))
            return report_error("With -no-merge a role needs -name and at least one -policy");
    } else {
        if (flags.value("name") == nullptr && flags.value("description") == nullptr &&
            flags.value("policy") == nullptr)
            return report_error("Nothing would change; give -name, -description or -policy");
        kept = acl_reply(invocation.api->get(path), "reading ACL role").json;
    }
    JsonValue role = role_with_flags(flags, kept);
    role.set("ID", invocation.arguments()[0]);
    const Reply reply = acl_reply(invocation.api->put(path, role), "updating ACL role");
    return print_acl_role(invocation, reply.json);
}

int acl_role_delete(const Invocation& invocation) {
    const std::string path = path_of_named_role(invocation);
    acl_reply(invocation.api->remove(path), "deleting ACL role");
    std::cout << "ACL role " << invocation.arguments()[0] << " successfully deleted\n";
    return 0;
}

int acl_role_info(const Invocation& invocation) {
    const std::string path = invocation.flags.on("by-name")
                                 ? "/v1/acl/role/name/" + segment(invocation.arguments()[0])
                                 : path_of_named_role(invocation);
    const Reply reply = acl_reply(invocation.api->get(path), "reading ACL role");
    return print_acl_role(invocation, reply.json);
}

int acl_role_list(const Invocation& invocation) {
    const Reply reply = acl_reply(invocation.api->get("/v1/acl/roles", paging(invocation.flags)),
                                  "listing ACL roles");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{Row{"ID", "Name", "Description", "Policies"}};
    for (const JsonValue& role : elements(reply.json)) {
        rows.push_back(Row{text(role, "ID"), text(role, "Name"), text(role, "Description"),
                           policies_of_role(role)});
    }
    std::cout << (rows.size() == 1 ? "No ACL roles found\n" : columns(rows));
    return tell_next_page(reply);
}

std::vector<FlagSpec> with_role_flags(std::vector<FlagSpec> flags) {
    flags.insert(flags.begin(), {{"name", true, "name of the role: letters, digits and dashes"},
                                 {"description", true, "description of the role"},
                                 {"policy", true, "name of a policy to attach; repeatable"}});
    return flags;
}

}  // namespace

std::vector<Command> acl_role_commands() {
    return {
        {.names = {"acl role create"},
         .summary = "Create a role",
         .help = "A role needs a name and at least one policy. The policies must already exist.",
         .flags = with_role_flags({json_flag, template_flag}),
         .run = acl_role_create},
        {.names = {"acl role delete"},
         .usage = "[options] <role-id>",
         .summary = "Delete a role",
         .help = "Tokens that have the deleted role immediately lose the role's policies.",
         .run = acl_role_delete},
        {.names = {"acl role info"},
         .usage = "[options] <role-id>",
         .summary = "Show a role",
         .flags = {{"by-name", false, "look up the role by name instead of by ID"},
                   json_flag,
                   template_flag},
         .run = acl_role_info},
        {.names = {"acl role list"},
         .summary = "List roles",
         .help = "A management token lists all roles. Any other token lists only its own roles.",
         .flags = paged_list_flags(),
         .run = acl_role_list},
        {.names = {"acl role update"},
         .usage = "[options] <role-id>",
         .summary = "Change a role",
         .help = "The policies that you pass are added to the role's policies. To remove a policy, "
                 "pass -no-merge and specify the whole role.",
         .flags =
             with_role_flags({{"no-merge", false,
                               "replace the whole role instead of merging, and keep only its ID"},
                              json_flag,
                              template_flag}),
         .run = acl_role_update},
    };
}

}  // namespace drover::agent::cli
