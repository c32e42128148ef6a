#include "engine/jobspec/connect/proxy_task.hpp"

#include <algorithm>
#include <map>

#include "engine/jobspec/canonicalise.hpp"
#include "engine/schema/objects/mesh.hpp"
#include "engine/schema/objects/services.hpp"

namespace drover::jobspec {
namespace {

void constrain(schema::Task& task, const std::string& attribute, const char* operand,
               const char* value) {
    schema::Constraint& constraint = *task.add_constraints();
    constraint.set_l_target("${attr." + attribute + "}");
    constraint.set_operand(operand);
    constraint.set_r_target(value);
}

schema::Value& add_setting(schema::Task& task, const char* key) {
    schema::ValuePair& pair = *task.add_config();
    pair.set_key(key);
    return *pair.mutable_value();
}

schema::Task envoy_task(const schema::TaskGroup& group, const schema::Service& service) {
    const auto uses = [&](const char* driver) {
        return std::ranges::count(group.tasks(), driver, &schema::Task::driver) != 0;
    };
    const bool is_sidecar = service.connect().has_sidecar_service();
    schema::Task task;
    task.set_name(schema::mesh_name(service));
    if (std::ranges::count(group.tasks(), task.name(), &schema::Task::name) != 0)
        task.mutable_name()->append("-envoy");
    task.set_kind(schema::mesh_kind(service));
    task.set_driver(uses("podman") && !uses("docker") ? "podman" : "docker");
    auto& arguments = *add_setting(task, "args").mutable_list();
    for (const char* const word :
         {"-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json", "-l", "${meta.connect.log_level}",
          "--concurrency", "${meta.connect.proxy_concurrency}", "--disable-hot-restart"})
        arguments.add_items()->set_text(word);
    add_setting(task, "image")
        .set_text(is_sidecar ? "${meta.connect.sidecar_image}" : "${meta.connect.gateway_image}");
    if (schema::is_on_host_network(group)) add_setting(task, "network_mode").set_text("host");
    if (is_sidecar) {
        task.mutable_lifecycle()->set_hook("prestart");
        task.mutable_lifecycle()->set_sidecar(true);
    }
    task.mutable_resources()->set_cpu(250);
    task.mutable_resources()->set_memory_mb(128);
    task.mutable_log_config()->set_max_files(2);
    task.mutable_log_config()->set_max_file_size_mb(2);
    task.set_shutdown_delay(5 * time_unit::second);
    const std::string cluster = schema::consul_cluster_of(service, group, nullptr);
    constrain(task, schema::cluster_attribute("consul", cluster), "semver", ">= 1.8.0");
    constrain(task, schema::cluster_attribute("consul", cluster, "grpc"), ">", "0");
    const schema::ConsulGatewayTLSConfig& tls = service.connect().gateway().ingress().tls();
    if (!tls.tls_min_version().empty() || !tls.tls_max_version().empty() ||
        !tls.cipher_suites().empty())
        constrain(task, schema::cluster_attribute("consul", cluster), "semver", ">= 1.11.2");
    return task;
}

template <class Pairs>
void merge_by_key(const Pairs& given, Pairs& into) {
    std::map<std::string, typename Pairs::value_type> all;
    for (const auto& pair : given) all.emplace(pair.key(), pair);
    for (const auto& pair : into) all.emplace(pair.key(), pair);
    into.Clear();
    for (auto& [key, pair] : all) into.Add(std::move(pair));
}

// As in Nomad, the block brings the defaults of an ordinary task.
void override_with(schema::SidecarTask& block, schema::Task& task) {
    canonicalise_resources(*block.mutable_resources());
    canonicalise_log_config(*block.mutable_log_config());
    for (schema::VolumeMount& mount : *block.mutable_volume_mounts()) {
        if (!mount.has_propagation_mode()) mount.set_propagation_mode("private");
    }
    block.set_shutdown_delay(block.shutdown_delay());
    if (!block.name().empty()) task.set_name(block.name());
    if (!block.driver().empty() && block.driver() != task.driver()) {
        task.set_driver(block.driver());
        task.clear_config();
    }
    merge_by_key(block.config(), *task.mutable_config());
    merge_by_key(block.env(), *task.mutable_env());
    merge_by_key(block.meta(), *task.mutable_meta());
    if (!block.user().empty()) task.set_user(block.user());
    if (!block.kill_signal().empty()) task.set_kill_signal(block.kill_signal());
    task.set_kill_timeout(block.kill_timeout());
    task.set_shutdown_delay(block.shutdown_delay());
    *task.mutable_resources() = block.resources();
    *task.mutable_log_config() = block.log_config();
    if (!block.volume_mounts().empty()) *task.mutable_volume_mounts() = block.volume_mounts();
    if (!block.identities().empty()) task.clear_identities();
    for (const schema::WorkloadIdentity& one : block.identities())
        *(one.name().empty() || one.name() == "default" ? task.mutable_identity()
                                                        : task.add_identities()) = one;
}

}  // namespace

const schema::Task& add_proxy_task(schema::TaskGroup& group, schema::Service& service) {
    if (schema::mesh_task_of(group, service) == nullptr)
        group.mutable_tasks()->Add(envoy_task(group, service));
    schema::Task& task =
        *std::ranges::find(*group.mutable_tasks(), schema::mesh_kind(service), &schema::Task::kind);
    if (service.connect().has_sidecar_task())
        override_with(*service.mutable_connect()->mutable_sidecar_task(), task);
    return task;
}

}  // namespace drover::jobspec
