// What the kernel tells of the agent's own process.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace drover::agent {

struct OwnMemory {
    std::uint64_t resident{}, anonymous{};  // bytes; the second is the part that is no file
    std::uint64_t threads{};
};
[[nodiscard]] OwnMemory own_memory();

struct OwnThread {
    std::string name;  // with its id
    char state{};
    std::string waits_in;  // a function of the kernel; may be empty
    std::int64_t cpu_nanoseconds{};
};
[[nodiscard]] std::map<int, OwnThread> own_threads();

// Resident bytes by what is mapped: a file, "[stack]" or "[anonymous]".
[[nodiscard]] std::map<std::string, std::int64_t> own_mappings();

// The open connections that were accepted at these addresses: "host:port" or "unix://path".
[[nodiscard]] std::size_t own_connections_at(const std::vector<std::string>& addresses);

// Arguments with a zero byte between them. The values of flags that hold secrets are taken out.
[[nodiscard]] std::string own_command_line();

// Judged by the name of a flag or of an environment variable.
[[nodiscard]] bool names_secret(std::string_view name);
constexpr const char* redacted_text = "<redacted>";

}  // namespace drover::agent
