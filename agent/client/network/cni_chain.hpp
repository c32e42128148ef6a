// Calls the CNI plugins of one network in order. The chain records which plugins have been called,
// so that a partial setup can be undone from any point.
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
    schema::JsonValue list;     // the content of a .conflist file
    schema::JsonValue runtime;  // runtimeConfig by capability, such as "portMappings"
    std::size_t begun{};        // number of plugins that may have changed something
    schema::JsonValue result;   // the result of the last plugin that answered
};

// Parses and validates a .conflist file, or a .conf file with a single plugin.
[[nodiscard]] Result<schema::JsonValue> read_plugin_list(std::string_view text);

// Calls ADD on each plugin. `on_step` runs before each plugin and at the end, and its error aborts
// the chain.
[[nodiscard]] Result<void> add(Chain& chain, const Folders& folders, const Call& call,
                               const std::function<Result<void>()>& on_step);
// Calls ADD again for the plugins after the first, which must be idempotent. The interface that the
// first plugin created is unchanged.
[[nodiscard]] Result<void> add_rules_again(const Chain& chain, const Folders& folders,
                                           const Call& call);
// Calls DEL on every plugin that was begun, even after a failure, and returns the first error.
[[nodiscard]] Result<void> remove(Chain& chain, const Folders& folders, const Call& call);
// Calls CHECK to verify that the network is intact. The check succeeds if the CNI version has no
// CHECK command.
[[nodiscard]] Result<void> check(const Chain& chain, const Folders& folders, const Call& call);

}  // namespace drover::network
