// The tables of docs/reference/job-specification.md, as the tests of that page read them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::jobspec::manual {

struct Row {
    std::string heading;            // of the section, without the number signs
    std::vector<std::string> head;  // the table's first row
    std::vector<std::string> cells;
};

[[nodiscard]] std::vector<Row> rows();
// What stands between backticks.
[[nodiscard]] std::vector<std::string> quoted_words(std::string_view text);
// The block that a heading such as "`update`" describes; else empty.
[[nodiscard]] std::string block_of(const Row& row);

}  // namespace drover::jobspec::manual
