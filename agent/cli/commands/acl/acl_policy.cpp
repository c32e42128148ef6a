// `acl policy`: manages the rules that define what a token or a workload may do.
#include <iostream>
#include <utility>

#include "agent/cli/commands/acl/acl_token.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/json_file.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/policy/limits.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Returns the API path of the policy.
std::string path_of_named_policy(const Invocation& invocation) {
    const std::string& name = invocation.arguments()[0];
    if (name == "self")
        throw CommandError{
            "No policy can be called \"self\"; `drover acl policy self` lists your own"};
    or_fail(acl::check_policy_name(name), "Error");
    return "/v1/acl/policy/" + name;
}

// Returns the workload to attach the policy to, or null if there is none. NOMAD_NAMESPACE is
// ignored here, because it would give the policy to every task of that namespace.
JsonValue workload_of_flags(const Flags& flags) {
    JsonValue::Object workload;
    std::string missing;
    for (const auto& [flag, member] :
         {std::pair{"namespace", "Namespace"}, std::pair{"job", "JobID"},
          std::pair{"group", "Group"}, std::pair{"task", "Task"}}) {
        const std::string* const given = flags.value(flag);
        if (given == nullptr || given->empty()) {
            missing = flag;
        } else if (missing.empty()) {
            workload.emplace_back(member, *given);
        } else {
            throw CommandError{"-" + missing + " is required if -" + flag + " is set"};
        }
    }
    return workload.empty() ? JsonValue{} : JsonValue{std::move(workload)};
}

// Converts CRLF to LF, so that the stored rules do not depend on the editor that saved the file.
std::string with_plain_line_ends(std::string_view rules) {
    std::string plain;
    for (std::size_t i = 0; i < rules.size(); ++i) {
        if (rules.substr(i, 2) != "\r\n") plain += rules[i];
    }
    return plain;
}

int acl_policy_apply(const Invocation& invocation) {
    const std::string path = path_of_named_policy(invocation);
    const JsonValue workload = workload_of_flags(invocation.flags);
    const std::string rules =
        or_fail(read_source(invocation.arguments()[1]), "Error reading the policy");
    // Report JSON syntax errors here, because the servers would report only the position. Only the
    // syntax is checked, since a policy may repeat a key.
    if (is_json_file(rules) && !schema::parse_json(rules))
        or_fail(parse_json_file(invocation.arguments()[1], rules), "Error reading the policy");
    const std::string& name = invocation.arguments()[0];
    const JsonValue policy =
        JsonValue::Object{{"Name", name},
                          {"Description", invocation.flags.value_or("description", "")},
                          {"Rules", with_plain_line_ends(rules)},
                          {"JobACL", workload}};
    acl_reply(invocation.api->put(path, policy), "writing ACL policy");
    std::cout << "Successfully wrote \"" << name << "\" ACL policy!\n";
    if (rules.find_first_not_of(" \t\r\n") == std::string::npos)
        std::cerr << "Warning: the policy has no rules, so it allows nothing\n";
    if (!workload.is_null() && text(workload, "JobID").empty()) {
        std::cerr << "Warning: every task in namespace \"" << text(workload, "Namespace")
                  << "\" has this policy; add -job to narrow that, or leave -namespace out\n";
    }
    return 0;
}

// The servers report success when a policy to delete does not exist. The command therefore reads
// the policy first and warns, so that a misspelt name is noticed.
int acl_policy_delete(const Invocation& invocation) {
    const std::string path = path_of_named_policy(invocation);
    const std::string& name = invocation.arguments()[0];
    const auto stored = invocation.api->get(path);
    acl_reply(invocation.api->remove(path), "deleting ACL policy");
    if (!stored && stored.error().code == Errc::not_found) {
        std::cerr << "Warning: there is no policy \"" << name << "\", so nothing was deleted\n";
    } else {
        std::cout << "Successfully deleted " << name << " policy!\n";
    }
    return 0;
}

