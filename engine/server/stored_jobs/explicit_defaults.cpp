#include "engine/server/stored_jobs/explicit_defaults.hpp"

#include <algorithm>

namespace drover::server {
namespace {

template <class List, class Keep>
void keep_in_each(List& written, const List& stored, Keep keep) {
    for (int i = 0; i < std::min(written.size(), stored.size()); ++i) keep(written[i], stored[i]);
}

void keep_in_check(schema::ServiceCheck& check, const schema::ServiceCheck& stored,
                   const std::string& task_of_service) {
    if (check.task_name().empty() && !task_of_service.empty() &&
        stored.task_name() == task_of_service)
        check.set_task_name(task_of_service);
}

void keep_in_upstream(schema::ConsulUpstream& upstream, const schema::ConsulUpstream& stored) {
    if (!upstream.mesh_gateway().mode().empty() || !stored.mesh_gateway().mode().empty()) return;
    upstream.clear_mesh_gateway();
    if (stored.has_mesh_gateway()) *upstream.mutable_mesh_gateway() = stored.mesh_gateway();
}

void keep_in_service(schema::Service& service, const schema::Service& stored) {
    if (service.cluster().empty() && stored.cluster() == "default") service.set_cluster("default");
    if (service.has_weights()) {
        schema::ServiceWeights& weights = *service.mutable_weights();
        if (weights.passing() == 0 && stored.weights().passing() == 1) weights.set_passing(1);
        if (weights.warning() == 0 && stored.weights().warning() == 1) weights.set_warning(1);
    }
    keep_in_each(*service.mutable_checks(), stored.checks(), [&](auto& check, const auto& before) {
        keep_in_check(check, before, service.task_name());
    });
    if (service.connect().sidecar_service().has_proxy())
        keep_in_each(*service.mutable_connect()
                          ->mutable_sidecar_service()
                          ->mutable_proxy()
                          ->mutable_upstreams(),
                     stored.connect().sidecar_service().proxy().upstreams(), keep_in_upstream);
}

// Nomad stores a map in a driver's configuration like a block, which is a list of one object.
void keep_in_setting(schema::ValuePair& setting, const schema::ValuePair& stored) {
    const auto& blocks = stored.value().list().items();
    if (setting.key() == stored.key() && setting.value().has_object() && blocks.size() == 1 &&
        blocks[0].SerializeAsString() == setting.value().SerializeAsString())
        setting = stored;
}

}  // namespace

void keep_explicit_defaults(schema::TaskGroup& group, const schema::TaskGroup& stored) {
    const schema::Consul& consul = stored.consul();
    if (!group.has_consul() && consul.cluster() == "default" && consul.namespace_().empty() &&
        consul.partition().empty())
        *group.mutable_consul() = consul;
    if (group.has_disconnect() && !group.disconnect().has_replace() &&
        stored.disconnect().replace())
        group.mutable_disconnect()->set_replace(true);
    keep_in_each(*group.mutable_services(), stored.services(), keep_in_service);
}

void keep_explicit_defaults(schema::Task& task, const schema::Task& stored) {
    if (task.has_vault() && task.vault().change_signal().empty() &&
        stored.vault().change_signal() == "SIGHUP")
        task.mutable_vault()->set_change_signal("SIGHUP");
    keep_in_each(*task.mutable_services(), stored.services(), keep_in_service);
    keep_in_each(*task.mutable_config(), stored.config(), keep_in_setting);
}

}  // namespace drover::server
