// How diagnostics read. Must stay bounded for absurdly long lines.
#include "engine/hcl/diagnostic.hpp"

#include <algorithm>

namespace drover::hcl {
namespace {

constexpr std::size_t line_width_max = 200;

bool is_continuation(char c) { return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U; }

// The beginning of the line that holds `byte`. Empty if that is far away: an error in each turn of
// a loop must not search a line of megabytes.
std::string line_at(std::string_view text, std::size_t byte) {
    constexpr std::size_t search_max = 4096;
    byte = std::min(byte, text.size());
    const std::size_t from = byte - std::min(byte, search_max);
    const std::size_t before = text.substr(from, byte - from).rfind('\n');
    if (before == std::string_view::npos && from > 0) return {};
    const std::size_t start = before == std::string_view::npos ? 0 : from + before + 1;
    std::string_view line = text.substr(start, 2 * line_width_max);
    line = line.substr(0, line.find('\n'));
    if (!line.empty() && line.back() == '\r') line.remove_suffix(1);
    if (line.size() <= line_width_max) return std::string{line};
    std::size_t end = line_width_max;
    while (end > 0 && is_continuation(line[end])) --end;
    return std::string{line.substr(0, end)};
}

// Spaces up to the column, keeping tabs so that the caret lines up in a terminal.
std::string caret_line(const Diagnostic& diagnostic) {
    std::string caret;
    std::size_t column = 1;
    for (const char c : diagnostic.source_line) {
        if (is_continuation(c)) continue;
        if (column++ == diagnostic.range.start.column) break;
        caret += c == '\t' ? '\t' : ' ';
    }
    const bool one_line = diagnostic.range.end.line == diagnostic.range.start.line;
    const std::size_t width =
        one_line && diagnostic.range.end.column > diagnostic.range.start.column
            ? diagnostic.range.end.column - diagnostic.range.start.column
            : 1;
    return caret + std::string(std::min<std::size_t>(width, 60), '^');
}

}  // namespace

Diagnostic diagnose(const SourceText& source, const Range& range, std::string summary,
                    std::string detail) {
    return Diagnostic{source.name,
                      range,
                      std::move(summary),
                      std::move(detail),
                      line_at(source.text, range.start.byte),
                      std::nullopt};
}

std::string to_text(const Diagnostic& diagnostic) {
    std::string text = diagnostic.file + ":" + std::to_string(diagnostic.range.start.line) + "," +
                       std::to_string(diagnostic.range.start.column) + ": " + diagnostic.summary;
    if (!diagnostic.detail.empty()) text += "; " + diagnostic.detail;
    if (diagnostic.source_line.empty()) return text;
    return text + "\n    " + diagnostic.source_line + "\n    " + caret_line(diagnostic);
}

std::string to_text(const Diagnostics& diagnostics) {
    std::string text;
    for (const Diagnostic& diagnostic : diagnostics) {
        if (!text.empty()) text += "\n";
        text += to_text(diagnostic);
    }
    return text;
}

}  // namespace drover::hcl
