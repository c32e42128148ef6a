// Writes one row for each `policy` shorthand and each implication in the vocabulary of policies.
#include "docs/writer/rights.hpp"

#include <string_view>

#include "engine/policy/vocabulary.hpp"

namespace drover::manual {
namespace {

constexpr std::string_view rights_header = "| Block | Rule | Grants |";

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
        rows += "\n| `" + block + "` | " + rule + " | " + capability_names(granted, ", ") + " |";
    };
    for (const auto& [name, granted] : acl::vocabulary<Capability>().policies) {
        if (!granted.is_denied()) add_row("`policy = \"" + std::string{name} + "\"`", granted);
    }
    for (const auto& [required, implied] : acl::vocabulary<Capability>().implications)
        add_row(capability_names(required, " with "), implied);
    return rows;
}

std::string rights_table() {
    return std::string{rights_header} + "\n|---|---|---|" +
           rights_of<acl::NamespaceCapability>("namespace") +
           rights_of<acl::VariableCapability>("variables") +
           rights_of<acl::NodePoolCapability>("node_pool") +
           rights_of<acl::HostVolumeCapability>("host_volume") +
           rights_of<acl::OperatorCapability>("operator");
}

}  // namespace

std::optional<std::string> with_current_rights(std::string page) {
    const std::size_t begin = page.find(rights_header);
    const std::size_t end = page.find("\n\n", begin);
    if (end == std::string::npos) return std::nullopt;
    page.replace(begin, end - begin, rights_table());
    return page;
}

}  // namespace drover::manual
