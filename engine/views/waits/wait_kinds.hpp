// Every kind of wait. The table in docs/guarantees.md is written from this list.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace drover::views {

enum class WaitKind : std::uint8_t {
    predecessor,
    stop,
    fence,
    restore,
    volume,
    start,
    pause,
    reschedule,
    disconnect,
    capacity,
    quota,
    drain,
    budget,
    surge,
    promotion,
    deployment,
    scheduler,
};

// The texts are Markdown.
struct WaitRule {
    WaitKind kind;
    std::string_view name;
    std::string_view what;     // what waits, and for what
    std::string_view ends;     // when it ends by itself
    std::string_view command;  // what ends it now
};

// In the order of WaitKind.
[[nodiscard]] std::span<const WaitRule> wait_rules();
[[nodiscard]] std::string_view name_of(WaitKind kind);

}  // namespace drover::views
