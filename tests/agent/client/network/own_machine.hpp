// A thread that is on a machine of its own as far as networks go: interfaces, firewall, namespaces
// and what plugins remember go with it.
#pragma once

#include <functional>
#include <optional>
#include <string>

namespace drover::network {

// Why there can be none here: it needs root, the plugins and iptables.
[[nodiscard]] std::optional<std::string> no_own_machine();
void on_own_machine(const std::function<void()>& body);

// What a command prints there.
[[nodiscard]] std::string printed(const std::string& command);

}  // namespace drover::network
