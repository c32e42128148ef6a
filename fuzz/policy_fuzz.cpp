// Fuzzes the ACL policy parser, which must accept or reject any input within its limits. The strict
// and lenient parsers must agree on accepted text, and the resulting permissions must be
// consistent.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/policy/permissions.hpp"

using namespace drover::acl;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text{reinterpret_cast<const char*>(data), size};
    const auto written = parse_policy(text);
    const auto stored = parse_stored_policy(text);
    if (!written) ENSURE(!written.error().message.empty());
    if (written) ENSURE(stored && *stored == *written);
    if (!stored) return 0;

    const std::vector<Policy> once{*stored}, twice{*stored, *stored};
    const Permissions permissions{once}, same{twice};
    for (const NamespaceRule& rule : stored->namespaces) {
        using enum NamespaceCapability;
        for (const auto capability : {list_jobs, submit_job, alloc_exec}) {
            const bool allowed = permissions.allows(rule.name, capability);
            ENSURE(allowed == same.allows(rule.name, capability));
            ENSURE(!allowed || permissions.allows_somewhere(capability));
            ENSURE(!allowed || !rule.capabilities.is_denied());
        }
        for (const auto& [path, capabilities] : rule.variables) {
            ENSURE(!capabilities.is_denied() ||
                   !permissions.allows_variable(rule.name, path, VariableCapability::list));
        }
    }
    return 0;
}
