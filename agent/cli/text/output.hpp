// Escapes the CLI's output for terminals. All control characters written to std::cout and std::cerr
// are escaped, except line feeds and tabs.
#pragma once

#include <memory>
#include <ostream>
#include <string>
#include <string_view>

namespace drover::agent::cli {

// Escapes std::cout and std::cerr for the lifetime of this object. A nested instance has no effect.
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

// Returns standard output without escaping, for requested data: logs, files, JSON and templates.
[[nodiscard]] std::ostream& raw_output();
// Writes a chunk of a stream to raw_output() at once. Returns false if the output is closed.
bool write_chunk(std::string_view chunk);

// Writes the controls that JSON allows in a string as \u escapes, which leaves its value the same.
[[nodiscard]] std::string json_for_terminal(std::string_view json);

// Escapes a name or value for use inside a line. Line feeds and tabs are escaped too.
[[nodiscard]] std::string on_one_line(std::string_view text);

}  // namespace drover::agent::cli
