#include "engine/migration/nomad_node.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/migration/bolt.hpp"
#include "engine/migration/message_pack.hpp"
#include "engine/migration/volumes.hpp"
#include "engine/schema/status_values.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::migration {
namespace {

NomadHelper helper_in(const Json& json) { return {number_in(json, "Pid"), text_in(json, "Addr")}; }

class AllocationReader {
public:
    explicit AllocationReader(const BoltEntry& bucket) : bucket_{bucket} {}

    Result<NomadAllocation> read() {
        Json record = stored("alloc", "Alloc");
        const auto job = status_.and_then([&] { return read_job(member(record, "Job")); });
        if (!job) return tl::unexpected{job.error()};
        add_client_fields(record);
        auto row = read_allocation(record, *job);
        if (!row) return tl::unexpected{row.error()};
        NomadAllocation one{std::move(*row), *job};
        const schema::TaskGroup& group = *state::indexed_group(*job, one.row.task_group());
        for (const schema::Task& task : group.tasks()) {
            NomadTask& found = one.tasks[task.name()] = read_task(task.name());
            found.identities["default"] = text_in(member(record, "SignedIdentities"), task.name());
            const bool runs = text_in(member(member(record, "TaskStates"), task.name()), "State") ==
                              stored_text(schema::TaskStatus::running);
            if (can_adopt_tasks_of(task.driver())) continue;
            found.has_handle = false;
            if (runs)
                return fail(Errc::unsupported, "Drover cannot adopt tasks of the driver " +
                                                   task.driver() + "; stop the job " +
                                                   drover::quoted((*job)->id()) +
                                                   " with Nomad first");
        }
        for (const Json list = stored("alloc_identities", "Identities");
             const Json& identity : items_of(list)) {
            if (const auto task = one.tasks.find(text_in(identity, "WorkloadIdentifier"));
                task != one.tasks.end())
                task->second.identities[text_in(identity, "IdentityName")] =
                    text_in(identity, "JWT");
        }
        add_mounts(group, one);
        return status_.map([&] { return std::move(one); });
    }

private:
    Json decoded(std::string_view bytes) {
        auto json = bytes.empty() ? Json{} : parse_message_pack(bytes);
        if (!json) status_ = tl::unexpected{json.error()};
        return std::move(json).value_or(Json{});
    }

    Json stored(const char* key, const char* name) {
        return member(decoded(bucket_[key].value), name);
    }

    void add_client_fields(Json& record) {
        constexpr std::string_view prefix = "task-";
        Json::Object states;
        for (const BoltEntry& task : bucket_.entries) {
            if (task.key.starts_with(prefix))
                states.emplace_back(task.key.substr(prefix.size()),
                                    decoded(task["task_state"].value));
        }
        record.set("TaskStates", std::move(states));
        record.set("NetworkStatus", stored("network_status", "NetworkStatus"));
        if (Json health = stored("deploy_status", "DeploymentStatus"); health.object() != nullptr) {
            health.set("Canary", truth_in(member(record, "DeploymentStatus"), "Canary"));
            record.set("DeploymentStatus", std::move(health));
        }
    }

    NomadTask read_task(const std::string& name) {
        const Json local = decoded(bucket_["task-" + name]["local_state"].value);
        const Json &handle = member(local, "TaskHandle"), &hooks = member(local, "Hooks");
        const Json driver = decoded(text_in(handle, "DriverState"));
        const Json& isolation = member(member(handle, "Config"), "NetworkIsolation");
        NomadTask task{!handle.is_null(),
                       truth_in(member(hooks, "artifacts"), "PrestartDone"),
                       number_in(driver, "Pid"),
                       text_in(driver, "ContainerID"),
                       text_in(member(isolation, "Labels"), "docker_sandbox_container_id"),
                       text_in(member(isolation, "HostsConfig"), "Hostname")};
        (task.container.empty() ? task.executor : task.container_logger) =
            helper_in(member(driver, "ReattachConfig"));
        const std::string monitor =
            text_in(member(member(hooks, "logmon"), "Data"), "reattach_config");
        task.log_monitor = helper_in(schema::parse_json(monitor).value_or(Json{}));
        const Json& network = member(local, "DriverNetwork");
        if (!text_in(network, "IP").empty()) {
            task.network.set_address(repaired_utf8(text_in(network, "IP")));
            task.network.set_is_advertised(truth_in(network, "AutoAdvertise"));
            for (const auto& [label, port] : members_of(member(network, "PortMap"))) {
                schema::IntPair& pair = *task.network.add_ports();
                pair.set_key(repaired_utf8(label));
                pair.set_value(port.integer() != nullptr ? *port.integer() : 0);
            }
        }
        task.network_namespace = text_in(isolation, "Path");
        for (const auto& [key, value] : members_of(member(member(handle, "Config"), "Env"))) {
            if (value.text() != nullptr) task.environment[key] = *value.text();
        }
        return task;
    }

    void add_mounts(const schema::TaskGroup& group, NomadAllocation& one) {
        const Json volumes = stored("alloc_volume", "State");
        for (const schema::VolumeRequest& request : group.volumes()) {
            const Json& mount = member(member(volumes, "CSIVolumes"), request.name());
            if (member(mount, "MountInfo").is_null()) continue;
            one.mounts.push_back({csi_binding_of(one.row, request, text_in(mount, "PluginID")),
                                  text_in(mount, "VolumeExternalID")});
            *one.row.mutable_allocated_resources()->mutable_shared()->add_volumes() =
                one.mounts.back().binding;
        }
    }

    const BoltEntry& bucket_;
    Result<void> status_;
};

}  // namespace

bool can_adopt_tasks_of(std::string_view driver) {
    return driver == "docker" || driver == "exec" || driver == "raw_exec" || driver == "java" ||
           driver == "qemu";
}

Result<NomadNode> read_nomad_node(std::string_view file) {
    const auto root = read_bolt(file);
    if (!root) return tl::unexpected{root.error()};
    if ((*root)["meta"]["version"].value != "3")
        return fail(Errc::unsupported, "its format is not 3, which Nomad 1.3 to 1.11 write");
    NomadNode node{{}, parse_message_pack((*root)["nodemeta"]["meta"].value).value_or(Json{})};
    for (const BoltEntry& bucket : (*root)["allocations"].entries) {
        if (bucket["alloc"].value.empty()) continue;  // Nomad leaves such buckets behind
        auto one = AllocationReader{bucket}.read();
        if (!one)
            return fail(one.error().code,
                        "allocation " + clean_text(bucket.key, 36) + ": " + one.error().message);
        node.allocations.push_back(std::move(*one));
    }
    return node;
}

}  // namespace drover::migration
