// The commands `acl bootstrap` and `acl token`.
#include "agent/cli/commands/acl/acl_token.hpp"

#include <algorithm>
#include <chrono>
#include <iostream>
#include <utility>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// ---- output

std::string acl_token_text(const JsonValue& token) {
    std::vector<std::pair<std::string, std::string>> pairs{
        {"Accessor ID", text(token, "AccessorID")},
        {"Secret ID", text(token, "SecretID")},
        {"Name", text(token, "Name")},
        {"Type", text(token, "Type")},
        {"Global", truth(token, "Global") ? "true" : "false"},
        {"Create Time", acl_time_text(text(token, "CreateTime"))},
        {"Expiry Time", acl_time_text(text(token, "ExpirationTime"))},
        {"Create Index", std::to_string(integer(token, "CreateIndex"))},
        {"Modify Index", std::to_string(integer(token, "ModifyIndex"))}};
    if (text(token, "Type") == "management") {
        pairs.emplace_back("Policies", "n/a");
        pairs.emplace_back("Roles", "n/a");
        return key_values(pairs);
    }
    pairs.emplace_back("Policies", "[" + list_text(token, "Policies", " ") + "]");
    std::vector<Row> roles{Row{"ID", "Name"}};
    for (const JsonValue& role : list(token, "Roles"))
        roles.push_back(Row{text(role, "ID"), text(role, "Name")});
    return key_values(pairs) + "\nRoles\n" + (roles.size() == 1 ? "<none>\n" : columns(roles));
}

bool token_has_expired(const JsonValue& token) {
    const auto end = schema::from_rfc3339(text(token, "ExpirationTime"));
    return end && *end != 0 &&
           Duration{*end} <= std::chrono::system_clock::now().time_since_epoch();
}

// ---- flags

// Overwrites the fields of `token` that the flags set, and leaves the other fields unchanged.
void take_token_flags(const Flags& flags, JsonValue& token) {
    if (const auto* name = flags.value("name")) token.set("Name", *name);
    if (const auto* type = flags.value("type")) token.set("Type", *type);
    JsonValue::Array policies;
    for (const std::string& name : flags.values("policy")) policies.emplace_back(name);
    JsonValue::Array roles;
    for (const std::string& id : flags.values("role-id"))
        roles.emplace_back(JsonValue::Object{{"ID", id}});
    for (const std::string& name : flags.values("role-name"))
        roles.emplace_back(JsonValue::Object{{"Name", name}});
    const bool has_no_links = text(token, "Type") == "management";
    if (!policies.empty() || has_no_links) token.set("Policies", std::move(policies));
    if (!roles.empty() || has_no_links) token.set("Roles", std::move(roles));
}

// The servers accept a token with an unknown policy, which then grants nothing. This warning helps
// the user to notice a misspelt policy name.
void warn_of_unknown_policies(const Invocation& invocation) {
    for (const std::string& name : invocation.flags.values("policy")) {
        const auto policy = invocation.api->get("/v1/acl/policy/" + segment(name));
        if (policy || policy.error().code != Errc::not_found) continue;
        std::cerr << "Warning: there is no policy " << drover::quoted(name)
                  << ", so it allows nothing until `drover acl policy apply` creates it\n";
    }
}

// Reads the bootstrap secret from a file. Errors never quote the file's content.
std::string read_secret_file(const std::string& path) {
    const std::string contents = or_fail(read_source(path), "Error reading the secret");
    if (Uuid::from_text(trimmed(contents))) return std::string{trimmed(contents)};
    throw CommandError{"Error reading the secret: " + (path == "-" ? "standard input" : path) +
                       " must hold one UUID and nothing else; `uuidgen` prints one"};
}

// Returns the API path of the token. The argument must be a UUID, so that "self" cannot address the
// caller's own token.
std::string path_of_named_token(const Invocation& invocation) {
    const std::string& accessor = invocation.arguments()[0];
    if (Uuid::from_text(accessor)) return "/v1/acl/token/" + accessor;
    throw CommandError{
        drover::quoted(accessor) +
        " is not an accessor ID; give the full ID, as `drover acl token list` shows it"};
}

