// Reads a container's image, command, environment, labels and logging from the task's config.
#include "drivers/shared/container/container_builder.hpp"
#include "drivers/shared/container/container_labels.hpp"
#include "drivers/shared/container/container_watch.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::drivers {

void read_image(ContainerBuilder& builder) {
    ConfigReader& reader = builder.reader;
    ImageRequest& image = builder.order.image;
    image.name = reader.text("image").value_or("");
    for (const std::string scheme : {"https://", "http://", "docker://"}) {
        if (image.name.starts_with(scheme)) image.name.erase(0, scheme.size());
    }
    if (image.name.empty()) reader.refuse("image", "is required: what the container is made of");
    if (image.name.starts_with("oci-archive:") || image.name.starts_with("docker-archive:")) {
        reader.refuse("image", "must be the image's name; name its archive in \"load\"");
    }
    image.archive = reader.text("load").value_or("");
    image.archive_root = builder.spec.task_dir + "/local";
    image.force_pull = reader.truth("force_pull").value_or(false);
    image.login_may_fail = reader.truth("auth_soft_fail").value_or(false);
    image.pull_timeout = reader.duration("image_pull_timeout");
    for (const Config& block : builder.blocks("auth")) {
        ConfigReader login = builder.reader_of("auth", block);
        image.login = RegistryLogin{
            login.text("username").value_or(""), login.text("password").value_or(""),
            login.text("email").value_or(""), login.text("server_address").value_or("")};
        image.any_certificate = !login.truth("tls_verify").value_or(true);
        builder.finish(login);
        // Job templates leave an empty auth block if no credentials are needed.
        if (image.login->user.empty() && image.login->password.empty()) image.login.reset();
    }
}

void read_program(ContainerBuilder& builder) {
    ConfigReader& reader = builder.reader;
    const TaskSpec& spec = builder.spec;
    builder.config["Image"] = builder.order.image.name;
    std::vector<std::string> command = builder.texts("command");
    const auto arguments = builder.texts("args");
    command.insert(command.end(), arguments.begin(), arguments.end());
    if (!command.empty()) builder.config["Cmd"] = list_of(command);
    builder.copy_texts("entrypoint", builder.config, "Entrypoint");
    builder.copy_text("work_dir", builder.config, "WorkingDir");
    builder.copy_bool("interactive", builder.config, "OpenStdin");
    builder.order.has_terminal = reader.truth("tty").value_or(false);
    builder.config["Tty"] = builder.order.has_terminal;
    builder.copy_bool("init", builder.host, "Init");
    // The runtime uses these two when it stops the container itself, as at its own restart.
    if (const int number = stop_signal(spec.kill_signal, 0); number != 0)
        builder.config["StopSignal"] = signal_parameter(number);
    builder.config["StopTimeout"] = std::int64_t{
        std::chrono::ceil<std::chrono::seconds>(
            std::clamp<Duration>(spec.kill_timeout, Duration{}, std::chrono::years{10}))
            .count()};
    if (!spec.user.empty()) builder.config["User"] = spec.user;
    ConfigValue::List environment;
    for (const auto& [name, value] : spec.environment) {
        environment.emplace_back(name + "=" + value);
    }
    builder.config["Env"] = std::move(environment);
    ConfigValue::Object labels = object_of(builder.pairs("labels"));
    for (auto& [name, value] : labels_of(spec, builder.policy.extra_labels)) labels[name] = value;
    builder.config["Labels"] = std::move(labels);
    for (const Config& block : builder.blocks("healthchecks")) {
        ConfigReader checks = builder.reader_of("healthchecks", block);
        if (checks.truth("disable").value_or(false)) {
            builder.config["Healthcheck"] =
                ConfigValue::Object{{"Test", ConfigValue::List{"NONE"}}};
        }
        builder.finish(checks);
    }
}

void read_logging(ContainerBuilder& builder) {
    std::string type = builder.policy.logging_type;
    ConfigValue::Object options = builder.policy.logging_options;
    for (const Config& block : builder.blocks("logging")) {
        ConfigReader logging = builder.reader_of("logging", block);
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
        builder.finish(logging);
    }
    if (type.empty()) return;
    if (type == "json-file" && builder.policy.sizes_json_log) {
        // The runtime's log buffers output while the agent is down, so size it like the task's
        // logs.
        const LogLimits logs = builder.spec.logs.disabled ? LogLimits{0, 0} : builder.spec.logs;
        const std::int64_t size = std::max<std::int64_t>(logs.file_size_bytes_max, 2'000'000);
        options.emplace("max-file", std::to_string(std::max<std::int64_t>(logs.files_max, 2)));
        options.emplace("max-size", std::to_string(size));
    }
    builder.host["LogConfig"] = ConfigValue::Object{{"Type", type}, {"Config", options}};
    builder.order.copies_output = type != "none";
}

}  // namespace drover::drivers
