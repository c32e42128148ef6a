// Decides which permission the caller of a request is missing. Each kind of request declares what
// it needs in request.proto; a kind without a declaration needs a management token.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/acl/config.hpp"
#include "engine/policy/caller.hpp"
#include "engine/policy/vocabulary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::acl {

// Returns nothing if policies have no capability of that name.
template <class Capability>
[[nodiscard]] std::optional<Capability> capability_called(std::string_view text) {
    for (const auto& word : vocabulary<Capability>().capabilities) {
        if (word.text == text && word.meaning != Capability::deny) return word.meaning;
    }
    return std::nullopt;
}

// The missing permission, in the words of ACL policies. It is empty if the request is allowed.
using Missing = std::string;

// A request that is being authorized. Each check returns the permission that is missing.
struct Access {
    const Caller& caller;
    const schema::Request& request;
    const state::StateView& view;
    const Config& config;

    [[nodiscard]] std::string_view own_namespace() const;

    [[nodiscard]] static Missing management();
    // Requires a valid token, a workload identity or an anonymous policy.
    [[nodiscard]] Missing known_caller() const;
    [[nodiscard]] Missing in(std::string_view namespace_, NamespaceCapability capability) const;
    [[nodiscard]] Missing here(NamespaceCapability capability) const;
    // Checks the request's namespace. For a list of all namespaces, any one namespace is enough.
    [[nodiscard]] Missing for_list(NamespaceCapability capability) const;
    // Checks the namespace of the object with this ID. Only a caller who has the capability in some
    // namespace learns that the object does not exist. The error does not name the namespace.
    [[nodiscard]] Missing of_allocation(const std::string& id,
                                        NamespaceCapability capability) const;
    [[nodiscard]] Missing of_evaluation(const std::string& id,
                                        NamespaceCapability capability) const;
    [[nodiscard]] Missing of_deployment(const std::string& id,
                                        NamespaceCapability capability) const;
    [[nodiscard]] Missing of_scaling_policy(const std::string& id) const;
    [[nodiscard]] Missing of_variable(std::string_view namespace_, std::string_view path,
                                      VariableCapability capability) const;
    [[nodiscard]] Missing of_pool(std::string_view pool, NodePoolCapability capability) const;
    [[nodiscard]] Missing as_operator(OperatorCapability capability) const;
    [[nodiscard]] Missing reading(Scope scope) const;
    [[nodiscard]] Missing writing(Scope scope) const;
    // No token can exist before the upgrade to access control is finalized.
    [[nodiscard]] bool precedes_tokens() const;
};

[[nodiscard]] Missing first_missing(const Access& access);

// Applies the request's declaration.
[[nodiscard]] Missing missing_as_declared(const Access& access);
// These two decide for the kinds that are declared `by_content`.
[[nodiscard]] Missing missing_for_write(const Access& access);
[[nodiscard]] Missing missing_for_query(const Access& access);
[[nodiscard]] Missing missing_for_csi(const Access& access, std::string_view namespace_,
                                      const schema::CsiRequest& request);
// Decides for a caller that is a node.
[[nodiscard]] Missing missing_of_node(const Access& access);

}  // namespace drover::acl
