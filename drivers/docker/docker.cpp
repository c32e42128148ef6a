#include "drivers/docker/docker.hpp"

#include <cstdlib>
#include <utility>

#include "drivers/docker/network_joiner.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "docker";
constexpr const char* usual_socket = "unix:///var/run/docker.sock";

std::string usual_endpoint() {
    const char* told = std::getenv("DOCKER_HOST");
    return told != nullptr && *told != '\0' ? told : usual_socket;
}

// Devices reach a task as variables, which this runtime of Docker's understands.
bool has_gpu(const TaskSpec& spec) {
    return std::any_of(spec.environment.begin(), spec.environment.end(), [](const auto& one) {
        return one.first == "NVIDIA_VISIBLE_DEVICES" && !one.second.empty() &&
               one.second != "void" && one.second != "none";
    });
}

}  // namespace

Result<PluginOptions> docker_options_of(const Config& options) {
    ConfigReader reader{"plugin \"docker\"", options};
    PluginOptions read;
    read_plugin(reader, options, read);
    const auto endpoint = reader.text("endpoint");
    read.containers.socket = socket_in(reader, "endpoint", endpoint ? *endpoint : usual_endpoint());
    ContainerPolicy& policy = read.policy;
    if (auto runtimes = reader.texts("allow_runtimes"); !runtimes.empty()) {
        policy.runtimes = std::move(runtimes);
    }
    policy.gpu_runtime = reader.text("nvidia_runtime").value_or("nvidia");
    policy.pids_limit = reader.number("pids_limit").value_or(0);
    policy.oom_score_adjustment = reader.number("oom_score_adj").value_or(0);
    policy.logging_type = "json-file";
    policy.logging_options = {{"max-file", "2"}, {"max-size", "2m"}};
    reader.accept("logging");
    for (const Config& block : blocks_in(options, "logging")) {
        ConfigReader logging{"logging", block};
        const std::string type = logging.text("type").value_or(policy.logging_type);
        if (type != policy.logging_type) policy.logging_options.clear();
        policy.logging_type = type;
        for (const auto& [name, value] : object_in(block, {"config"})) {
            policy.logging_options[name] = value;
        }
    }
    if (auto finished = reader.finish(); !finished) return tl::unexpected{finished.error()};
    return read;
}

DriverKind docker::kind() {
    using Form = DriverOption::Form;
    std::vector<DriverOption> options = common_plugin_options();
    for (const DriverOption& option : std::initializer_list<DriverOption>{
             {"endpoint", Form::text},
             {"allow_runtimes", Form::texts},
             {"pids_limit", Form::text},
             {"oom_score_adj", Form::text},
             {"logging", Form::block, true, {{"type", Form::text}, {"config", Form::named_texts}}},
             {"tls", Form::block, false},
             {"nvidia_runtime", Form::text},
             {"infra_image", Form::text, false},
             {"infra_image_pull_timeout", Form::text, false},
             {"container_exists_attempts", Form::text, false},
             {"windows_allow_insecure_container_admin", Form::truth, false}}) {
        options.push_back(option);
    }
    return {.name = driver_name,
            .options = std::move(options),
            .check = [](const Config& told) -> Result<void> {
                return docker_options_of(told).map([](const PluginOptions&) {});
            },
            .make = [](const Config& told) -> std::unique_ptr<Driver> {
                // The agent has refused invalid options by now.
                return std::make_unique<Docker>(docker_options_of(told).value_or(PluginOptions{}));
            }};
}

Docker::Docker(PluginOptions options)
    : ContainerDriver{driver_name, std::move(options.containers)},
      policy_{std::move(options.policy)} {}

Result<ContainerOrder> Docker::order_of(const TaskSpec& spec) const {
    TaskDraft draft{"task \"" + spec.task + "\": docker config", spec, policy_};
    read_shared_keys(draft);
    const auto attempts = draft.reader.number("container_exists_attempts");
    draft.order.name_attempts =
        static_cast<int>(std::clamp<std::int64_t>(attempts.value_or(5), 1, 100));
    if (has_gpu(spec) && !draft.host.contains("Runtime")) {
        draft.host["Runtime"] = policy_.gpu_runtime;
    }
    const std::string isolation = draft.reader.text("isolation").value_or("");
    if (!isolation.empty() && isolation != "default") {
        draft.reader.refuse("isolation", "is for Windows; remove it");
    }
    draft.accept_idle("advertise_ipv6_address", "services get the address of the group's network");
    if (std::exchange(draft.order.image.any_certificate, false)) {
        draft.order.warnings.emplace_back(
            "\"auth.tls_verify\" has no effect: name the registry in Docker's insecure-registries");
    }
    return draft.take_order();
}

Result<void> Docker::enter_network(const TaskSpec& spec, ContainerOrder& order,
                                   const std::string& folder) {
    auto joiner = start_network_joiner(engine(), spec, order.image.name, folder);
    if (!joiner) return tl::unexpected{joiner.error()};
    auto& host = std::get<ConfigValue::Object>(order.body["HostConfig"].value);
    host["NetworkMode"] = "container:" + *joiner;
    return {};
}

void Docker::remove_network_helpers(const TaskSpec& spec) {
    if (!spec.network.namespace_path.empty()) remove_network_joiners(engine(), spec);
}

DriverFingerprint Docker::fingerprint() {
    using Health = DriverFingerprint::Health;
    const auto version = describe("/version");
    if (!version) return {Health::undetected, version.error().message, {}};
    DriverFingerprint found{Health::healthy, "Healthy", {}};
    auto& attributes = found.attributes;
    attributes["driver.docker"] = "1";
    attributes["driver.docker.version"] = text_in(*version, {"Version"});
    attributes["driver.docker.os_type"] = text_in(*version, {"Os"});
    if (policy_.volumes) attributes["driver.docker.volumes.enabled"] = "1";
    if (policy_.privileged) attributes["driver.docker.privileged.enabled"] = "enabled";
    if (policy_.pids_limit > 0) {
        attributes["driver.docker.pids.limit"] = std::to_string(policy_.pids_limit);
    }
    const auto info = describe("/info");
    if (!info) return {Health::unhealthy, info.error().message, std::move(attributes)};
    std::string runtimes;
    for (const auto& [name, runtime] : object_in(*info, {"Runtimes"})) {
        runtimes += (runtimes.empty() ? "" : ",") + name;
    }
    attributes["driver.docker.runtimes"] = runtimes;
    const auto bridge = describe("/networks/bridge");
    const auto& ranges = list_in(bridge.value_or(ConfigValue{}), {"IPAM", "Config"});
    if (!ranges.empty()) {
        const std::string gateway = text_in(ranges.front(), {"Gateway"});
        if (!gateway.empty()) attributes["driver.docker.bridge_ip"] = gateway;
    }
    return found;
}

}  // namespace drover::drivers
