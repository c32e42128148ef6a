#include "agent/config/driver_keys.hpp"

#include <algorithm>
#include <array>

#include "drivers/shared/executor/task_process.hpp"
#include "drivers/shared/os/host_environment.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::agent {
namespace {

using Form = drivers::DriverOption::Form;
using Options = std::map<std::string, std::string>;

// An option of the client block that holds a list, with commas between the items.
struct ListOption {
    const char* key;
    const char* old_key;
};
constexpr ListOption denied_variables{"env.denylist", "env.blacklist"};
constexpr ListOption denied_users{"user.denylist", "user.blacklist"};
constexpr ListOption checked_drivers{"user.checked_drivers", "user.checked_drivers"};
constexpr ListOption allowed_drivers{"driver.allowlist", "driver.whitelist"};
constexpr ListOption denied_drivers{"driver.denylist", "driver.blacklist"};
constexpr std::array list_options{denied_variables, denied_users, checked_drivers, allowed_drivers,
                                  denied_drivers};

std::vector<std::string> comma_separated(std::string_view rest) {
    std::vector<std::string> items;
    while (!rest.empty()) {
        const std::size_t comma = std::min(rest.find(','), rest.size());
        std::string_view item = rest.substr(0, comma);
        rest.remove_prefix(std::min(comma + 1, rest.size()));
        while (item.starts_with(' ')) item.remove_prefix(1);
        while (item.ends_with(' ')) item.remove_suffix(1);
        if (!item.empty()) items.emplace_back(item);
    }
    return items;
}

std::vector<std::string> list_option(const Options& options, ListOption wanted,
                                     std::vector<std::string> preset = {}) {
    auto found = options.find(wanted.key);
    if (found == options.end()) found = options.find(wanted.old_key);
    return found == options.end() ? std::move(preset) : comma_separated(found->second);
}

bool is_listed(const std::vector<std::string>& list, const std::string& name) {
    return std::ranges::find(list, name) != list.end();
}

// The block of this name among the options, which an earlier file may have begun.
drivers::Config& inner_options(drivers::Config& options, const std::string& name) {
    return std::get<drivers::Config>(
        options.try_emplace(name, drivers::Config{}).first->second.value);
}

// The result is false where the text is not of the option's form.
bool set_option(const std::vector<drivers::DriverOption>& known, std::string_view path,
                const std::string& text, drivers::Config& options) {
    const std::string name{path.substr(0, path.find('.'))};
    const auto option = std::ranges::find(known, name, &drivers::DriverOption::name);
    if (option->form == Form::block) {
        return set_option(option->options, path.substr(name.size() + 1), text,
                          inner_options(options, name));
    }
    if (option->form == Form::truth) {
        const drivers::Config told{{name, text}};
        const auto truth = drivers::ConfigReader{"", told}.truth(name);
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

// The result is false where no driver knows the key.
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

void read_driver(ConfigBlock& settings, const std::vector<drivers::DriverOption>& known,
                 drivers::Config& options, std::vector<std::string>& idle) {
    for (const drivers::DriverOption& option : known) {
        const std::string name{option.name};
        if (!option.has_effect) {
            settings.accept({option.name}, idle);
        } else if (option.form == Form::block) {
            if (auto block = settings.block(name))
                read_driver(*block, option.options, inner_options(options, name), idle);
        } else if (option.form == Form::blocks) {
            drivers::ConfigValue::List all;
            for (ConfigBlock& block : settings.blocks(name)) {
                drivers::Config one;
                read_driver(block, option.options, one, idle);
                all.emplace_back(std::move(one));
            }
            if (!all.empty()) options[name] = std::move(all);
        } else {
            read_plain_option(settings, option, options);
        }
    }
    settings.finish();
}

// Nomad names a plugin by its program, such as nomad-driver-podman.
std::string_view driver_of_plugin(std::string_view name) {
    constexpr std::string_view program = "nomad-driver-";
    return name.starts_with(program) ? name.substr(program.size()) : name;
}

// "root" and "0" are one user.
bool is_same_user(const std::string& one, const std::string& other) {
    if (one == other) return true;
    const auto ids = drivers::resolve_user(one);
    const auto other_ids = drivers::resolve_user(other);
    return ids && other_ids && ids->user == other_ids->user;
}

}  // namespace

void read_plugins(ConfigBlock& root, ClientBlock& client, std::vector<std::string>& idle) {
    for (auto& [name, plugin] : root.labelled("plugin")) {
        auto settings = plugin.block("config");
        plugin.accept({"args"}, idle);
        plugin.finish();
        const drivers::DriverKind* const kind = drivers::find_driver_kind(driver_of_plugin(name));
        if (kind == nullptr || kind->options.empty()) {
            idle.push_back("plugin \"" + name + "\"");
        } else if (settings) {
            read_driver(*settings, kind->options, client.drivers[std::string{kind->name}], idle);
        }
    }
}

void read_client_options(ConfigBlock& block, ClientBlock& client, std::vector<std::string>& idle) {
    Options options;
    block.read("options", options);
    for (const auto& option : options) {
        const std::string& key = option.first;
        client.options[key] = option.second;
        const bool is_list = std::ranges::any_of(
            list_options, [&](ListOption one) { return key == one.key || key == one.old_key; });
        if (!is_list && !set_driver_option(block, key, option.second, client))
            idle.push_back("client.options.\"" + key + "\"");
    }
}

std::vector<std::string> ClientBlock::environment_denylist() const {
    return list_option(options, denied_variables, drivers::default_environment_denylist());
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
