#include "sim/model/access/required_fields.hpp"

#include <google/protobuf/message.h>
#include <map>
#include <utility>

#include "engine/base/ensure.hpp"

namespace drover::sim::model::access {
namespace {

constexpr std::pair<std::string_view, std::string_view> required_by_type[]{
    {"Allocation", "namespace eval_id name node_id job_id job_create_index task_group metrics"},
    {"AllocState", "value time"},
    {"RescheduleTracker", "last_reschedule"},
    {"RescheduleEvent", "reschedule_time prev_alloc_id prev_node_id"},
    {"AllocatedResources", "tasks"},
    {"AllocatedTaskResources", "task cpu memory"},
    {"AllocatedDeviceResource", "vendor type name device_ids"},
    {"AllocatedSharedResources", ""},
    {"PortMapping", "label value host_ip"},
    {"VolumeBinding", "request volume_id"},
    {"CsiBinding", "volume_id plugin_id usage"},
    {"Job", "namespace id name type status submit_time job_modify_index"},
    {"JobSummary", "namespace job_id"},
    {"TaskGroupSummary", "group"},
    {"PeriodicLaunch", "namespace job_id launch"},
    {"Deployment",
     "namespace job_id job_create_index job_modify_index job_spec_modify_index eval_priority "
     "status status_description"},
    {"DeploymentState", "group"},
    {"Node",
     "name datacenter node_pool computed_class status status_updated_at scheduling_eligibility "
     "events"},
    {"NodeEvent", "message subsystem timestamp create_index"},
    {"DrainMetadata", "started_at updated_at status"},
    {"ServiceRegistration", "id service_name namespace node_id datacenter job_id alloc_id health"},
    {"HostVolume", "namespace name node_id node_pool state"},
    {"HostVolumeClaim",
     "namespace job_id task_group_name alloc_id alloc_name volume_id volume_name"},
    {"CsiVolume", "namespace id external_id plugin_id"},
    {"CsiAttachment", "namespace volume_id node_id"},
    {"CsiClaim", "alloc_name usage"},
    {"CsiNode", "id"},
    {"CsiInfo", "plugin_id alloc_id task health_description update_time"},
};

struct Requirements {
    std::vector<const google::protobuf::FieldDescriptor*> fields, parts;
};
using RequirementsByType = std::map<const google::protobuf::Descriptor*, Requirements>;

RequirementsByType resolve_requirements(const google::protobuf::FileDescriptor& file) {
    RequirementsByType all;
    for (const auto& [name, fields] : required_by_type) {
        const auto* const type =
            file.pool()->FindMessageTypeByName(file.package() + "." + std::string{name});
        ENSURE(type != nullptr);
        Requirements& own = all[type];
        for (const std::string_view field : words_of(fields)) {
            own.fields.push_back(type->FindFieldByName(std::string{field}));
            ENSURE(own.fields.back() != nullptr);
        }
    }
    for (auto& [type, own] : all) {
        for (int i = 0; i < type->field_count(); ++i) {
            if (all.contains(type->field(i)->message_type())) own.parts.push_back(type->field(i));
        }
    }
    return all;
}

}  // namespace

std::string missing_field(const Message& object) {
    static const RequirementsByType all = resolve_requirements(*object.GetDescriptor()->file());
    const auto own = all.find(object.GetDescriptor());
    if (own == all.end()) return {};
    const google::protobuf::Reflection& reflection = *object.GetReflection();
    const auto size_of = [&](const auto* field) {
        return field->is_repeated() ? reflection.FieldSize(object, field)
                                    : int{reflection.HasField(object, field)};
    };
    for (const auto* const field : own->second.fields) {
        if (size_of(field) == 0) return field->name();
    }
    for (const auto* const part : own->second.parts) {
        for (int i = 0; i < size_of(part); ++i) {
            const std::string inner =
                missing_field(part->is_repeated() ? reflection.GetRepeatedMessage(object, part, i)
                                                  : reflection.GetMessage(object, part));
            if (!inner.empty()) return part->name() + "." + inner;
        }
    }
    return {};
}

}  // namespace drover::sim::model::access
