#include "agent/cli/text/prose.hpp"

namespace drover::agent::cli {
namespace {

constexpr std::size_t width = 80;

}  // namespace

std::vector<Paragraph> paragraphs_of(std::string_view text) {
    std::vector<Paragraph> paragraphs;
    bool is_open = false;
    while (!text.empty()) {
        const auto end = text.find('\n');
        const std::string line{text.substr(0, end)};
        text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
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
    while (!text.empty()) {
        const auto space = text.find(' ');
        const std::string_view word = text.substr(0, space);
        if (column > indent && column + 1 + word.size() > width) {
            out += "\n" + std::string(indent, ' ');
            column = indent;
        } else if (column > indent) {
            out += ' ';
            ++column;
        }
        out += word;
        column += word.size();
        text = space == std::string_view::npos ? std::string_view{} : text.substr(space + 1);
    }
    return out;
}

}  // namespace drover::agent::cli
