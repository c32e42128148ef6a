// What runs in the container: the image, the program, and what they are told.
#include "drivers/shared/container/container_labels.hpp"
#include "drivers/shared/container/task_draft.hpp"

namespace drover::drivers {

void read_image(TaskDraft& draft) {
    ConfigReader& reader = draft.reader;
    ImageWish& image = draft.order.image;
    image.name = reader.text("image").value_or("");
    for (const std::string scheme : {"https://", "http://", "docker://"}) {
        if (image.name.starts_with(scheme)) image.name.erase(0, scheme.size());
    }
    if (image.name.empty()) reader.refuse("image", "is required: what the container is made of");
    if (image.name.starts_with("oci-archive:") || image.name.starts_with("docker-archive:")) {
        reader.refuse("image", "must be the image's name; name its archive in \"load\"");
    }
    image.archive = reader.text("load").value_or("");
    image.archive_root = draft.spec.task_dir + "/local";
    image.force_pull = reader.truth("force_pull").value_or(false);
    image.login_may_fail = reader.truth("auth_soft_fail").value_or(false);
    image.pull_timeout = reader.duration("image_pull_timeout");
    for (const Config& block : draft.blocks("auth")) {
        ConfigReader login = draft.reader_of("auth", block);
        image.login = RegistryLogin{
            login.text("username").value_or(""), login.text("password").value_or(""),
            login.text("email").value_or(""), login.text("server_address").value_or("")};
        image.any_certificate = !login.truth("tls_verify").value_or(true);
        draft.finish(login);
        // An empty block is what templates leave where no login is needed.
        if (image.login->user.empty() && image.login->password.empty()) image.login.reset();
    }
}

void read_program(TaskDraft& draft) {
    ConfigReader& reader = draft.reader;
    const TaskSpec& spec = draft.spec;
    draft.config["Image"] = draft.order.image.name;
    std::vector<std::string> command = draft.texts("command");
    const auto arguments = draft.texts("args");
    command.insert(command.end(), arguments.begin(), arguments.end());
    if (!command.empty()) draft.config["Cmd"] = list_of(command);
    draft.copy_texts("entrypoint", draft.config, "Entrypoint");
    draft.copy_text("work_dir", draft.config, "WorkingDir");
    draft.copy_truth("interactive", draft.config, "OpenStdin");
    draft.order.has_terminal = reader.truth("tty").value_or(false);
    draft.config["Tty"] = draft.order.has_terminal;
    draft.copy_truth("init", draft.host, "Init");
    if (!spec.user.empty()) draft.config["User"] = spec.user;
    ConfigValue::List environment;
    for (const auto& [name, value] : spec.environment) {
        environment.emplace_back(name + "=" + value);
    }
    draft.config["Env"] = std::move(environment);
    ConfigValue::Object labels = object_of(draft.pairs("labels"));
    for (auto& [name, value] : labels_of(spec, draft.policy.extra_labels)) labels[name] = value;
    draft.config["Labels"] = std::move(labels);
    for (const Config& block : draft.blocks("healthchecks")) {
        ConfigReader checks = draft.reader_of("healthchecks", block);
        if (checks.truth("disable").value_or(false)) {
            draft.config["Healthcheck"] = ConfigValue::Object{{"Test", ConfigValue::List{"NONE"}}};
        }
        draft.finish(checks);
    }
}

void read_logging(TaskDraft& draft) {
    std::string type = draft.policy.logging_type;
    ConfigValue::Object options = draft.policy.logging_options;
    for (const Config& block : draft.blocks("logging")) {
        ConfigReader logging = draft.reader_of("logging", block);
        for (const char* key : {"driver", "type"}) {
            if (const auto given = logging.text(key); given && !given->empty()) {
                if (*given != type) options.clear();
                type = *given;
            }
        }
        for (const char* key : {"config", "options"}) {
            logging.accept(key);
            const auto found = block.find(key);
            if (found == block.end()) continue;
            const auto pairs = pairs_in(found->second);
            if (!pairs) logging.refuse(key, "must be a block of names and values");
            for (const auto& [name, value] : pairs.value_or(TextPairs{})) options[name] = value;
        }
        draft.finish(logging);
    }
    if (type.empty()) return;
    if (type == "json-file" && draft.policy.sizes_json_log) {
        // Output waits in the engine's log while the agent is down.
        const LogLimits logs = draft.spec.logs.disabled ? LogLimits{0, 0} : draft.spec.logs;
        const std::int64_t size = std::max<std::int64_t>(logs.file_size_bytes_max, 2'000'000);
        options.emplace("max-file", std::to_string(std::max<std::int64_t>(logs.files_max, 2)));
        options.emplace("max-size", std::to_string(size));
    }
    draft.host["LogConfig"] = ConfigValue::Object{{"Type", type}, {"Config", options}};
    draft.order.copies_output = type != "none";
}

}  // namespace drover::drivers
