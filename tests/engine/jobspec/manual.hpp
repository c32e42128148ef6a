// Reads the tables of docs/reference/job-specification.md for the tests of that page.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::jobspec::manual {

struct Row {
    std::string heading;            // the section's heading, without the leading #
    std::vector<std::string> head;  // the table's first row
    std::vector<std::string> cells;
};

[[nodiscard]] std::vector<Row> rows();
// Returns the words enclosed in backticks.
[[nodiscard]] std::vector<std::string> quoted_words(std::string_view text);
// Returns the block named by a heading such as "`update`", or an empty string for other headings.
[[nodiscard]] std::string block_of(const Row& row);

}  // namespace drover::jobspec::manual
