// The tables of the manual that are generated from the code. Each lies inside a hand-written page.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace drover::manual {

struct GeneratedTable {
    std::string_view name;    // the subcommand of write_manual
    std::string_view page;    // from the repository's root
    std::string_view header;  // the table's first line, by which it is found in the page
    std::string (*rows)();    // each row begins with a line break
};

[[nodiscard]] std::span<const GeneratedTable> generated_tables();

// Returns `page` with the table's current rows, or nothing if the page lacks the table's header.
[[nodiscard]] std::optional<std::string> with_current_rows(const GeneratedTable& table,
                                                           std::string page);

}  // namespace drover::manual
