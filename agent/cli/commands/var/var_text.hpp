// Parses variable files and prints variables for the `var` commands.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/command.hpp"

namespace drover::agent::cli {

// Returns true if the argument is "@FILE", or "-" for standard input.
[[nodiscard]] bool names_variable_file(const std::string& argument);
// Reads a variable file and returns it as the API's JSON, always with Items. `format` is "hcl",
// "json", or empty to detect the format from the content.
[[nodiscard]] schema::JsonValue read_variable_file(const std::string& argument,
                                                   const std::string& format);

// Returns the output format from -out, validated against `formats` and -template. The default is
// "go-template" with -template, `on_terminal` on a terminal, and "json" otherwise.
[[nodiscard]] std::string variable_format(const Flags& flags,
                                          const std::vector<std::string>& formats,
                                          const std::string& on_terminal);
// Prints a variable and returns the exit code. With "go-template", `json` may also be a list.
int print_variable(const Flags& flags, const std::string& format, const schema::JsonValue& json);

// Returns "/v1/var/PATH", without the leading and trailing slashes of `path`.
[[nodiscard]] std::string variable_target(const std::string& path);
// Returns the response body from an ApiClient error, if the response had this HTTP status.
[[nodiscard]] std::optional<std::string> body_with_status(const Error& error, unsigned status);

}  // namespace drover::agent::cli
