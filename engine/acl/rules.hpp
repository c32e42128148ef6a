// Decides which permission the caller of a request is missing. Each kind of request declares what
// it needs in request.proto; a kind without a declaration needs a management token.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "engine/acl/config.hpp"
#include "engine/acl/policy/caller.hpp"
#include "engine/acl/policy/vocabulary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::acl {

// The names of scopes in policies, in the order of Scope.
inline constexpr std::array<std::string_view, scope_count> scope_words{"agent", "node", "operator",
                                                                       "quota", "plugin"};

// Returns nothing if policies have no capability of that name.
template <class Capability>
[[nodiscard]] std::optional<Capability> capability_called(std::string_view text) {
    for (const auto& word : vocabulary<Capability>().capabilities) {
        if (word.text == text && word.meaning != Capability::deny) return word.meaning;
    }
    return std::nullopt;
}

// What the caller would need, in the words of policies. Empty: nothing, the request is allowed.
using Lack = std::string;

// One request before its judge. Each question returns what is lacking.
struct Case {
    const Caller& caller;
    const schema::Request& request;
    const state::StateView& view;
    const Config& config;

    [[nodiscard]] std::string_view own_namespace() const;

    [[nodiscard]] static Lack management();
    // A valid token or workload identity, or an anonymous policy.
    [[nodiscard]] Lack known_caller() const;
    [[nodiscard]] Lack in(std::string_view namespace_, NamespaceCapability capability) const;
    [[nodiscard]] Lack here(NamespaceCapability capability) const;
    // In the request's namespace; in any, where the request lists all of them.
    [[nodiscard]] Lack for_list(NamespaceCapability capability) const;
    // In the namespace of an object that the request names by its id. Only a caller who has the
    // capability somewhere learns that there is no such object. The namespace is not told.
    [[nodiscard]] Lack of_allocation(const std::string& id, NamespaceCapability capability) const;
    [[nodiscard]] Lack of_evaluation(const std::string& id, NamespaceCapability capability) const;
    [[nodiscard]] Lack of_deployment(const std::string& id, NamespaceCapability capability) const;
    [[nodiscard]] Lack of_scaling_policy(const std::string& id) const;
    [[nodiscard]] Lack of_variable(std::string_view namespace_, std::string_view path,
                                   VariableCapability capability) const;
    [[nodiscard]] Lack of_pool(std::string_view pool, NodePoolCapability capability) const;
    [[nodiscard]] Lack as_operator(OperatorCapability capability) const;
    [[nodiscard]] Lack reading(Scope scope) const;
    [[nodiscard]] Lack writing(Scope scope) const;
    // No token can exist before the upgrade to access control is finalized.
    [[nodiscard]] bool precedes_tokens() const;
};

[[nodiscard]] Lack first_lack(const Case& asked);

// Applies the request's declaration.
[[nodiscard]] Lack lack_as_declared(const Case& asked);
// These two decide for the kinds that are declared `by_content`.
[[nodiscard]] Lack lack_for_write(const Case& asked);
[[nodiscard]] Lack lack_for_query(const Case& asked);
// Decides for a caller that is a node.
[[nodiscard]] Lack lack_of_node(const Case& asked);

}  // namespace drover::acl
