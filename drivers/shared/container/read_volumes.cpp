// Reads a container's bind mounts, volumes and devices from the task's config.
#include "drivers/shared/container/container_builder.hpp"
#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

std::string option_list(const std::vector<std::string>& options) {
    return joined(options, ",", EmptyParts::skip);
}

void add_bind(ContainerBuilder& builder, std::string_view key, ContainerBind bind) {
    // The runtime parses a bind as "source:target:options".
    if (bind.source.contains(':') || bind.target.contains(':')) {
        builder.reader.refuse(key, "must not name paths with a colon: " + bind.source);
    }
    if (!bind.target.starts_with('/')) {
        builder.reader.refuse(
            key, "must name an absolute path in the container, not \"" + bind.target + "\"");
    }
    if (bind.source.starts_with('/') && !builder.policy.volumes) {
        builder.reader.refuse(key,
                              "asks for " + bind.source +
                                  " of this machine, which needs volumes { enabled = true } in "
                                  "the node's plugin; a relative path lies in the task's "
                                  "directory");
    }
    builder.order.binds.push_back(std::move(bind));
}

// Accepts "source:target" and "source:target:ro,z". A target alone is an anonymous volume.
void read_short_volumes(ContainerBuilder& builder) {
    const std::string driver = builder.reader.text("volume_driver").value_or("");
    if (!driver.empty() && !builder.policy.volumes) {
        builder.reader.refuse("volume_driver",
                              "needs volumes { enabled = true } in this node's plugin");
    }
    if (!driver.empty()) builder.host["VolumeDriver"] = driver;
    ConfigValue::Object unnamed;
    for (const std::string& volume : builder.texts("volumes")) {
        if (!volume.contains(':')) {
            unnamed[volume] = ConfigValue::Object{};
            continue;
        }
        std::string source = volume;
        std::string target = cut_off(source, ':');
        const std::string options = cut_off(target, ':');
        if (driver.empty()) {
            add_bind(builder, "volumes",
                     {source, target, option_list({options, builder.policy.selinux_label})});
        } else {  // the source is a volume name for the volume driver
            builder.order.named_volumes.push_back(volume);
        }
    }
    if (!unnamed.empty()) builder.config["Volumes"] = std::move(unnamed);
}

ConfigValue::Object read_volume_options(ContainerBuilder& builder, const Config& mount) {
    ConfigValue::Object options;
    for (const Config& block : blocks_in(mount, "volume_options")) {
        ConfigReader reader = builder.reader_of("mount: volume_options", block);
        if (reader.truth("no_copy").value_or(false)) options["NoCopy"] = true;
        reader.accept("labels");
        if (const auto labels = block.find("labels"); labels != block.end()) {
            options["Labels"] = object_of(pairs_in(labels->second).value_or(TextPairs{}));
        }
        reader.accept("driver_config");
        for (const Config& inner : blocks_in(block, "driver_config")) {
            // With options, the local volume driver can mount any host directory.
            if (!builder.policy.volumes) {
                reader.refuse("driver_config",
                              "needs volumes { enabled = true } in this node's plugin");
            }
            ConfigReader driver = builder.reader_of("mount: driver_config", inner);
            ConfigValue::Object config{{"Name", driver.text("name").value_or("local")}};
            driver.accept("options");
            if (const auto given = inner.find("options"); given != inner.end()) {
                config["Options"] = object_of(pairs_in(given->second).value_or(TextPairs{}));
            }
            builder.finish(driver);
            options["DriverConfig"] = std::move(config);
        }
        builder.finish(reader);
    }
    return options;
}

