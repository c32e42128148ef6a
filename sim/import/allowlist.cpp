// See allowlist.hpp.
#include "sim/import/allowlist.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <vector>

#include "engine/base/strings.hpp"

namespace drover::sim {
namespace {

using google::protobuf::FieldDescriptor;

// A block is kept if its type is listed. It keeps its numbers and Booleans, and the named fields.
constexpr std::pair<std::string_view, std::string_view> allowed_fields[]{
    {"Job", "namespace id name type datacenters node_pool parent_id status"},
    {"JobVersionTag", "name"},
    {"TaskGroup", "name"},
    {"UpdateStrategy", "health_check"},
    {"PeriodicConfig", "spec specs spec_type"},
    {"ParameterizedJobConfig", "payload meta_required meta_optional"},
    {"ReschedulePolicy", "delay_function"},
    {"DisconnectStrategy", "reconcile"},
    {"MigrateStrategy", "health_check"},
    {"EphemeralDisk", ""},
    {"Constraint", "l_target r_target operand"},
    {"Affinity", "l_target r_target operand"},
    {"Spread", "attribute"},
    {"SpreadTarget", "value"},
    {"VolumeRequest", "name type source access_mode attachment_mode"},
    {"ScalingPolicy", "id namespace type"},
    {"Task", "name driver"},
    {"TaskLifecycle", "hook"},
    {"TaskSchedule", ""},
    {"TaskScheduleCron", "start end"},
    {"RestartPolicy", "mode"},
    {"LogConfig", ""},
    {"Resources", ""},
    {"NUMAResource", "affinity devices"},
    {"RequestedDevice", "name"},
    {"NetworkResource", "mode device cidr ip"},
    {"Port", "label host_network"},
    {"PortMapping", "label host_ip"},
    {"Service", "name port_label task_name on_update provider cluster"},
    {"ServiceCheck", "port_label task_name on_update"},
    {"CheckRestart", ""},
    {"JobSummary", "job_id namespace summary children"},
    {"PeriodicLaunch", "namespace job_id"},

    {"Node",
     "id datacenter name attributes node_class node_pool scheduling_eligibility status "
     "reserved_resources drain_strategy"},
    {"NodeResources", "cpu memory disk processors"},
    {"NodeNetworkResource", "mode device"},
    {"NodeNetworkAddress", "family alias address reserved_ports"},
    {"NodeDeviceResource", "vendor type name attributes"},
    {"NodeDevice", "id locality"},
    {"DrainMetadata", "status"},
    {"DriverInfo", "name"},
    {"HostVolumeInfo", "name"},
    {"HostVolume", "namespace id name node_pool node_id requested_capabilities state"},
    {"HostVolumeOperation", "id capabilities"},
    {"HostVolumeClaim",
     "id namespace job_id task_group_name alloc_id alloc_name volume_id volume_name"},
    {"TaskCSIPluginConfig", "id type"},
    {"CsiVolume", "namespace id uid plugin_id topologies requested_capabilities"},
    {"CsiBinding", "volume_id plugin_id"},
    {"CsiUsage", "access_mode attachment_mode"},
    {"CsiAttachment", "namespace volume_id node_id controller_id"},
    {"CsiClaim", "alloc_id alloc_name"},
    {"CsiNode", "id"},
    {"CsiInfo", "plugin_id alloc_id task provider controller_info"},
    {"CsiNodeInfo", "accessible_topology"},
    {"VolumeBinding", "request volume_id"},
    {"HostNetworkInfo", "name reserved_ports"},

    {"Allocation",
     "id namespace eval_id name node_id node_name job_id task_group desired_status client_status "
     "alloc_states deployment_id followup_eval_id previous_allocation next_allocation "
     "reschedule_tracker preempted_allocations preempted_by_allocation"},
    {"AllocatedResources", "task_lifecycles"},
    {"AllocatedTaskResources", "task cpu memory devices"},
    {"AllocatedSharedResources", ""},
    {"DesiredTransition", ""},
    {"AllocDeploymentStatus", ""},
    {"TaskState", "task state paused"},
    {"TaskEvent", "type"},
    {"AllocMetric",
     "node_pool nodes_available class_filtered constraint_filtered class_exhausted "
     "dimension_exhausted score_meta_data placement_scores"},
    {"AllocMetricPair", "key"},
    {"Evaluation",
     "id namespace type triggered_by job_id node_id deployment_id status next_eval previous_eval "
     "blocked_eval queued_allocations"},
    {"Deployment", "id namespace job_id status status_description"},
    {"DeploymentState", "group placed_canaries"},

    {"ServerInfo", "id name datacenter release"},
    {"Namespace", "name capabilities"},
    {"NodePool", "name scheduler_configuration"},
    {"SchedulerConfiguration", "scheduler_algorithm preemption_config"},
    {"AutopilotConfiguration", ""},
};

// Returns null for a type that is not listed.
const std::vector<std::string_view>* allowed_in(const google::protobuf::Descriptor& type) {
    static const auto by_type = [] {
        std::map<std::string_view, std::vector<std::string_view>> all;
        for (const auto& [name, fields] : allowed_fields)
            all[name] = split(fields, ' ', EmptyParts::skip);
        return all;
    }();
    const auto found = by_type.find(type.name());
    return found == by_type.end() ? nullptr : &found->second;
}

void clear_other_fields(google::protobuf::Message& message) {
    const auto* const allowed = allowed_in(*message.GetDescriptor());
    if (allowed == nullptr) return message.Clear();
    const google::protobuf::Reflection& access = *message.GetReflection();
    std::vector<const FieldDescriptor*> fields;
    access.ListFields(message, &fields);
    for (const FieldDescriptor* const field : fields) {
        const auto* const block = field->message_type();
        if (block == nullptr && field->cpp_type() != FieldDescriptor::CPPTYPE_STRING) continue;
        if (std::ranges::count(*allowed, field->name()) > 0) continue;
        if (block == nullptr || allowed_in(*block) == nullptr) {
            access.ClearField(&message, field);
        } else if (!field->is_repeated()) {
            clear_other_fields(*access.MutableMessage(&message, field));
        } else {
            for (int i = 0; i < access.FieldSize(message, field); ++i)
                clear_other_fields(*access.MutableRepeatedMessage(&message, field, i));
        }
    }
}

}  // namespace

void keep_allowed_fields(google::protobuf::Message& message) {
    message.DiscardUnknownFields();
    clear_other_fields(message);
}

}  // namespace drover::sim
