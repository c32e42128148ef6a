// Expands address templates in the configuration, such as `{{ GetPrivateIP }}` or
// `{{ GetDefaultInterfaces | include "type" "IPv4" | attr "address" }}`. No I/O.
//
// The braces hold a pipeline of functions. Some functions list this machine's addresses, some
// filter or sort the list, and `attr` and `join` turn it into text.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "io/net/interfaces.hpp"

namespace drover::io {

[[nodiscard]] inline bool is_template(const std::string& text) { return text.contains("{{"); }
// Returns the text with its templates expanded. The result is empty if no address matches. An error
// names the function or argument and its valid values.
[[nodiscard]] Result<std::string> expand_template(const std::string& text,
                                                  const Interfaces& interfaces);

}  // namespace drover::io
