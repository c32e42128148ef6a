// `acl binding-rule`: manages the rules that grant roles and policies to a login.
#include <iostream>

#include "agent/cli/commands/acl/acl_token.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* binding_rule_path = "/v1/acl/binding-rule";

std::string path_of_named_rule(const Invocation& invocation) {
    return std::string{binding_rule_path} + '/' + segment(invocation.arguments()[0]);
}

std::vector<FlagSpec> with_binding_rule_flags(std::vector<FlagSpec> flags) {
    flags.insert(
        flags.begin(),
        {{"auth-method", true, "auth method that the rule belongs to"},
         {"description", true, "description of the rule"},
         {"selector", true,
          "expression that selects the logins to which the rule applies, such as '\"ops\" in "
          "list.groups'"},
         {"bind-type", true, "what the rule grants: role, policy or management"},
         {"bind-name", true, "name of the role or policy to grant; may contain ${value.NAME}"}});
    flags.insert(flags.end(), {json_flag, template_flag});
    return flags;
}

// Overwrites the fields of `rule` that the flags set. Returns false if no such flag was given.
bool take_binding_rule_flags(const Flags& flags, JsonValue& rule) {
    const auto given = flags.renamed({{"auth-method", "AuthMethod"},
                                      {"description", "Description"},
                                      {"selector", "Selector"},
                                      {"bind-type", "BindType"},
                                      {"bind-name", "BindName"}});
    for (const auto& [member, value] : given) rule.set(member, value);
    return !given.empty();
}

int print_binding_rule(const Invocation& invocation, const JsonValue& rule) {
    if (const auto code = print_as_asked(invocation, rule)) return *code;
    std::cout << key_values({{"ID", text(rule, "ID")},
                             {"Description", text(rule, "Description")},
                             {"Auth Method", text(rule, "AuthMethod")},
                             {"Selector", schema::print_json(text(rule, "Selector"))},
                             {"Bind Type", text(rule, "BindType")},
                             {"Bind Name", text(rule, "BindName")},
                             {"Create Time", acl_time_text(text(rule, "CreateTime"))},
                             {"Modify Time", acl_time_text(text(rule, "ModifyTime"))},
                             {"Create Index", std::to_string(integer(rule, "CreateIndex"))},
                             {"Modify Index", std::to_string(integer(rule, "ModifyIndex"))}});
    return 0;
}

int write_rule_to(const Invocation& invocation, const std::string& path, const JsonValue& rule,
                  const std::string& doing) {
    const Reply reply = acl_reply(invocation.api->put(path, rule), doing);
    if (text(rule, "BindType") == "management" && text(rule, "Selector").empty()) {
        std::cerr
            << "Warning: the rule has no selector, so everybody who can log in with this auth "
               "method gets a management token\n";
    }
    return print_binding_rule(invocation, reply.json);
}

int binding_rule_create(const Invocation& invocation) {
    JsonValue rule = JsonValue::Object{};
    take_binding_rule_flags(invocation.flags, rule);
    if (text(rule, "AuthMethod").empty() || text(rule, "BindType").empty()) {
        return report_error(
            "A binding rule needs -auth-method and -bind-type. `drover acl binding-rule create "
            "-help` says more.");
    }
    return write_rule_to(invocation, binding_rule_path, rule, "creating ACL binding rule");
}

int binding_rule_update(const Invocation& invocation) {
    const std::string path = path_of_named_rule(invocation);
    const Reply stored = acl_reply(invocation.api->get(path), "reading ACL binding rule");
    // The servers keep the stored bind name, unless the new bind type takes no name.
    JsonValue rule = JsonValue::Object{{"ID", text(stored.json, "ID")},
                                       {"BindType", text(stored.json, "BindType")}};
    if (!invocation.flags.on("no-merge")) {
        rule.set("Description", text(stored.json, "Description"));
        rule.set("Selector", text(stored.json, "Selector"));
    }
    if (!take_binding_rule_flags(invocation.flags, rule)) {
        return report_error(
            "Give at least one option to change. `drover acl binding-rule update -help` lists "
            "them.");
    }
    return write_rule_to(invocation, path, rule, "updating ACL binding rule");
}

int binding_rule_delete(const Invocation& invocation) {
    acl_reply(invocation.api->remove(path_of_named_rule(invocation)), "deleting ACL binding rule");
    std::cout << "ACL binding rule " << invocation.arguments()[0] << " successfully deleted\n";
    return 0;
}

int binding_rule_info(const Invocation& invocation) {
    const Reply reply =
        acl_reply(invocation.api->get(path_of_named_rule(invocation)), "reading ACL binding rule");
    return print_binding_rule(invocation, reply.json);
}

int binding_rule_list(const Invocation& invocation) {
    const Reply reply =
        acl_reply(invocation.api->get("/v1/acl/binding-rules", paging(invocation.flags)),
                  "listing ACL binding rules");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{Row{"ID", "Description", "Auth Method"}};
    for (const JsonValue& one : elements(reply.json))
        rows.push_back(Row{text(one, "ID"), text(one, "Description"), text(one, "AuthMethod")});
    std::cout << (rows.size() == 1 ? "No ACL binding rules found\n" : columns(rows));
    return tell_next_page(reply);
}

}  // namespace

std::vector<Command> acl_binding_rule_commands() {
    return {
        {.names = {"acl binding-rule create"},
         .summary = "Create a rule that grants a role or a policy at login",
         .help = "The options -auth-method and -bind-type are required, and so is -bind-name "
                 "unless the bind type is management. Without -selector, the rule applies to every "
                 "login with the auth method.",
         .flags = with_binding_rule_flags({}),
         .run = binding_rule_create},
        {.names = {"acl binding-rule delete"},
         .usage = "[options] <rule-id>",
         .summary = "Delete a binding rule",
         .help = "Tokens that were issued under the deleted rule keep their permissions until they "
                 "expire.",
         .run = binding_rule_delete},
        {.names = {"acl binding-rule info"},
         .usage = "[options] <rule-id>",
         .summary = "Show a binding rule",
         .flags = {json_flag, template_flag},
         .run = binding_rule_info},
        {.names = {"acl binding-rule list"},
         .summary = "List binding rules",
         .flags = paged_list_flags(),
         .run = binding_rule_list},
        {.names = {"acl binding-rule update"},
         .usage = "[options] <rule-id>",
         .summary = "Change a binding rule",
         .help = "Only the fields that you set with options change. A binding rule cannot be moved "
                 "to another auth method.",
         .flags = with_binding_rule_flags(
             {{"no-merge", false, "clear the description and the selector unless they are given"}}),
         .run = binding_rule_update},
    };
}

}  // namespace drover::agent::cli
