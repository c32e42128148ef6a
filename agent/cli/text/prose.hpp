// Parses and wraps help text. Empty lines separate paragraphs, backticks mark `code`, and examples
// are indented by two spaces.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::agent::cli {

struct Paragraph {
    bool is_example{};
    std::string text;  // a single line, unless the paragraph is an example
};

[[nodiscard]] std::vector<Paragraph> paragraphs_of(std::string_view text);

// Wraps the text at 80 columns, and indents every line after the first by `indent` spaces.
[[nodiscard]] std::string wrapped(std::string_view text, std::size_t indent);

}  // namespace drover::agent::cli
