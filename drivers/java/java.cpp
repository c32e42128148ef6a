#include "drivers/java/java.hpp"

#include <filesystem>

#include "drivers/shared/os/host_program.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "java";
constexpr const char* missing = "no java in the agent's PATH; install a Java runtime";

// Extracts the version from a line such as `openjdk version "17.0.15" 2025-04-15`.
std::string quoted(const std::string& line) {
    const std::size_t begin = line.find('"');
    if (begin == std::string::npos) return {};
    return line.substr(begin + 1, line.find('"', begin + 1) - begin - 1);
}

// Rejects the keys that need isolation, rather than silently ignoring them.
void refuse_isolation(ConfigReader& reader) {
    for (const char* key : {"pid_mode", "ipc_mode", "cap_add", "cap_drop"}) {
        if (reader.has(key)) reader.refuse(key, "needs an agent that runs as root and isolates");
    }
}

}  // namespace

Result<JavaOptions> java_options_of(const Config& options) {
    ConfigReader reader{"plugin \"java\"", options};
    JavaOptions read;
    read.isolation = read_isolation_options(reader);
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    return read;
}

DriverKind java::kind() {
    using Form = DriverOption::Form;
    return {.name = driver_name,
            .options = {{"default_pid_mode", Form::text},
                        {"default_ipc_mode", Form::text},
                        {"allow_caps", Form::texts}},
            .uses_chroot_env = true,
            .has_slow_fingerprint = true,
            .check = check_options<java_options_of>,
            .make = make_driver<Java, java_options_of>};
}

Java::Java(JavaOptions options)
    : ProcessDriver{driver_name, options.launch},
      options_{std::move(options)},
      isolates_{can_isolate().has_value()},
      program_{find_host_program("java")} {
    if (isolates_ && !program_.empty()) show_runtime();
}

// Mounts the Java installation into isolated tasks at the same path as on the host.
void Java::show_runtime() {
    program_ = real_path(program_);
    const std::string home = std::filesystem::path{program_}.parent_path().parent_path().string();
    auto& paths = options_.isolation.host_paths;
    const bool shown = std::ranges::any_of(paths, [&](const auto& path) {
        return path.first == path.second && home.starts_with(path.first + "/");
    });
    if (!shown && home.size() > 1) paths.emplace(home, home);
}

Result<void> Java::describe(const TaskSpec& spec, TaskOrder& order) const {
    ConfigReader reader{"task \"" + spec.task + "\": java config", spec.config};
    const auto jar = reader.text("jar_path").value_or("");
    const auto main_class = reader.text("class").value_or("");
    const auto class_path = reader.text("class_path").value_or("");
    const auto arguments = reader.texts("args");
    order.command = program_.empty() ? driver_name : program_;
    order.arguments = reader.texts("jvm_options");
    if (!class_path.empty()) order.arguments.insert(order.arguments.end(), {"-cp", class_path});
    if (!jar.empty()) order.arguments.insert(order.arguments.end(), {"-jar", jar});
    if (!main_class.empty()) order.arguments.push_back(main_class);
    order.arguments.insert(order.arguments.end(), arguments.begin(), arguments.end());
    if (jar.empty() && main_class.empty()) {
        reader.refuse("jar_path", "or \"class\" is required: what to run");
    }
    read_hard_limits(reader, order);
    if (isolates_) {
        order.directory = "/";
        order.isolation = read_isolation(reader, spec, options_.isolation);
        complete_isolated(order);
    } else {
        refuse_isolation(reader);
    }
    order.directory = reader.text("work_dir").value_or(order.directory);
    if (!order.directory.starts_with('/')) reader.refuse("work_dir", "must be an absolute path");
    return reader.finish();
}

Result<void> Java::allow(const TaskOrder&) const {
    return program_.empty() ? fail(Errc::unsupported, missing) : Result<void>{};
}

DriverFingerprint Java::fingerprint() {
    using Health = DriverFingerprint::Health;
    if (program_.empty()) return {Health::undetected, missing, {}};
    const std::string version_output = version_text(program_, "-version");
    if (version_output.empty())
        return {Health::undetected, program_ + " -version fails; repair it", {}};
    return {Health::healthy,
            "Healthy",
            {{"driver.java", "1"},
             {"driver.java.version", quoted(line_of(version_output, 0))},
             {"driver.java.runtime", line_of(version_output, 1)},
             {"driver.java.vm", line_of(version_output, 2)}}};
}

DriverCapabilities Java::capabilities() const {
    return {true, true, isolates_ ? "chroot" : "none"};
}

}  // namespace drover::drivers
