#include "drivers/shared/container/plugin_options.hpp"

namespace drover::drivers {
namespace {

using Form = DriverOption::Form;

// Returns the nested block, or an empty block if it is missing.
const Config& inner(const Config& options, const char* name) {
    static const Config none;
    const auto found = options.find(name);
    if (found == options.end()) return none;
    const auto* block = std::get_if<Config>(&found->second.value);
    return block == nullptr ? none : *block;
}

template <class Read>
void in_block(ConfigReader& reader, const Config& options, const char* name, Read read) {
    reader.accept(name);
    ConfigReader block{name, inner(options, name)};
    read(block);
    if (auto finished = block.finish(); !finished) {
        reader.refuse(name, "is wrong: " + finished.error().message);
    }
}

void set(bool& target, std::optional<bool> configured) { target = configured.value_or(target); }
void set(Duration& target, std::optional<Duration> configured) {
    target = configured.value_or(target);
}
void set(std::string& target, std::optional<std::string> configured) {
    if (configured) target = std::move(*configured);
}
void set(std::vector<std::string>& target, std::vector<std::string> configured) {
    if (!configured.empty()) target = std::move(configured);
}

void read_cleaning(ConfigReader& reader, const Config& options, ContainerOptions& containers) {
    in_block(reader, options, "gc", [&](ConfigReader& gc) {
        set(containers.images.clean, gc.truth("image"));
        set(containers.images.clean_after, gc.duration("image_delay"));
        set(containers.remove_containers, gc.truth("container"));
        in_block(gc, inner(options, "gc"), "dangling_containers", [&](ConfigReader& dangling) {
            set(containers.dangling.enabled, dangling.truth("enabled"));
            set(containers.dangling.period, dangling.duration("period"));
            set(containers.dangling.grace, dangling.duration("creation_grace"));
            set(containers.dangling.dry_run, dangling.truth("dry_run"));
        });
    });
}

}  // namespace

std::vector<DriverOption> common_plugin_options() {
    return {
        {"auth", Form::block, true, {{"config", Form::text}, {"helper", Form::text}}},
        {"extra_labels", Form::texts},
        {"gc",
         Form::block,
         true,
         {{"image", Form::truth, true, {}, true},
          {"image_delay", Form::text},
          {"container", Form::truth, true, {}, true},
          {"dangling_containers",
           Form::block,
           true,
           {{"enabled", Form::truth, true, {}, true},
            {"period", Form::text},
            {"creation_grace", Form::text},
            {"dry_run", Form::truth}}}}},
        {"volumes", Form::block, true, {{"enabled", Form::truth}, {"selinuxlabel", Form::text}}},
        {"allow_privileged", Form::truth},
        {"allow_caps", Form::texts},
        {"allowed_modes",
         Form::block,
         true,
         {{"pid", Form::texts},
          {"ipc", Form::texts},
          {"userns", Form::texts},
          {"uts", Form::texts}}},
        {"image_pull_timeout", Form::text},
        {"pull_activity_timeout", Form::text},
        {"disable_log_collection", Form::truth}};
}

void read_plugin(ConfigReader& reader, const Config& options, PluginOptions& read) {
    ContainerPolicy& policy = read.policy;
    ContainerOptions& containers = read.containers;
    in_block(reader, options, "auth", [&](ConfigReader& auth) {
        set(containers.images.logins.config_file, auth.text("config"));
        set(containers.images.logins.helper, auth.text("helper"));
    });
    read_cleaning(reader, options, containers);
    in_block(reader, options, "volumes", [&](ConfigReader& volumes) {
        set(policy.volumes, volumes.truth("enabled"));
        set(policy.selinux_label, volumes.text("selinuxlabel"));
    });
    in_block(reader, options, "allowed_modes", [&](ConfigReader& modes) {
        set(policy.pid_modes, modes.texts("pid"));
        set(policy.ipc_modes, modes.texts("ipc"));
        set(policy.userns_modes, modes.texts("userns"));
        set(policy.uts_modes, modes.texts("uts"));
    });
    set(policy.extra_labels, reader.texts("extra_labels"));
    set(policy.privileged, reader.truth("allow_privileged"));
    if (reader.has("allow_caps")) policy.capabilities = reader.texts("allow_caps");
    set(containers.images.limits.total, reader.duration("image_pull_timeout"));
    set(containers.images.limits.silence, reader.duration("pull_activity_timeout"));
    containers.copies_output = !reader.truth("disable_log_collection").value_or(false);
}

RuntimeAddress address_in(ConfigReader& reader, std::string_view key, const std::string& text) {
    const auto address = RuntimeAddress::parse(text);
    if (!address) {
        reader.refuse(
            key, "must be like \"unix:///run/docker.sock\" or \"tcp://127.0.0.1:2376\", not \"" +
                     text + "\"");
    }
    return address.value_or(RuntimeAddress{});
}

}  // namespace drover::drivers
