// What a driver is, beside the code that runs its tasks. The agent's configuration, the fingerprint
// and the registry read it here: a new driver is one folder and one line in drivers.def.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Of the driver's plugin block in the agent's configuration.
struct DriverOption {
    enum class Form : std::uint8_t { truth, text, texts, named_texts, block, blocks };
    std::string_view name;
    Form form{};
    bool has_effect = true;               // otherwise it is accepted, and named in a warning
    std::vector<DriverOption> options{};  // of a block, or of each of the blocks
    bool is_on = false;                   // a truth that holds where nobody denies it
};

// The older name that an option has among the `options` of the agent's client block.
struct ClientOption {
    std::string_view key;   // "docker.volumes.enabled"
    std::string_view path;  // of the option in the plugin block: "volumes.enabled"
};

struct DriverKind {
    std::string_view name;
    std::vector<std::string_view> aliases{};
    std::vector<DriverOption> options{};
    std::vector<ClientOption> client_options{};
    bool inherits_environment = false;  // its tasks get the agent's own variables as well
    bool shows_host_paths = false;      // has an option more: "chroot_env" of the client block
    bool runs_to_tell = false;  // its fingerprint runs a program of the host, which takes long
    // Refuses options that could never work. They are of the right form already.
    Result<void> (*check)(const Config& options);
    std::unique_ptr<Driver> (*make)(const Config& options);
};

// In the order of their names.
[[nodiscard]] const std::vector<DriverKind>& driver_kinds();
// Null for an unknown name.
[[nodiscard]] const DriverKind* find_driver_kind(std::string_view name);

}  // namespace drover::drivers
