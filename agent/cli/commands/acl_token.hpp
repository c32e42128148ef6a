// What the commands of access control share.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// "2026-01-02T15:04:05.5Z" becomes "2026-01-02 15:04:05.5 +0000 UTC", as Nomad prints it.
[[nodiscard]] std::string acl_time_text(std::string time);

// Prints a token with its secret, as -json or -t ask, and returns the exit code. Where they cannot
// be followed it is printed as text, since the secret of a new token may never be shown again.
int print_token(const Invocation& invocation, const schema::JsonValue& token);

// Reports that `doing` failed, with the next step where one is known. It returns the exit code.
int report_acl_error(const std::string& doing, const Error& error);

// -json, -t, and the flags that filter a list and cut it into pages.
[[nodiscard]] std::vector<FlagSpec> acl_list_flags();

}  // namespace drover::agent::cli
