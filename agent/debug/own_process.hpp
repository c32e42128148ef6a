// The kernel's data about the agent's own process: memory, threads, connections and arguments.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace drover::agent {

struct OwnMemory {
    std::uint64_t resident{}, anonymous{};  // bytes; `anonymous` is the part not backed by a file
    std::uint64_t threads{};
};
[[nodiscard]] OwnMemory own_memory();

struct OwnThread {
    std::string name;  // includes the thread id
    char state{};
    std::string waits_in;  // the kernel function (wchan); may be empty
    std::int64_t cpu_nanoseconds{};
};
[[nodiscard]] std::map<int, OwnThread> own_threads();

// Returns the resident bytes per mapping: a file, "[stack]" or "[anonymous]".
[[nodiscard]] std::map<std::string, std::int64_t> own_mappings();

// Counts the open connections that were accepted on these addresses ("host:port" or "unix://path").
[[nodiscard]] std::size_t own_connections_at(const std::vector<std::string>& addresses);

// Returns the arguments, separated by zero bytes. The values of flags that hold secrets are
// redacted.
[[nodiscard]] std::string own_command_line();

// Whether the name of a flag or environment variable suggests that its value is a secret.
[[nodiscard]] bool names_secret(std::string_view name);
constexpr const char* redacted_text = "<redacted>";

}  // namespace drover::agent