void read_mount(ContainerBuilder& builder, const Config& mount) {
    ConfigReader reader = builder.reader_of("mount", mount);
    const std::string type = reader.text("type").value_or("volume");
    const std::string source = reader.text("source").value_or("");
    const std::string target = reader.text("target").value_or("");
    const bool read_only = reader.truth("readonly").value_or(false);
    for (const char* key : {"bind_options", "tmpfs_options", "volume_options"}) reader.accept(key);
    ConfigValue::Object made{{"Type", type}, {"Target", target}, {"ReadOnly", read_only}};
    if (type == "bind") {
        std::string propagation;
        for (const Config& block : blocks_in(mount, "bind_options")) {
            ConfigReader options = builder.reader_of("mount: bind_options", block);
            propagation = options.text("propagation").value_or("");
            builder.finish(options);
        }
        add_bind(builder, "mount",
                 {source, target,
                  option_list({read_only ? "ro" : "", propagation, builder.policy.selinux_label}),
                  true});
    } else if (type == "volume") {
        made["Source"] = source;
        made["VolumeOptions"] = read_volume_options(builder, mount);
        builder.order.mounts.emplace_back(std::move(made));
    } else if (type == "tmpfs") {
        for (const Config& block : blocks_in(mount, "tmpfs_options")) {
            ConfigReader options = builder.reader_of("mount: tmpfs_options", block);
            ConfigValue::Object limits;
            if (const auto size = options.number("size")) limits["SizeBytes"] = *size;
            if (const auto mode = options.number("mode")) limits["Mode"] = *mode;
            made["TmpfsOptions"] = std::move(limits);
            builder.finish(options);
        }
        builder.order.mounts.emplace_back(std::move(made));
    } else {
        reader.refuse("type", "must be \"bind\", \"volume\" or \"tmpfs\"");
    }
    builder.finish(reader);
}

// Converts the short form "/dev/fuse:/dev/fuse:rwm" to a device block.
Config device_in(std::string on_host) {
    std::string inside = cut_off(on_host, ':');
    const std::string rights = cut_off(inside, ':');
    return {{"host_path", on_host}, {"container_path", inside}, {"cgroup_permissions", rights}};
}

std::vector<Config> device_blocks(ContainerBuilder& builder) {
    const ConfigValue config{builder.spec.config};
    const auto& given = list_in(config, {"devices"});
    if (given.empty() || !std::holds_alternative<std::string>(given.front().value)) {
        return builder.blocks("devices");
    }
    std::vector<Config> blocks;
    for (const std::string& text : builder.texts("devices")) blocks.push_back(device_in(text));
    return blocks;
}

void read_devices(ContainerBuilder& builder) {
    ConfigValue::List devices;
    for (const Config& block : device_blocks(builder)) {
        ConfigReader device = builder.reader_of("devices", block);
        const std::string on_host = device.text("host_path").value_or("");
        const std::string inside = device.text("container_path").value_or("");
        const std::string rights = device.text("cgroup_permissions").value_or("");
        if (!on_host.starts_with("/dev/")) device.refuse("host_path", "must lie below /dev");
        builder.finish(device);
        builder.order.devices.push_back(on_host);
        devices.push_back(
            ConfigValue::Object{{"PathOnHost", on_host},
                                {"PathInContainer", inside.empty() ? on_host : inside},
                                {"CgroupPermissions", rights.empty() ? "rwm" : rights}});
    }
    for (const TaskMount& given : builder.spec.mounts) {
        if (given.device_permissions.empty()) continue;
        devices.push_back(ConfigValue::Object{{"PathOnHost", given.source},
                                              {"PathInContainer", given.target},
                                              {"CgroupPermissions", given.device_permissions}});
    }
    if (!devices.empty()) builder.host["Devices"] = std::move(devices);
}

// Mounts /alloc, /local, /secrets and the task's volume_mount blocks.
void add_own_folders(ContainerBuilder& builder) {
    const TaskSpec& spec = builder.spec;
    const std::string& label = builder.policy.selinux_label;
    auto& binds = builder.order.binds;
    binds.push_back({spec.alloc_dir, "/alloc", label});
    binds.push_back({spec.task_dir + "/local", "/local", label});
    binds.push_back({spec.task_dir + "/secrets", "/secrets", label});
    for (const TaskMount& mount : spec.mounts) {
        if (!mount.device_permissions.empty()) continue;
        const std::string propagation = mount.propagation == "host-to-task"    ? "rslave"
                                        : mount.propagation == "bidirectional" ? "rshared"
                                                                               : "";
        const std::string& own = mount.selinux_label.empty() ? label : mount.selinux_label;
        binds.push_back({mount.source, mount.target,
                         option_list({mount.read_only ? "ro" : "", propagation, own}), true});
    }
}

}  // namespace

void read_volumes(ContainerBuilder& builder) {
    add_own_folders(builder);
    read_short_volumes(builder);
    for (const char* key : {"mount", "mounts"}) {
        for (const Config& mount : builder.blocks(key)) read_mount(builder, mount);
    }
    read_devices(builder);
    builder.order.may_use_disks = builder.policy.privileged;
}

}  // namespace drover::drivers
