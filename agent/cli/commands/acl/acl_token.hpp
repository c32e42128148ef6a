// Helpers that the ACL commands share.
#pragma once

#include <string>
#include <vector>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// "2026-01-02T15:04:05.5Z" becomes "2026-01-02 15:04:05.5 +0000 UTC", as Nomad prints it.
[[nodiscard]] std::string acl_time_text(std::string time);

// Prints a token with its secret, formatted by -json or -t, and returns the exit code. If that
// formatting fails, the token is printed as text, because a new secret may never be shown again.
int print_token(const Invocation& invocation, const schema::JsonValue& token);

// Returns the message that the operation `doing` failed, with a remedy for known errors.
[[nodiscard]] CommandError acl_error(const std::string& doing, const Error& error);
// Like or_fail(), with the message of acl_error().
Reply acl_reply(Result<Reply> reply, const std::string& doing);

}  // namespace drover::agent::cli
