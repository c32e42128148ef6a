#include "agent/cli/text/prose.hpp"

#include "engine/base/strings.hpp"

namespace drover::agent::cli {
namespace {

constexpr std::size_t width = 80;

}  // namespace

std::vector<Paragraph> paragraphs_of(std::string_view text) {
    std::vector<Paragraph> paragraphs;
    bool is_open = false;
    for (const std::string& line : split<std::string>(text, '\n')) {
        const bool is_example = line.starts_with("  ");
        if (line.empty()) {
            is_open = false;
        } else if (is_open && paragraphs.back().is_example == is_example) {
            paragraphs.back().text += (is_example ? "\n" : " ") + line.substr(is_example ? 2 : 0);
        } else {
            paragraphs.push_back({is_example, line.substr(is_example ? 2 : 0)});
            is_open = true;
        }
    }
    return paragraphs;
}

std::string wrapped(std::string_view text, std::size_t indent) {
    std::string out;
    std::size_t column = indent;
    for (const std::string_view word : split(text, ' ')) {
        if (column > indent && column + 1 + word.size() > width) {
            out += "\n" + std::string(indent, ' ');
            column = indent;
        } else if (column > indent) {
            out += ' ';
            ++column;
        }
        out += word;
        column += word.size();
    }
    return out;
}

}  // namespace drover::agent::cli
