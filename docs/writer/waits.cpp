// Writes one row for each kind of wait that the engine has.
#include "docs/writer/waits.hpp"

#include <algorithm>

#include "engine/views/waits/wait_kinds.hpp"

namespace drover::manual {
namespace {

std::string waits_table() {
    std::string table =
        "\n| Kind | What waits | It ends by itself when | To end it now |\n|---|---|---|---|";
    for (const views::WaitRule& rule : views::wait_rules()) {
        table.append("\n| `").append(rule.name).append("` |");
        for (const std::string_view cell : {rule.what, rule.ends, rule.command})
            table.append(" ").append(cell).append(" |");
    }
    return table;
}

}  // namespace

std::optional<std::string> with_current_waits(std::string page) {
    const std::size_t section = page.find("## Waits, and how to end them\n");
    const std::size_t begin = page.find("\n|", section);
    if (begin == std::string::npos || begin > page.find("\n#", section)) return std::nullopt;
    const std::size_t end = std::min(page.find("\n\n", begin), page.find_last_not_of('\n') + 1);
    page.replace(begin, end - begin, waits_table());
    return page;
}

}  // namespace drover::manual
