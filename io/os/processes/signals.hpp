// Signal names as jobs spell them ("SIGTERM", "term", "15") and as Linux numbers them. Every
// system knows them all, because its agent passes requests on to Linux nodes.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::drivers {

inline constexpr int interrupt_signal = 2, kill_signal = 9, terminate_signal = 15, last_signal = 64;

[[nodiscard]] Result<int> parse_signal(std::string_view name);
// The signal that asks a task to end: `otherwise` where none is named, or one that nobody knows. A
// mistake in a job must not keep it running.
int stop_signal(std::string_view name, int otherwise);
// "SIGTERM"; "signal 99" for a number without a name.
std::string signal_name(int number);
// All names, sorted and separated by commas: the node attribute os.signals.
std::string signal_list();

}  // namespace drover::drivers
