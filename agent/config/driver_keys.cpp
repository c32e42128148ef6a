#include "agent/config/driver_keys.hpp"

#include <algorithm>
#include <array>

#include "drivers/shared/os/host_environment.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"
#include "engine/base/strings.hpp"
#include "engine/hcl/hcl.hpp"
#include "io/os/processes/user.hpp"

namespace drover::agent {
namespace {

using Form = drivers::DriverOption::Form;
using Options = std::map<std::string, std::string>;

// An option of the client block whose value is a comma-separated list.
struct ListOption {
    const char* key;
    const char* old_key;
};
constexpr ListOption denied_variables{"env.denylist", "env.blacklist"};
constexpr ListOption denied_users{"user.denylist", "user.blacklist"};
constexpr ListOption checked_drivers{"user.checked_drivers", "user.checked_drivers"};
constexpr ListOption allowed_drivers{"driver.allowlist", "driver.whitelist"};
constexpr ListOption denied_drivers{"driver.denylist", "driver.blacklist"};
constexpr ListOption allowed_fingerprints{"fingerprint.allowlist", "fingerprint.whitelist"};
constexpr ListOption denied_fingerprints{"fingerprint.denylist", "fingerprint.blacklist"};
constexpr std::array list_options{allowed_fingerprints, denied_fingerprints, denied_variables,
                                  denied_users,         checked_drivers,     allowed_drivers,
                                  denied_drivers};

std::vector<std::string> comma_separated(std::string_view text) {
    std::vector<std::string> items;
    for (const std::string_view part : split(text, ',')) {
        const std::string_view item = trimmed(part, " ");
        if (!item.empty()) items.emplace_back(item);
    }
    return items;
}

std::vector<std::string> list_option(const Options& options, ListOption list_key,
                                     std::vector<std::string> preset = {}) {
    auto found = options.find(list_key.key);
    if (found == options.end()) found = options.find(list_key.old_key);
    return found == options.end() ? std::move(preset) : comma_separated(found->second);
}

bool is_listed(const std::vector<std::string>& list, const std::string& name) {
    return std::ranges::find(list, name) != list.end();
}

// Returns the nested block of this name, and creates it unless an earlier file already has.
drivers::Config& inner_options(drivers::Config& options, const std::string& name) {
    return std::get<drivers::Config>(
        options.try_emplace(name, drivers::Config{}).first->second.value);
}

// Returns false if the text is not valid for the option's type.
bool set_option(const std::vector<drivers::DriverOption>& declared, std::string_view path,
                const std::string& text, drivers::Config& options) {
    const std::string name{path.substr(0, path.find('.'))};
    const auto option = std::ranges::find(declared, name, &drivers::DriverOption::name);
    if (option->form == Form::block) {
        return set_option(option->options, path.substr(name.size() + 1), text,
                          inner_options(options, name));
    }
    if (option->form == Form::truth) {
        const drivers::Config raw{{name, text}};
        const auto truth = drivers::ConfigReader{"", raw}.truth(name);
        if (truth) options[name] = *truth;
        return truth.has_value();
    }
    if (option->form == Form::texts) {
        const auto items = comma_separated(text);
        options[name] = drivers::ConfigValue::List(items.begin(), items.end());
    } else {
        options[name] = text;
    }
    return true;
}

// Returns false if no driver declares the key.
bool set_driver_option(ConfigBlock& block, const std::string& key, const std::string& text,
                       ClientBlock& client) {
    for (const drivers::DriverKind& kind : drivers::driver_kinds()) {
        const auto old = std::ranges::find(kind.client_options, key, &drivers::ClientOption::key);
        if (old == kind.client_options.end()) continue;
        if (!set_option(kind.options, old->path, text, client.drivers[std::string{kind.name}]))
            block.refuse("options", "\"" + key + "\" must be true or false");
        return true;
    }
    return false;
}

void read_plain_option(ConfigBlock& settings, const drivers::DriverOption& option,
                       drivers::Config& options) {
    drivers::ConfigValue value;
    if (option.form == Form::truth) {
        bool truth = option.is_on;
        settings.read(option.name, truth);
        value = truth;
    } else if (option.form == Form::text) {
        std::string text;
        settings.read(option.name, text);
        if (text.empty()) return;
        value = std::move(text);
    } else if (option.form == Form::named_texts) {
        Options texts;
        settings.read(option.name, texts);
        value = drivers::Config(texts.begin(), texts.end());
    } else {
        std::vector<std::string> texts;
        settings.read(option.name, texts);
        value = drivers::ConfigValue::List(texts.begin(), texts.end());
    }
    if (settings.has(option.name)) options[std::string{option.name}] = std::move(value);
}

void read_driver(ConfigBlock& settings, const std::vector<drivers::DriverOption>& declared,
                 drivers::Config& options, std::vector<std::string>& ignored) {
    for (const drivers::DriverOption& option : declared) {
        const std::string name{option.name};
        if (!option.has_effect) {
            settings.accept({option.name}, ignored);
        } else if (option.form == Form::block) {
            if (auto block = settings.block(name))
                read_driver(*block, option.options, inner_options(options, name), ignored);
        } else if (option.form == Form::blocks) {
            drivers::ConfigValue::List all;
            for (ConfigBlock& block : settings.blocks(name)) {
                drivers::Config one;
                read_driver(block, option.options, one, ignored);
                all.emplace_back(std::move(one));
            }
            if (!all.empty()) options[name] = std::move(all);
        } else {
            read_plain_option(settings, option, options);
        }
    }
    settings.finish();
}

// Nomad names a plugin after its executable, such as nomad-driver-podman.
std::string_view driver_of_plugin(std::string_view name) {
    constexpr std::string_view program = "nomad-driver-";
    return name.starts_with(program) ? name.substr(program.size()) : name;
}

// Compares users by id, so "root" and "0" are the same user.
bool is_same_user(const std::string& one, const std::string& other) {
    if (one == other) return true;
    const auto ids = drivers::resolve_user(one);
    const auto other_ids = drivers::resolve_user(other);
    return ids && other_ids && ids->user == other_ids->user;
}

}  // namespace

void read_plugins(ConfigBlock& root, ClientBlock& client, std::vector<std::string>& ignored) {
    for (auto& [name, plugin] : root.labelled("plugin")) {
        auto settings = plugin.block("config");
        PluginBlock& block = client.plugins[name];
        plugin.read("args", block.args);
        if (settings) block.config_json = hcl::to_json(hcl::Value::object(settings->values()));
        plugin.finish();
        const drivers::DriverKind* const kind = drivers::find_driver_kind(driver_of_plugin(name));
        block.is_built_in = kind != nullptr && !kind->options.empty();
        if (block.is_built_in && settings) {
            read_driver(*settings, kind->options, client.drivers[std::string{kind->name}], ignored);
        }
    }
}

void read_client_options(ConfigBlock& block, ClientBlock& client,
                         std::vector<std::string>& ignored) {
    Options options;
    block.read("options", options);
    for (const auto& option : options) {
        const std::string& key = option.first;
        client.options[key] = option.second;
        const bool is_list = std::ranges::any_of(
            list_options, [&](ListOption one) { return key == one.key || key == one.old_key; });
        if (!is_list && !set_driver_option(block, key, option.second, client))
            ignored.push_back("client.options.\"" + key + "\"");
    }
}

std::vector<std::string> ClientBlock::environment_denylist() const {
    return list_option(options, denied_variables, drivers::default_environment_denylist());
}

bool ClientBlock::fingerprints(const std::string& name) const {
    const auto allowed = list_option(options, allowed_fingerprints);
    return (allowed.empty() || is_listed(allowed, name)) &&
           !is_listed(list_option(options, denied_fingerprints), name);
}

bool ClientBlock::offers_driver(const std::string& name) const {
    const auto allowed = list_option(options, allowed_drivers);
    return (allowed.empty() || is_listed(allowed, name)) &&
           !is_listed(list_option(options, denied_drivers), name);
}

bool ClientBlock::denies_user(const std::string& driver, const std::string& user) const {
    if (user.empty()) return false;
    if (!is_listed(list_option(options, checked_drivers, {"exec", "java", "qemu"}), driver))
        return false;
    const std::string name = user.substr(0, user.find(':'));  // containers take "user:group"
    return std::ranges::any_of(list_option(options, denied_users, {"root"}),
                               [&](const std::string& one) { return is_same_user(one, name); });
}

}  // namespace drover::agent
