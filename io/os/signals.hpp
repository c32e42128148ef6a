// The signals that the process receives. On Windows, the console and the service manager send them.
#pragma once

#include <cstdint>

namespace drover::os {

enum class Signal : std::uint8_t { interrupt, terminate, reload, wake };

// From now on the four signals queue up for this thread, and no longer end the process. Call it
// before other threads start.
void catch_signals();
[[nodiscard]] Signal wait_for_signal();
// Any thread may call this after catch_signals().
void post_signal(Signal signal);
[[nodiscard]] const char* name_of(Signal signal);

// The calling thread gets none of the four signals, or no signal at all.
void block_caught_signals();
void block_all_signals();
void ignore_broken_pipes();

// Calls `handler` on a thread that crashes, and then lets the crash take its course. The handler
// must be async-signal-safe. There may be four; the latest runs first.
void on_crash(void (*handler)());
// Lets the handlers run on the calling thread after it has overflowed its stack.
void reserve_crash_stack();

}  // namespace drover::os
