// A container as it takes shape while a task's config is read. Each function reads the keys of one
// topic, in every form in which people write them, and adds what they mean in the engine's API.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "drivers/shared/container/container_driver.hpp"

namespace drover::drivers {

// What the operator of this machine lets tasks do.
struct ContainerPolicy {
    bool volumes = false;
    std::string selinux_label;
    bool privileged = false;
    std::vector<std::string> capabilities{
        "AUDIT_WRITE",      "CHOWN",   "DAC_OVERRIDE", "FOWNER",  "FSETID", "KILL",      "MKNOD",
        "NET_BIND_SERVICE", "SETFCAP", "SETGID",       "SETPCAP", "SETUID", "SYS_CHROOT"};
    // Modes that show a task more of the machine than its own, by the namespace they are of.
    std::vector<std::string> pid_modes, ipc_modes, userns_modes, uts_modes;
    std::vector<std::string> runtimes{"runc", "nvidia"};
    std::string gpu_runtime;  // for tasks that were given graphics processors
    std::vector<std::string> extra_labels;
    std::string logging_type;
    ConfigValue::Object logging_options;
    bool sizes_json_log = false;  // the engine keeps as much output as the task's log files do
    std::int64_t pids_limit = 0;
    std::map<std::string, std::int64_t> ulimits;  // for tasks that name none
    std::int64_t oom_score_adjustment = 0;
    std::int64_t name_attempts = 5;
    std::vector<std::string> dns_servers;  // for tasks that name none, and whose group names none
};

using TextPairs = std::vector<std::pair<std::string, std::string>>;

class TaskDraft {
public:
    // `place` opens every message: "task web: docker config".
    TaskDraft(const std::string& place, const TaskSpec& task, const ContainerPolicy& allowed);

    const TaskSpec& spec;
    const ContainerPolicy& policy;
    ConfigReader reader;
    ContainerOrder order;
    ConfigValue::Object config;  // the order's body, without
    ConfigValue::Object host;    // its HostConfig

    // Blocks, however they came: one object, or a list of them.
    [[nodiscard]] std::vector<Config> blocks(std::string_view key);
    // Bytes: a number, or a text such as "64m".
    [[nodiscard]] std::optional<std::int64_t> size(std::string_view key);
    // { a = "b" }, a list of such objects, or [ "a=b" ].
    [[nodiscard]] TextPairs pairs(std::string_view key);
    // One text counts as a list of one.
    [[nodiscard]] std::vector<std::string> texts(std::string_view key);
    // Inside one of the blocks of `key`; its mistakes become the draft's.
    [[nodiscard]] ConfigReader reader_of(std::string_view key, const Config& block) const;
    void finish(ConfigReader& block);
    // A key that is understood and does nothing here; the task's events say so.
    void accept_idle(std::string_view key, const std::string& why);
    // Copies a text, unless it is absent or empty.
    void copy_text(std::string_view key, ConfigValue::Object& target, const std::string& name);
    void copy_texts(std::string_view key, ConfigValue::Object& target, const std::string& name);
    void copy_truth(std::string_view key, ConfigValue::Object& target, const std::string& name);

    [[nodiscard]] Result<ContainerOrder> take_order();

private:
    [[nodiscard]] const ConfigValue* value(std::string_view key);

    std::string place_;
    std::optional<Error> mistake_;
};

void read_image(TaskDraft& draft);
void read_program(TaskDraft& draft);
void read_limits(TaskDraft& draft);
void read_rights(TaskDraft& draft);
void read_volumes(TaskDraft& draft);
void read_network(TaskDraft& draft);
void read_logging(TaskDraft& draft);
// All of these: the keys that every engine has.
void read_shared_keys(TaskDraft& draft);

[[nodiscard]] ConfigValue::List list_of(const std::vector<std::string>& texts);
[[nodiscard]] ConfigValue::Object object_of(const TextPairs& pairs);
// Of a block within a block, as TaskDraft::blocks() takes them.
[[nodiscard]] std::vector<Config> blocks_in(const Config& block, const std::string& key);
// As TaskDraft::pairs() reads them; none where the value has another form.
[[nodiscard]] std::optional<TextPairs> pairs_in(const ConfigValue& value);

}  // namespace drover::drivers
