// Builds a container spec from a task's driver config. Each read_*() function reads the keys of one
// topic, in all accepted forms, and translates them to the runtime's API.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "drivers/shared/container/container_driver.hpp"

namespace drover::drivers {

// The permissions and defaults that the plugin options set for tasks.
struct ContainerPolicy {
    bool volumes = false;
    std::string selinux_label;
    bool privileged = false;
    std::vector<std::string> capabilities{
        "AUDIT_WRITE",      "CHOWN",   "DAC_OVERRIDE", "FOWNER",  "FSETID", "KILL",      "MKNOD",
        "NET_BIND_SERVICE", "SETFCAP", "SETGID",       "SETPCAP", "SETUID", "SYS_CHROOT"};
    // The allowed namespace modes that weaken isolation, such as "host".
    std::vector<std::string> pid_modes, ipc_modes, userns_modes, uts_modes;
    std::vector<std::string> runtimes{"runc", "nvidia"};
    std::string gpu_runtime;  // used for tasks that were assigned GPUs
    std::vector<std::string> extra_labels;
    std::string logging_type;
    ConfigValue::Object logging_options;
    bool sizes_json_log = false;  // size the runtime's json-file log like the task's logs
    std::int64_t pids_limit = 0;
    std::map<std::string, std::int64_t> ulimits;  // defaults for limits that the task does not set
    std::int64_t oom_score_adjustment = 0;
    std::int64_t name_attempts = 5;
    std::vector<std::string> dns_servers;  // default if neither the task nor its group sets any
};

using TextPairs = std::vector<std::pair<std::string, std::string>>;

class ContainerBuilder {
public:
    // `place` is the prefix of error messages, such as "task web: docker config".
    ContainerBuilder(const std::string& place, const TaskSpec& task,
                     const ContainerPolicy& allowed);

    const TaskSpec& spec;
    const ContainerPolicy& policy;
    ConfigReader reader;
    ContainerSpec order;
    ConfigValue::Object config;  // body of the create request, except HostConfig
    ConfigValue::Object host;    // HostConfig of the create request

    // Accepts a single block or a list of blocks.
    [[nodiscard]] std::vector<Config> blocks(std::string_view key);
    // Returns a size in bytes. Accepts a number or a string such as "64m".
    [[nodiscard]] std::optional<std::int64_t> size(std::string_view key);
    // Accepts { a = "b" }, a list of such objects, or [ "a=b" ].
    [[nodiscard]] TextPairs pairs(std::string_view key);
    // Accepts a list of strings or a single string.
    [[nodiscard]] std::vector<std::string> texts(std::string_view key);
    // Returns a reader for a nested block. Pass the reader to finish() to record its errors.
    [[nodiscard]] ConfigReader reader_of(std::string_view key, const Config& block) const;
    void finish(ConfigReader& block);
    // Accepts a key that has no effect here, and adds a warning to the task's events.
    void accept_with_warning(std::string_view key, const std::string& why);
    // Copies the value of `key` to target[name], unless it is absent or empty.
    void copy_text(std::string_view key, ConfigValue::Object& target, const std::string& name);
    void copy_texts(std::string_view key, ConfigValue::Object& target, const std::string& name);
    void copy_bool(std::string_view key, ConfigValue::Object& target, const std::string& name);

    [[nodiscard]] Result<ContainerSpec> take_spec();

private:
    [[nodiscard]] const ConfigValue* value(std::string_view key);

    std::string place_;
    std::optional<Error> mistake_;
};

void read_image(ContainerBuilder& builder);
void read_program(ContainerBuilder& builder);
void read_limits(ContainerBuilder& builder);
void read_rights(ContainerBuilder& builder);
void read_volumes(ContainerBuilder& builder);
void read_network(ContainerBuilder& builder);
void read_logging(ContainerBuilder& builder);
// Calls all read_*() functions above, which cover the keys that all runtimes share.
void read_shared_keys(ContainerBuilder& builder);

[[nodiscard]] ConfigValue::List list_of(const std::vector<std::string>& texts);
[[nodiscard]] ConfigValue::Object object_of(const TextPairs& pairs);
// Like ContainerBuilder::blocks(), for a block nested in `block`.
[[nodiscard]] std::vector<Config> blocks_in(const Config& block, const std::string& key);
// Accepts the same forms as ContainerBuilder::pairs(), and returns nullopt for any other.
[[nodiscard]] std::optional<TextPairs> pairs_in(const ConfigValue& value);

}  // namespace drover::drivers
