// Calls one network plugin by the Container Network Interface: its order in the environment and on
// its input, its answer on its output.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::network {

using Folders = std::vector<std::string>;

struct Call {
    std::string container;       // the allocation's id
    std::string namespace_path;  // empty: it is gone, and only what lies outside is to end
    std::string interface = "eth0";
    std::string arguments;  // "KEY=value;KEY=value"
};

[[nodiscard]] std::optional<std::string> find_plugin(const Folders& folders,
                                                     const std::string& type);

// `command` is ADD, DEL or CHECK. Null where the plugin has nothing to say. Errors name the plugin
// and its reason.
[[nodiscard]] Result<schema::JsonValue> call_plugin(const Folders& folders, const std::string& type,
                                                    std::string_view command, const Call& call,
                                                    const schema::JsonValue& configuration);

// What it says of itself without an order: its name, its version, the protocols that it speaks.
[[nodiscard]] Result<std::string> describe_plugin(const std::string& file, Duration timeout);

}  // namespace drover::network
