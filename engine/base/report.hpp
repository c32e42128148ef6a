// A log line for the operator. The engine does no I/O, so it returns log lines to its host.
#pragma once

#include <cstdint>
#include <string>

namespace drover {

enum class Severity : std::uint8_t { debug, info, warning, error };

struct Report {
    Severity severity;
    std::string text;
    friend bool operator==(const Report&, const Report&) = default;
};

}  // namespace drover
