// Programs of the host that drivers run for their tasks.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::drivers {

// The first one of this name in the agent's own PATH; empty when there is none.
[[nodiscard]] std::string find_host_program(const std::string& name);
// The names in that PATH that begin so, sorted.
[[nodiscard]] std::vector<std::string> host_programs(std::string_view beginning);
// Where a path leads in the end; empty when nowhere.
[[nodiscard]] std::string real_path(const std::string& path);
// What a program says of its version, on either stream; empty when it fails or takes too long.
[[nodiscard]] std::string version_text(const std::string& program, const std::string& option);
// The line of that number, from 0.
[[nodiscard]] std::string line_of(const std::string& text, std::size_t number);

}  // namespace drover::drivers
