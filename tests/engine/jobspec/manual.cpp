#include "tests/engine/jobspec/manual.hpp"

#include <fstream>

#include "engine/base/strings.hpp"

namespace drover::jobspec::manual {
namespace {

std::vector<std::string> cells_of(std::string_view line) {
    const auto parts = split<std::string>(line, '|');
    return {parts.begin() + 1, parts.end() - 1};
}

}  // namespace

std::vector<std::string> quoted_words(std::string_view text) {
    std::vector<std::string> words;
    const auto parts = split(text, '`');
    for (std::size_t i = 1; i + 1 < parts.size(); i += 2) words.emplace_back(parts[i]);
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
