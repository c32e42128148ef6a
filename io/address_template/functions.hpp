// Implements the functions of address templates, which list, filter, sort and format this machine's
// addresses. No I/O.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "io/net/interfaces.hpp"

namespace drover::io {

// Thrown if a template cannot be evaluated. template.cpp converts the exception to a Result.
struct TemplateError {
    std::string message;
};

using InterfaceList = std::vector<InterfaceAddress>;
using TemplateValue = std::variant<std::string, InterfaceList>;

// The value that is piped into the function is its last argument.
[[nodiscard]] TemplateValue call_template_function(const Interfaces& interfaces,
                                                   const std::string& name,
                                                   std::vector<TemplateValue> arguments);

}  // namespace drover::io
