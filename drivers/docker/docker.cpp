#include "drivers/docker/docker.hpp"

#include <cstdlib>
#include <utility>

#include "drivers/docker/network_joiner.hpp"

namespace drover::drivers {
namespace {

constexpr const char* driver_name = "docker";
constexpr const char* default_socket = "unix:///var/run/docker.sock";

std::string variable_or_empty(const char* name) {
    const char* configured = std::getenv(name);
    return configured == nullptr ? "" : configured;
}

// Without an `endpoint` option, DOCKER_HOST and DOCKER_CERT_PATH apply, as in the Docker CLI.
RuntimeAddress read_address(ConfigReader& reader, const Config& options,
                            std::vector<std::string>& warnings) {
    const auto endpoint = reader.text("endpoint");
    const std::string configured = endpoint.value_or(variable_or_empty("DOCKER_HOST"));
    RuntimeAddress address =
        address_in(reader, "endpoint", configured.empty() ? default_socket : configured);
    reader.accept("tls");
    address.authority = text_in(options, {"tls", "ca"});
    address.certificate = text_in(options, {"tls", "cert"});
    address.key = text_in(options, {"tls", "key"});
    if (address.uses_tls() && address.host.empty()) {
        warnings.emplace_back("tls has no effect, because the endpoint is a unix socket");
        return {.socket = address.socket};
    }
    if (address.certificate.empty() != address.key.empty()) {
        reader.refuse("tls", "must name both cert and key, or neither");
    }
    const std::string folder = variable_or_empty("DOCKER_CERT_PATH");
    if (!endpoint && !address.host.empty() && !address.uses_tls() && !folder.empty()) {
        address.authority = folder + "/ca.pem";
        address.certificate = folder + "/cert.pem";
        address.key = folder + "/key.pem";
    }
    return address;
}

std::vector<ClientOption> legacy_client_options() {
    return {{"docker.endpoint", "endpoint"},
            {"docker.auth.config", "auth.config"},
            {"docker.auth.helper", "auth.helper"},
            {"docker.tls.ca", "tls.ca"},
            {"docker.tls.cert", "tls.cert"},
            {"docker.tls.key", "tls.key"},
            {"docker.cleanup.image", "gc.image"},
            {"docker.cleanup.image.delay", "gc.image_delay"},
            {"docker.cleanup.container", "gc.container"},
            {"docker.volumes.enabled", "volumes.enabled"},
            {"docker.volumes.selinuxlabel", "volumes.selinuxlabel"},
            {"docker.privileged.enabled", "allow_privileged"},
            {"docker.caps.allowlist", "allow_caps"},
            {"docker.caps.whitelist", "allow_caps"},
            {"docker.nvidia_runtime", "nvidia_runtime"}};
}

}  // namespace

Result<PluginOptions> docker_options_of(const Config& options) {
    ConfigReader reader{"plugin \"docker\"", options};
    PluginOptions read;
    read_plugin(reader, options, read);
    read.containers.address = read_address(reader, options, read.containers.warnings);
    ContainerPolicy& policy = read.policy;
    if (reader.has("allow_runtimes")) policy.runtimes = reader.texts("allow_runtimes");
    policy.gpu_runtime = reader.text("nvidia_runtime").value_or("nvidia");
    policy.pids_limit = reader.number("pids_limit").value_or(0);
    policy.oom_score_adjustment = reader.number("oom_score_adj").value_or(0);
    policy.name_attempts =
        reader.number("container_exists_attempts").value_or(policy.name_attempts);
    policy.logging_type = "json-file";
    policy.sizes_json_log = true;
    reader.accept("logging");
    for (const Config& block : blocks_in(options, "logging")) {
        ConfigReader logging{"logging", block};
        policy.logging_type = logging.text("type").value_or(policy.logging_type);
        for (const auto& [name, value] : logging.pairs("config")) {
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
             {"tls",
              Form::block,
              true,
              {{"ca", Form::text}, {"cert", Form::text}, {"key", Form::text}}},
             {"nvidia_runtime", Form::text},
             {"infra_image", Form::text, false},
             {"infra_image_pull_timeout", Form::text, false},
             {"container_exists_attempts", Form::text},
             {"windows_allow_insecure_container_admin", Form::truth, false}}) {
        options.push_back(option);
    }
    return {.name = driver_name,
            .options = std::move(options),
            .client_options = legacy_client_options(),
            .check = check_options<docker_options_of>,
            .make = make_driver<Docker, docker_options_of>};
}

Docker::Docker(PluginOptions options)
    : ContainerDriver{driver_name, std::move(options.containers)},
      policy_{std::move(options.policy)} {}

Result<ContainerSpec> Docker::order_of(const TaskSpec& spec) const {
    ContainerBuilder builder{"task \"" + spec.task + "\": docker config", spec, policy_};
    read_shared_keys(builder);
    const auto attempts = builder.reader.number("container_exists_attempts");
    builder.order.name_attempts = static_cast<int>(
        std::clamp<std::int64_t>(attempts.value_or(policy_.name_attempts), 1, 100));
    if (spec.limits.has_gpu && !builder.host.contains("Runtime")) {
        builder.host["Runtime"] = policy_.gpu_runtime;
    }
    const std::string isolation = builder.reader.text("isolation").value_or("");
    if (!isolation.empty() && isolation != "default") {
        builder.reader.refuse("isolation", "is for Windows; remove it");
    }
    builder.order.advertises_ipv6 = builder.reader.truth("advertise_ipv6_address").value_or(false);
    if (std::exchange(builder.order.image.any_certificate, false)) {
        builder.order.warnings.emplace_back(
            "\"auth.tls_verify\" has no effect: name the registry in Docker's insecure-registries");
    }
    return builder.take_spec();
}

Result<void> Docker::enter_network(const TaskSpec& spec, ContainerSpec& order,
                                   const std::string& folder) {
    // Docker rejects a host name for a container that joins another container's network, and uses
    // that container's name instead. So the helper gets the host name.
    const auto name = order.body.extract("Hostname");
    auto joiner = start_network_joiner(engine(), spec, order.image.name, folder,
                                       name ? text_in(name.mapped(), {}) : "");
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
    if (policy_.volumes) attributes["driver.docker.volumes.enabled"] = "true";
    if (policy_.privileged) attributes["driver.docker.privileged.enabled"] = "true";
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
    const auto bridge = describe("/networks/bridge").value_or(ConfigValue{});
    const auto& ranges = list_in(bridge, {"IPAM", "Config"});
    if (!ranges.empty()) {
        const std::string gateway = text_in(ranges.front(), {"Gateway"});
        if (!gateway.empty()) attributes["driver.docker.bridge_ip"] = gateway;
    }
    return found;
}

}  // namespace drover::drivers