// ---- commands

int acl_bootstrap(const Invocation& invocation) {
    JsonValue body = JsonValue::Object{};
    if (!invocation.arguments().empty())
        body.set("BootstrapSecret", read_secret_file(invocation.arguments()[0]));
    const Reply reply = acl_reply(invocation.api->put("/v1/acl/bootstrap", body), "bootstrapping");
    return print_token(invocation, reply.json);
}

int acl_token_create(const Invocation& invocation) {
    JsonValue token =
        JsonValue::Object{{"Type", "client"}, {"Global", invocation.flags.on("global")}};
    take_token_flags(invocation.flags, token);
    if (const auto* lifetime = invocation.flags.value("ttl")) {
        if (!parse_duration(*lifetime))
            return report_error("-ttl=" + drover::quoted(*lifetime) +
                                " is not a duration; use a value such as 30m or 8h");
        token.set("ExpirationTTL", *lifetime);
    }
    std::string path = "/v1/acl/token";
    const std::string* const accessor = invocation.flags.value("accessor");
    if ((accessor == nullptr) != invocation.arguments().empty())
        return report_error("To upload a token, give both -accessor and a file with its secret");
    if (accessor != nullptr) {
        token.set("AccessorID", *accessor);
        token.set("SecretID", read_secret_file(invocation.arguments().front()));
        path += "/" + segment(*accessor);
    }
    const Reply reply = acl_reply(invocation.api->put(path, token), "creating token");
    const int code = print_token(invocation, reply.json);
    warn_of_unknown_policies(invocation);
    return code;
}

int acl_token_update(const Invocation& invocation) {
    const std::string path = path_of_named_token(invocation);
    Reply stored = acl_reply(invocation.api->get(path), "fetching token");
    if (stored.json.object() == nullptr) return report_error("The agent answered with no token");
    take_token_flags(invocation.flags, stored.json);
    stored.json.set("Global", invocation.flags.on("global", truth(stored.json, "Global")));
    const Reply reply = acl_reply(invocation.api->put(path, stored.json), "updating token");
    const int code = print_token(invocation, reply.json);
    warn_of_unknown_policies(invocation);
    return code;
}

int acl_token_delete(const Invocation& invocation) {
    const std::string path = path_of_named_token(invocation);
    acl_reply(invocation.api->remove(path), "deleting token");
    std::cout << "Token " << invocation.arguments()[0] << " successfully deleted\n";
    return 0;
}

int show_stored_token(const Invocation& invocation, const JsonValue& token) {
    if (const auto code = print_as_asked(invocation, token)) return *code;
    std::cout << acl_token_text(token);
    return 0;
}

int acl_token_info(const Invocation& invocation) {
    const std::string path = path_of_named_token(invocation);
    const Reply reply = acl_reply(invocation.api->get(path), "fetching token");
    return show_stored_token(invocation, reply.json);
}

int acl_token_self(const Invocation& invocation) {
    const auto reply = invocation.api->get("/v1/acl/token/self");
    if (!reply && reply.error().code == Errc::not_found) {
        return report_error(
            "The caller has a workload identity and no ACL token; `drover acl policy self` lists "
            "its policies");
    }
    if (!reply) throw acl_error("fetching self token", reply.error());
    if (text(reply->json, "AccessorID") == "acls-disabled")
        throw acl_error("fetching self token", {Errc::unsupported, "ACL support disabled"});
    return show_stored_token(invocation, reply->json);
}

int acl_token_list(const Invocation& invocation) {
    const Reply reply = acl_reply(invocation.api->get("/v1/acl/tokens", paging(invocation.flags)),
                                  "listing ACL tokens");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{Row{"Name", "Type", "Global", "Accessor ID", "Expired"}};
    for (const JsonValue& token : elements(reply.json)) {
        rows.push_back(Row{text(token, "Name"), text(token, "Type"),
                           truth(token, "Global") ? "true" : "false", text(token, "AccessorID"),
                           token_has_expired(token) ? "true" : "false"});
    }
    std::cout << (rows.size() == 1 ? "No tokens found\n" : columns(rows));
    return tell_next_page(reply);
}

