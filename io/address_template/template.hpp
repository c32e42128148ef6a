// Addresses that are looked up where the configuration is read: `{{ GetPrivateIP }}`, `{{
// GetDefaultInterfaces | include "type" "IPv4" | attr "address" }}`. Pure.
//
// Between the braces stands a pipeline of functions: some give a list of this machine's addresses,
// some choose among them or sort them, and `attr` and `join` make text of them.
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "io/net/interfaces.hpp"

namespace drover::io {

[[nodiscard]] inline bool is_template(const std::string& text) {
    return text.find("{{") != std::string::npos;
}
// The text with what its templates stand for; it may be empty, where no address fits. Errors name
// the function or argument and what can stand there.
[[nodiscard]] Result<std::string> expand_template(const std::string& text,
                                                  const Interfaces& interfaces);

}  // namespace drover::io
