// The functions of address templates: lists of this machine's addresses, what chooses among them,
// and what makes text of them. Pure.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "io/net/interfaces.hpp"

namespace drover::io {

// Thrown where a template cannot be carried out; interface_template.cpp makes a Result of it.
struct TemplateRefused {
    std::string message;
};

using InterfaceList = std::vector<InterfaceAddress>;
using TemplateValue = std::variant<std::string, InterfaceList>;

// What stood before a | is the last argument.
[[nodiscard]] TemplateValue call_template_function(const Interfaces& interfaces,
                                                   const std::string& name,
                                                   std::vector<TemplateValue> arguments);

}  // namespace drover::io
