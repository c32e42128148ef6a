// A list of plugins that together make one network, called one after the other. What has been begun
// is known at every moment, so that it can be taken back from wherever it was left.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "agent/client/network/cni_plugin.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::network {

struct Chain {
    schema::JsonValue list;     // as a .conflist file holds it
    schema::JsonValue runtime;  // what plugins with such a capability are told: "portMappings", ...
    std::size_t begun{};        // plugins that may have done something
    schema::JsonValue result;   // of the last one that has answered
};

// Of a .conflist file, or of a .conf file with a single plugin. Errors say what is wrong.
[[nodiscard]] Result<schema::JsonValue> read_plugin_list(std::string_view text);

// `on_step` is told before each plugin is called, and may refuse.
[[nodiscard]] Result<void> add(Chain& chain, const Folders& folders, const Call& call,
                               const std::function<Result<void>()>& on_step);
// Calls ADD again for the plugins after the first, which must be idempotent. The interface that the
// first plugin has made stays as it is.
[[nodiscard]] Result<void> add_rules_again(const Chain& chain, const Folders& folders,
                                           const Call& call);
// Every plugin is called, whatever fails; the first failure is the answer.
[[nodiscard]] Result<void> remove(Chain& chain, const Folders& folders, const Call& call);
// Whether all that was made is still there. Lists of protocols without that question say yes.
[[nodiscard]] Result<void> check(const Chain& chain, const Folders& folders, const Call& call);

}  // namespace drover::network
