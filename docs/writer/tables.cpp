#include "docs/writer/tables.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "engine/policy/vocabulary.hpp"
#include "engine/state/features.hpp"
#include "engine/views/waits/wait_kinds.hpp"

namespace drover::manual {
namespace {

std::string table_row(std::initializer_list<std::string_view> cells) {
    std::string row = "\n|";
    for (const std::string_view cell : cells) row.append(" ").append(cell).append(" |");
    return row;
}

template <class Capability>
std::string capability_names(acl::Capabilities<Capability> set, std::string_view separator) {
    std::string names;
    for (const auto& [name, capability] : acl::vocabulary<Capability>().capabilities) {
        if (!set.allows(capability)) continue;
        if (!names.empty()) names += separator;
        names += "`" + std::string{name} + "`";
    }
    return names;
}

template <class Capability>
std::string rights_of(const std::string& block) {
    std::string rows;
    const auto add_row = [&](const std::string& rule, acl::Capabilities<Capability> granted) {
        rows += table_row({"`" + block + "`", rule, capability_names(granted, ", ")});
    };
    for (const auto& [name, granted] : acl::vocabulary<Capability>().policies) {
        if (!granted.is_denied()) add_row("`policy = \"" + std::string{name} + "\"`", granted);
    }
    for (const auto& [required, implied] : acl::vocabulary<Capability>().implications)
        add_row(capability_names(required, " with "), implied);
    return rows;
}

// One row for each `policy` shorthand and each implication in the vocabulary of policies.
std::string rows_of_rights() {
    return rights_of<acl::NamespaceCapability>("namespace") +
           rights_of<acl::VariableCapability>("variables") +
           rights_of<acl::NodePoolCapability>("node_pool") +
           rights_of<acl::HostVolumeCapability>("host_volume") +
           rights_of<acl::OperatorCapability>("operator");
}

std::string rows_of_waits() {
    std::string rows;
    for (const views::WaitRule& rule : views::wait_rules())
        rows += table_row({"`" + std::string{rule.name} + "`", rule.what, rule.ends, rule.command});
    return rows;
}

// The level of the rehearsal belongs to no release.
std::string rows_of_levels() {
    std::string rows;
    for (const state::FeatureLevel& one : state::feature_levels().first(state::newest_level)) {
        std::string gained{one.gained};
        // A first word such as allow_overlap keeps its spelling.
        if (gained.find('_') >= gained.find(' '))
            gained.front() = static_cast<char>(std::toupper(gained.front()));
        rows += table_row({std::to_string(one.level), one.release, gained});
    }
    return rows;
}

constexpr std::array all_tables{
    GeneratedTable{"rights", "docs/reference/rights.md", "| Block | Rule | Grants |",
                   rows_of_rights},
    GeneratedTable{"waits", "docs/guarantees.md",
                   "| Kind | What waits | It ends by itself when | To end it now |", rows_of_waits},
    GeneratedTable{"levels", "docs/reference/feature-levels.md",
                   "| Level | Release | What it brings |", rows_of_levels}};

}  // namespace

std::span<const GeneratedTable> generated_tables() { return all_tables; }

std::optional<std::string> with_current_rows(const GeneratedTable& table, std::string page) {
    // The rows follow the line of dashes, and end at a blank line or with the page.
    const std::size_t begin = page.find('\n', page.find("|---", page.find(table.header)));
    if (begin == std::string::npos) return std::nullopt;
    const std::size_t end = std::min(page.find("\n\n", begin), page.find_last_not_of('\n') + 1);
    page.replace(begin, end - begin, table.rows());
    return page;
}

}  // namespace drover::manual
