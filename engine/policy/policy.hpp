// A parsed ACL policy, with shorthands such as `policy = "read"` expanded to capabilities.
// Permissions (permissions.hpp) evaluates one or more policies.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/policy/capabilities.hpp"
#include "engine/policy/vocabulary.hpp"

namespace drover::acl {

constexpr std::size_t scope_count = std::size(scope_words);

// Each level includes the lower ones, and `deny` overrides all. Merging keeps the highest level.
enum class Level : std::uint8_t { none, list, read, write, deny };

// A rule applies to everything that `name` matches. `*` matches zero or more characters.
template <class Capability>
struct Rule {
    std::string name;
    Capabilities<Capability> capabilities;

    friend bool operator==(const Rule&, const Rule&) = default;
};

struct NamespaceRule {
    std::string name;
    Capabilities<NamespaceCapability> capabilities;
    std::vector<Rule<VariableCapability>> variables;  // by path

    friend bool operator==(const NamespaceRule&, const NamespaceRule&) = default;
};

struct Policy {
    std::vector<NamespaceRule> namespaces;
    std::vector<Rule<NodePoolCapability>> node_pools;
    std::vector<Rule<HostVolumeCapability>> host_volumes;
    std::array<Level, scope_count> levels{};  // by Scope
    Capabilities<OperatorCapability> operator_capabilities;

    [[nodiscard]] Level& level(Scope scope) { return levels[static_cast<std::size_t>(scope)]; }
    [[nodiscard]] Level level(Scope scope) const { return levels[static_cast<std::size_t>(scope)]; }

    friend bool operator==(const Policy&, const Policy&) = default;
};

constexpr std::size_t policy_size_max = std::size_t{1} << 20;

// Strictly parses a newly submitted policy in HCL or JSON. Unknown, duplicate and malformed entries
// are rejected with their position, value and remedy.
[[nodiscard]] Result<Policy> parse_policy(std::string_view text);

// Leniently parses a stored policy, which another release may have written: unknown entries are
// ignored. Fails only if the text cannot be parsed at all. The caller must then deny the request
// even if other policies allow it, because this policy may contain a `deny`.
[[nodiscard]] Result<Policy> parse_stored_policy(std::string_view text);

}  // namespace drover::acl
