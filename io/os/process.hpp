// The running process and the machine that it runs on.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace drover::os {

// Every main() calls this first.
void prepare_process();

// ".exe" or nothing.
extern const char* const program_suffix;
// Whether an agent on this system can be a node. macOS has no executor.
extern const bool runs_tasks;
[[nodiscard]] std::string own_program();
[[nodiscard]] std::vector<std::string> own_arguments();

// Windows has no numeric IDs, and so no root. These two are 0 there.
[[nodiscard]] unsigned own_user();
[[nodiscard]] unsigned own_group();
[[nodiscard]] bool is_root();

// Returns "NAME=value" pairs. Windows ignores the case of names, so they are upper case there.
[[nodiscard]] std::vector<std::string> own_environment();
// The same with the names as they were written. A null pointer ends the list.
[[nodiscard]] char** environment_block();
void set_variable(const std::string& name, const std::string& value);

[[nodiscard]] std::optional<std::uint64_t> open_files_max();
[[nodiscard]] std::uint64_t peak_memory_bytes();
// Fills up to 256 bytes from the system's entropy, or sets errno.
[[nodiscard]] bool random_bytes(void* room, std::size_t size);
// The child of each later fork calls this function first.
void on_fork(void (*in_child)());

struct SystemNames {
    std::string kernel;  // "linux", "darwin" or "windows"
    std::string release, version;
    std::string machine;  // "x86_64" or "aarch64"
    std::string host;
};
[[nodiscard]] SystemNames system_names();
// Returns the machine's IDs, the most lasting first. Each has 32 hex digits, and may have dashes.
[[nodiscard]] std::vector<std::string> machine_ids();

}  // namespace drover::os
