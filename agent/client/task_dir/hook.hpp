// The results that artifacts, templates and identities report for their task.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"

namespace drover::agent {

struct SetupFailure {
    std::string reason;
    bool recoverable{};  // worth another attempt under the restart policy
};

struct TemplateWish {
    bool restart{};
    std::set<std::string> signals{};
    std::vector<client::ScriptPtr> scripts{};
    Duration splay{};  // the longest
    bool is_of_identity{};
    bool rolling{};        // a template that asks for the restart says so
    std::string reason{};  // of a restart that is neither a template's nor an identity's

    [[nodiscard]] bool empty() const { return !restart && signals.empty() && scripts.empty(); }
};

using OnChange = std::function<void(const client::TaskKey& key, const TemplateWish& wish)>;

}  // namespace drover::agent
