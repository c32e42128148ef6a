// `operator root keyring`: manages the keys that encrypt variables and sign identities.
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/duration.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* root_keys_path = "/v1/operator/keyring/keys";

int print_root_keys(const Invocation& invocation, const JsonValue::Array& keys) {
    std::vector<Row> rows{{"Key", "State", "Create Time", "Publish Time"}};
    for (const JsonValue& key : keys) {
        rows.push_back({short_id(text(key, "KeyID"), invocation.flags.on("verbose")),
                        text(key, "State"), time_text(integer(key, "CreateTime")),
                        time_text(integer(key, "PublishTime"))});
    }
    std::cout << columns(rows);
    return 0;
}

int root_keyring_list(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->get(root_keys_path), "Error listing root keys");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    return print_root_keys(invocation, elements(reply.json));
}

int root_keyring_rotate(const Invocation& invocation) {
    const std::string* const prepublish = invocation.flags.value("prepublish");
    if (invocation.flags.on("now") == (prepublish != nullptr)) {
        return report_error(
            "Give either -now or -prepublish. After -now, a service that has cached the public "
            "keys refuses new identities until it reads them again.");
    }
    Parameters parameters;
    if (invocation.flags.on("full")) parameters.emplace_back("full", "true");
    if (const auto* const given = invocation.flags.value("algorithm"))
        parameters.emplace_back("algo", *given);
    if (prepublish != nullptr) {
        const auto time = parse_duration(*prepublish);
        if (!time || *time <= Duration{} || *time > std::chrono::years{10})
            return report_error("-prepublish=\"" + *prepublish + "\": write a time like 24h");
        parameters.emplace_back("publish_time", std::to_string((io::wall_now() + *time).value()));
    }
    const Reply reply =
        or_fail(invocation.api->put("/v1/operator/keyring/rotate", JsonValue::Object{}, parameters),
                "Error rotating the root key");
    return print_root_keys(invocation, JsonValue::Array(1, at(reply.json, "Key")));
}

int root_keyring_remove(const Invocation& invocation) {
    std::string id = invocation.arguments()[0];
    // A full ID needs no lookup, so a token that may remove keys but not list them still works.
    if (constexpr std::size_t whole_id = 36; id.size() < whole_id) {
        const Reply listed =
            or_fail(invocation.api->get(root_keys_path), "Error listing root keys");
        std::vector<std::string> found;
        for (const JsonValue& key : elements(listed.json)) {
            if (text(key, "KeyID").starts_with(id)) found.push_back(text(key, "KeyID"));
        }
        if (found.size() != 1) {
            return report_error(std::to_string(found.size()) + " root keys begin with \"" + id +
                                "\"; `drover operator root keyring list -verbose` shows all");
        }
        id = found.front();
    }
    Parameters parameters;
    if (invocation.flags.on("force")) parameters.emplace_back("force", "true");
    or_fail(invocation.api->remove("/v1/operator/keyring/key/" + segment(id), parameters),
            "Error removing the root key");
    std::cout << "Removed encryption key " << id << "\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_root_keyring_commands() {
    return {
        {.names = {"operator root keyring list"},
         .summary = "List the keys that encrypt variables and sign identities",
         .flags = {verbose_flag, json_flag, template_flag},
         .run = root_keyring_list},
        {.names = {"operator root keyring rotate"},
         .summary = "Rotate the root key",
         .help = "You must pass either -now or -prepublish. Older root keys are still used to "
                 "decrypt variables and to verify identities.",
         .flags = {{"now", false, "activate the new key immediately"},
                   {"prepublish", true,
                    "publish the new key now, and activate it after this duration"},
                   {"full", false, "with -now: re-encrypt all variables in the background"},
                   {"algorithm", true, "aes256-gcm (signs with RS256) or aes256-gcm-eddsa"},
                   verbose_flag},
         .run = root_keyring_rotate},
        {.names = {"operator root keyring remove"},
         .usage = "[options] <key>",
         .summary = "Remove a root key that is not active",
         .help =
             "After a root key is removed, the identities that were signed with it are rejected.",
         .flags = {{"force", false,
                    "remove the key even if variables or running tasks still need it; those "
                    "variables are lost"}},
         .run = root_keyring_remove},
    };
}

}  // namespace drover::agent::cli
