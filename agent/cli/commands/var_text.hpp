// Variables as the `var` commands read them from files and print them.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// "@FILE", or "-" for standard input.
[[nodiscard]] bool names_variable_file(const std::string& argument);
// As the API's JSON, with Items. `format` is hcl, json, or empty to tell by the content.
[[nodiscard]] Result<schema::JsonValue> read_variable_file(const std::string& argument,
                                                           const std::string& format);

// -out, checked against `formats` and -template. Without it: go-template where there is a template,
// `on_terminal` where a person reads, and json otherwise.
[[nodiscard]] Result<std::string> variable_format(const Flags& flags,
                                                  const std::vector<std::string>& formats,
                                                  const std::string& on_terminal);
// The format go-template takes a list as well. Returns the exit code.
int print_variable(const Flags& flags, const std::string& format, const schema::JsonValue& json);

// "/v1/var/PATH"; slashes at both ends of the path are dropped.
[[nodiscard]] std::string variable_target(std::string path);
// The body of an answer that ApiClient has made an error of, if it has this status.
[[nodiscard]] std::optional<std::string> body_with_status(const Error& error, unsigned status);

}  // namespace drover::agent::cli
