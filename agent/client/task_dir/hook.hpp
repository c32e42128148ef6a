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
    bool recoverable{};  // the restart policy may retry the start
};

struct ChangeAction {
    bool restart{};
    std::set<std::string> signals{};
    std::vector<client::ScriptPtr> scripts{};
    Duration splay{};      // the longest splay of the changed templates
    bool rolling{};        // a changed template requests a rolling restart
    std::string reason{};  // set if no template caused the restart

    [[nodiscard]] bool empty() const { return !restart && signals.empty() && scripts.empty(); }
};

using OnChange = std::function<void(const client::TaskKey& key, const ChangeAction& action)>;

}  // namespace drover::agent