std::vector<FlagSpec> with_token_flags(std::vector<FlagSpec> flags) {
    flags.insert(flags.end(), {{"name", true, "human-readable name of the token"},
                               {"policy", true, "name of a policy to attach; repeatable"},
                               {"role-name", true, "name of a role to attach; repeatable"},
                               {"role-id", true, "ID of a role to attach; repeatable"},
                               json_flag,
                               template_flag});
    return flags;
}

}  // namespace

std::string acl_time_text(std::string time) {
    if (time.size() < 20 || !time.ends_with('Z')) return time;
    time[10] = ' ';
    time.pop_back();
    return time + " +0000 UTC";
}

int print_token(const Invocation& invocation, const JsonValue& token) {
    const auto code = print_as_asked(invocation, token);
    if (code != 0) std::cout << acl_token_text(token);
    return code.value_or(0);
}

CommandError acl_error(const std::string& doing, const Error& error) {
    constexpr std::pair<std::string_view, std::string_view> next_steps[]{
        {"ACL support disabled",
         "Access control is off. Write acl { enabled = true } into the configuration of every "
         "agent, and restart them."},
        {"ACL bootstrap already done",
         "If every management token is lost, write the reset index into the file "
         "server/acl-bootstrap-reset below the data_dir of a server, and ask that server again."}};
    std::string message = "Error " + doing + ": " + error.message;
    for (const auto& [cause, step] : next_steps) {
        if (error.message.contains(cause)) message.append("\n").append(step);
    }
    // This bare message means that no token was sent. With a token, the servers append the missing
    // capability.
    if (error.message.ends_with("(Permission denied)"))
        message += "\nGive the secret of a token in NOMAD_TOKEN or with -token.";
    return {message};
}

Reply acl_reply(Result<Reply> reply, const std::string& doing) {
    if (!reply) throw acl_error(doing, reply.error());
    return std::move(*reply);
}

std::vector<Command> acl_token_commands() {
    return {
        {.names = {"acl bootstrap"},
         .usage = "[options] [<path>]",
         .summary = "Create the first management token",
         .help = "A cluster can be bootstrapped only once, and the command needs no token. The "
                 "servers generate the token's secret ID, unless you pass a file that contains a "
                 "UUID to use. Use - as the path to read the UUID from standard input.",
         .flags = {json_flag, template_flag},
         .run = acl_bootstrap},
        {.names = {"acl token create"},
         .usage = "[options] [file]",
         .summary = "Create a token",
         .help = "A client token needs at least one policy or role. A management token has no "
                 "policies or roles, and has every permission.",
         .flags = with_token_flags(
             {{"type", true, "type of the token: client (default) or management"},
              {"ttl", true, "lifetime of the token, such as 8h (default: no expiry)"},
              {"global", false, "make the token valid in all regions"},
              {"accessor", true,
               "upload a client token with this ID; the file (or -) has its secret"}}),
         .run = acl_token_create},
        {.names = {"acl token delete"},
         .usage = "[options] <accessor-id>",
         .summary = "Revoke a token",
         .run = acl_token_delete},
        {.names = {"acl token info"},
         .usage = "[options] <accessor-id>",
         .summary = "Show a token and its secret",
         .flags = {json_flag, template_flag},
         .run = acl_token_info},
        {.names = {"acl token list"},
         .summary = "List tokens, without their secrets",
         .flags = paged_list_flags(),
         .run = acl_token_list},
        {.names = {"acl token self"},
         .summary = "Show the token in use",
         .flags = {json_flag, template_flag},
         .run = acl_token_self},
        {.names = {"acl token update"},
         .usage = "[options] <accessor-id>",
         .summary = "Change a token's name, type, policies or roles",
         .help =
             "The policies that you pass replace the token's policies, and the roles that you pass "
             "replace the token's roles. A token's secret ID and expiry time cannot be changed.",
         .flags = with_token_flags(
             {{"type", true, "type of the token: client or management"},
              {"global", false, "must match the token's global setting, which cannot be changed"}}),
         .run = acl_token_update},
    };
}

}  // namespace drover::agent::cli
