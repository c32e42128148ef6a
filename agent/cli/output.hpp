// The one place where the command line escapes text for a terminal. Everything that goes to
// std::cout and std::cerr has its control characters escaped, except line feeds and tabs.
#pragma once

#include <memory>
#include <ostream>
#include <string>
#include <string_view>

namespace drover::agent::cli {

// Escapes both streams while it lives. A second one inside the first does nothing.
class EscapedOutput {
public:
    EscapedOutput();
    ~EscapedOutput();
    EscapedOutput(const EscapedOutput&) = delete;
    EscapedOutput& operator=(const EscapedOutput&) = delete;

private:
    struct Streams;
    std::unique_ptr<Streams> streams_;
};

// Standard output without escaping, for data that the user asked for: logs, files, JSON, templates.
[[nodiscard]] std::ostream& raw_output();

// For a name or value inside a line: line feeds and tabs are escaped too.
[[nodiscard]] std::string on_one_line(std::string_view text);

}  // namespace drover::agent::cli
