#include "tests/engine/jobspec/manual.hpp"

#include <fstream>

namespace drover::jobspec::manual {
namespace {

std::vector<std::string> cells_of(std::string_view line) {
    std::vector<std::string> cells;
    for (auto begin = line.find('|'); begin != line.npos;) {
        const auto end = line.find('|', begin + 1);
        if (end == line.npos) break;
        cells.emplace_back(line.substr(begin + 1, end - begin - 1));
        begin = end;
    }
    return cells;
}

}  // namespace

std::vector<std::string> quoted_words(std::string_view text) {
    std::vector<std::string> words;
    for (auto begin = text.find('`'); begin != text.npos; begin = text.find('`', begin)) {
        const auto end = text.find('`', begin + 1);
        if (end == text.npos) break;
        words.emplace_back(text.substr(begin + 1, end - begin - 1));
        begin = end + 1;
    }
    return words;
}

std::string block_of(const Row& row) {
    const auto words = quoted_words(row.heading);
    return words.size() == 1 && row.heading == "`" + words[0] + "`" ? words[0] : "";
}

std::vector<Row> rows() {
    std::vector<Row> found;
    std::ifstream in{DROVER_SOURCE_DIR "/docs/reference/job-specification.md"};
    std::string heading;
    std::vector<std::string> head;
    for (std::string line; std::getline(in, line);) {
        if (line.starts_with("#")) heading = line.substr(line.find(' ') + 1);
        if (!line.starts_with("|")) {
            head.clear();
        } else if (head.empty()) {
            head = cells_of(line);
        } else if (!line.starts_with("|---")) {
            found.push_back({heading, head, cells_of(line)});
        }
    }
    return found;
}

}  // namespace drover::jobspec::manual
