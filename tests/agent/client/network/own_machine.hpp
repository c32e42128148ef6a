// Runs test code on a thread with private network and mount namespaces. Its interfaces, firewall
// rules, nested namespaces and CNI state disappear when the thread ends.
#pragma once

#include <functional>
#include <optional>
#include <string>

namespace drover::network {

// Returns the reason to skip the test if root, the CNI plugins or iptables are unavailable.
[[nodiscard]] std::optional<std::string> no_own_machine();
void on_own_machine(const std::function<void()>& body);

// Runs a shell command and returns its stdout and stderr.
[[nodiscard]] std::string printed(const std::string& command);

}  // namespace drover::network