int acl_policy_info(const Invocation& invocation) {
    const std::string path = path_of_named_policy(invocation);
    const Reply reply = acl_reply(invocation.api->get(path), "fetching info on ACL policy");
    const JsonValue& policy = reply.json;
    if (const auto code = print_as_asked(invocation, policy)) return *code;
    std::cout << key_values({{"Name", text(policy, "Name")},
                             {"Description", text(policy, "Description")},
                             {"CreateIndex", std::to_string(integer(policy, "CreateIndex"))},
                             {"ModifyIndex", std::to_string(integer(policy, "ModifyIndex"))}});
    if (const JsonValue& workload = at(policy, "JobACL"); !workload.is_null()) {
        std::cout << "\nAssociated Workload\n"
                  << key_values({{"Namespace", text(workload, "Namespace")},
                                 {"JobID", text(workload, "JobID")},
                                 {"Group", text(workload, "Group")},
                                 {"Task", text(workload, "Task")}});
    }
    const std::string rules = text(policy, "Rules");
    std::cout << "\nRules\n\n" << rules << (rules.ends_with('\n') ? "" : "\n");
    return 0;
}

int acl_policy_list(const Invocation& invocation) {
    const Reply reply = acl_reply(invocation.api->get("/v1/acl/policies", paging(invocation.flags)),
                                  "listing ACL policies");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{Row{"Name", "Description"}};
    for (const JsonValue& policy : elements(reply.json))
        rows.push_back(Row{text(policy, "Name"), text(policy, "Description")});
    std::cout << (rows.size() == 1 ? "No policies found\n" : columns(rows));
    return tell_next_page(reply);
}

std::string part_of_workload(const JsonValue& policy, std::string_view part) {
    const JsonValue& workload = at(policy, "JobACL");
    if (workload.is_null()) return "<unavailable>";
    const std::string name = text(workload, part);
    return name.empty() ? "<not specified>" : name;
}

int acl_policy_self(const Invocation& invocation) {
    const Reply reply =
        acl_reply(invocation.api->get("/v1/acl/policy/self"), "fetching own policies");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    // For a management token the servers list all policies, although the token has no policies.
    const auto token = invocation.api->get("/v1/acl/token/self");
    if (token && text(token->json, "Type") == "management") {
        std::cout << "This is a management token. It may do everything, and has no policies.\n";
        return 0;
    }
    std::vector<Row> rows{Row{"Name", "Job ID", "Group Name", "Task Name"}};
    for (const JsonValue& policy : elements(reply.json)) {
        rows.push_back(Row{text(policy, "Name"), part_of_workload(policy, "JobID"),
                           part_of_workload(policy, "Group"), part_of_workload(policy, "Task")});
    }
    std::cout << (rows.size() == 1 ? "No policies found for this identity.\n" : columns(rows));
    return 0;
}

}  // namespace

std::vector<Command> acl_policy_commands() {
    return {
        {.names = {"acl policy apply"},
         .usage = "[options] <name> <path>",
         .summary = "Create or replace a policy",
         .help = "The file contains the policy's rules in HCL or JSON. Use - as the path to read "
                 "from standard input. With -namespace, the policy applies to the workload "
                 "identity of every task in that namespace, without a token. Use -job, -group and "
                 "-task to limit the policy to fewer tasks.",
         .flags = {{"description", true, "description of the policy"},
                   {"job", true, "with -namespace: attach the policy to this job"},
                   {"group", true, "with -job: attach the policy to this group only"},
                   {"task", true, "with -group: attach the policy to this task only"}},
         .run = acl_policy_apply},
        {.names = {"acl policy delete"},
         .usage = "[options] <name>",
         .summary = "Delete a policy",
         .help = "Tokens and roles keep referring to a deleted policy by name. If you later create "
                 "a policy with the same name, that policy applies to them.",
         .run = acl_policy_delete},
        {.names = {"acl policy info"},
         .usage = "[options] <name>",
         .summary = "Show a policy and its rules",
         .flags = {json_flag, template_flag},
         .run = acl_policy_info},
        {.names = {"acl policy list"},
         .summary = "List policies",
         .help =
             "A management token lists all policies. Any other token lists only its own policies.",
         .flags = paged_list_flags(),
         .run = acl_policy_list},
        {.names = {"acl policy self"},
         .summary = "List the policies of the token or identity in use",
         .flags = {json_flag, template_flag},
         .run = acl_policy_self},
    };
}

}  // namespace drover::agent::cli
