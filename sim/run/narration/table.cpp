#include "sim/run/narration/table.hpp"

#include <algorithm>

#include "engine/base/text.hpp"

namespace drover::sim {

std::string table_text(Table rows) {
    const auto width = [](const std::string& cell) {
        const auto starts_character = [](char byte) { return (byte & 0xc0) != 0x80; };
        return static_cast<std::size_t>(std::ranges::count_if(cell, starts_character));
    };
    std::vector<std::size_t> widths;
    for (auto& row : rows) {
        widths.resize(std::max(widths.size(), row.size()));
        for (std::size_t i = 0; i < row.size(); ++i) {
            row[i] = escaped_for_terminal(row[i]);
            widths[i] = std::max(widths[i], width(row[i]));
        }
    }
    std::string text;
    for (const auto& row : rows) {
        for (std::size_t i = 0; i < row.size(); ++i)
            text.append(row[i]).append(widths[i] + 2 - width(row[i]), ' ');
        text.erase(text.find_last_not_of(' ') + 1).push_back('\n');
    }
    return text;
}

}  // namespace drover::sim
