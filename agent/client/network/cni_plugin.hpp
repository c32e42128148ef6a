// Calls one Container Network Interface (CNI) plugin. The request goes into the plugin's
// environment and stdin, and the result comes from its stdout.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::network {

// The search path for programs such as iptables. Plugins and the agent use it regardless of the
// agent's PATH.
constexpr const char* system_folders =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

using Folders = std::vector<std::string>;

struct Call {
    std::string container;       // the allocation's id
    std::string namespace_path;  // empty if the namespace is gone and only the host needs cleanup
    std::string interface = "eth0";
    std::string arguments;  // "KEY=value;KEY=value"
};

[[nodiscard]] std::optional<std::string> find_plugin(const Folders& folders,
                                                     const std::string& type);

// `command` is ADD, DEL or CHECK. Returns a JSON null if the plugin prints nothing. Errors include
// the plugin's name and message.
[[nodiscard]] Result<schema::JsonValue> call_plugin(const Folders& folders, const std::string& type,
                                                    std::string_view command, const Call& call,
                                                    const schema::JsonValue& configuration);

// Runs the plugin without a command, which makes it print its name, version and supported
// protocols.
[[nodiscard]] Result<std::string> describe_plugin(const std::string& file, Duration timeout);

}  // namespace drover::network
