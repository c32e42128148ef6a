// Describes a driver's name, options and factory to the agent configuration, the fingerprinter and
// the registry. To add a driver, add a directory and a line in drivers.def.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// Describes an option in the driver's `plugin` block of the agent configuration.
struct DriverOption {
    enum class Form : std::uint8_t { truth, text, texts, named_texts, block, blocks };
    std::string_view name;
    Form form{};
    bool has_effect = true;               // if false, the option is accepted with a warning
    std::vector<DriverOption> options{};  // nested options, for Form::block and Form::blocks
    bool is_on = false;                   // default value of a boolean option
};

// Maps a legacy key in the `options` of the agent's `client` block to a plugin option.
struct ClientOption {
    std::string_view key;   // such as "docker.volumes.enabled"
    std::string_view path;  // path in the plugin block, such as "volumes.enabled"
};

struct DriverKind {
    std::string_view name;
    std::vector<std::string_view> aliases{};
    std::vector<DriverOption> options{};
    std::vector<ClientOption> client_options{};
    bool inherits_environment = false;  // tasks inherit the agent's environment variables
    bool uses_chroot_env = false;       // the driver also receives the client block's `chroot_env`
    bool has_slow_fingerprint = false;  // fingerprinting runs a host program, which is slow
    // Validates the values of the options. Their types have already been checked.
    Result<void> (*check)(const Config& options);
    std::unique_ptr<Driver> (*make)(const Config& options);
};

// These are `check` and `make` for a driver whose constructor takes what `options_of` returns.
template <auto options_of>
[[nodiscard]] Result<void> check_options(const Config& options) {
    return options_of(options).map([](const auto&) {});
}
// `check` has already rejected invalid options. If it was skipped, the driver gets the defaults.
template <class Made, auto options_of>
[[nodiscard]] std::unique_ptr<Driver> make_driver(const Config& options) {
    using Options = typename decltype(options_of(options))::value_type;
    return std::make_unique<Made>(options_of(options).value_or(Options{}));
}

// Returns all drivers, sorted by name.
[[nodiscard]] const std::vector<DriverKind>& driver_kinds();
// Returns null if the name is unknown.
[[nodiscard]] const DriverKind* find_driver_kind(std::string_view name);

}  // namespace drover::drivers
