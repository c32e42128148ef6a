#include "engine/jobspec/effects.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <vector>

#include "engine/base/strings.hpp"
#include "engine/jobspec/field_map.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/options.pb.h"

namespace drover::jobspec {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// A message's fields as space-separated names, split by whether they have an effect. Fields that
// servers set, or that are only stored for display, count as having an effect.
struct Parts {
    std::string_view message;
    std::string_view working;
    std::string_view idle;
};

constexpr std::array table{
    Parts{"Job",
          "region namespace id name type priority all_at_once datacenters node_pool constraints "
          "affinities spreads task_groups update periodic parameterized_job reschedule migrate "
          "meta ui stop parent_id dispatched dispatch_idempotency_token payload nomad_token_id "
          "status status_description stable version submit_time create_index modify_index "
          "job_modify_index version_tag consul_namespace vault_namespace multiregion",
          ""},
    Parts{"TaskGroup",
          "name count constraints affinities spreads tasks volumes restart_policy disconnect "
          "reschedule_policy ephemeral_disk update migrate networks meta shutdown_delay "
          "max_run_duration stop_after_client_disconnect max_client_disconnect scaling "
          "prevent_reschedule_on_lost allow_overlap services consul",
          ""},
    Parts{
        "Task",
        "name driver user lifecycle config constraints affinities env resources restart_policy "
        "meta kill_timeout log_config artifacts templates dispatch_payload volume_mounts leader "
        "shutdown_delay kill_signal scaling_policies secrets identity identities schedule actions "
        "services vault consul csi_plugin_config kind",
        ""},
    Parts{"Service",
          "name tags canary_tags enable_tag_override port_label address_mode address checks "
          "check_restart meta canary_meta tagged_addresses task_name on_update identity "
          "weights provider cluster kind namespace connect",
          ""},
    Parts{"ServiceCheck",
          "name type command args path protocol port_label address_mode interval timeout "
          "initial_status notes tls_server_name tls_skip_verify header method check_restart "
          "grpc_service grpc_use_tls task_name success_before_passing failures_before_critical "
          "failures_before_warning body on_update expose",
          "advertise"},
    Parts{"Template",
          "source_path dest_path embedded_tmpl change_mode change_script change_signal once splay "
          "perms uid gid left_delim right_delim envvars err_missing_key wait rolling",
          "vault_grace"},
    Parts{
        "Vault",
        "role namespace cluster env disable_file change_mode change_signal allow_token_expiration",
        "policies"},
    Parts{"Secret", "name provider path config env", ""},
    Parts{"VolumeRequest",
          "name type source read_only sticky per_alloc access_mode attachment_mode mount_options",
          ""},
    Parts{"CSIMountOptions", "fs_type mount_flags", ""},
    Parts{"TaskCSIPluginConfig",
          "id type mount_dir stage_publish_base_dir health_timeout detach_fences", ""},
    Parts{"VolumeMount", "volume destination read_only propagation_mode selinux_label", ""},
    Parts{"EphemeralDisk", "size_mb sticky migrate", ""},
    Parts{"NetworkResource", "mode hostname dns cni reserved_ports dynamic_ports",
          "device cidr ip mbits"},
    Parts{"Resources", "cpu cores memory_mb memory_max_mb secrets_mb networks devices numa",
          "disk_mb iops"},
    Parts{"WorkloadIdentity",
          "name audience change_mode change_signal env file filepath ttl "
          "service_name",
          "extra_claims"},
};
// Every field of these messages has an effect.
constexpr std::array working_messages{
    "Action",
    "CheckRestart",
    "ServiceWeights",
    "StringListPair",
    "Consul",
    "ConsulConnect",
    "ConsulSidecarService",
    "SidecarTask",
    "ConsulProxy",
    "ConsulMeshGateway",
    "ConsulUpstream",
    "ConsulTransparentProxy",
    "ConsulExposeConfig",
    "ConsulExposePath",
    "ConsulGateway",
    "ConsulMeshConfigEntry",
    "ConsulGatewayBindAddress",
    "ConsulGatewayProxy",
    "ConsulGatewayTLSSDSConfig",
    "ConsulGatewayTLSConfig",
    "ConsulHTTPHeaderModifiers",
    "ConsulIngressService",
    "ConsulIngressListener",
    "ConsulIngressConfigEntry",
    "ConsulLinkedService",
    "ConsulTerminatingConfigEntry",
    "TaskSchedule",
    "TaskScheduleCron",
    "WaitConfig",
    "UpdateStrategy",
    "Multiregion",
    "MultiregionStrategy",
    "MultiregionRegion",
    "MultiregionRollout",
    "PeriodicConfig",
    "ParameterizedJobConfig",
    "JobUI",
    "JobUILink",
    "JobVersionTag",
    "ReschedulePolicy",
    "DisconnectStrategy",
    "MigrateStrategy",
    "Constraint",
    "Affinity",
    "Spread",
    "SpreadTarget",
    "RestartPolicy",
    "TaskArtifact",
    "ChangeScript",
    "ScalingPolicy",
    "Port",
    "DNSConfig",
    "CNIConfig",
    "NUMAResource",
    "RequestedDevice",
    "LogConfig",
    "TaskLifecycle",
    "DispatchPayloadConfig",
    "StringPair",
    "ValuePair",
    "Value",
    "ListValue",
    "ObjectValue",
};

bool names(std::string_view list, std::string_view name) {
    return std::ranges::count(split(list, ' '), name) != 0;
}

// The fields that the walk visits: those without effect, and messages that may contain such fields.
struct VisitedFields {
    std::vector<const FieldDescriptor*> idle, inside;
};
using VisitedFieldsByMessage = std::map<std::string_view, VisitedFields>;

void collect_fields(const Descriptor& type, VisitedFieldsByMessage& all) {
    if (!all.emplace(type.name(), VisitedFields{}).second) return;
    VisitedFields looked;
    for (int i = 0; i < type.field_count(); ++i) {
        const FieldDescriptor* const field = type.field(i);
        if (!has_effect(*field).value_or(true)) {
            looked.idle.push_back(field);
        } else if (const Descriptor* const part = field->message_type()) {
            collect_fields(*part, all);
            const bool worth_it = std::ranges::any_of(
                table, [&](const Parts& parts) { return parts.message == part->name(); });
            if (worth_it) looked.inside.push_back(field);
        }
    }
    all[type.name()] = std::move(looked);
}

const VisitedFieldsByMessage& visited_fields() {
    static const VisitedFieldsByMessage all = [] {
        VisitedFieldsByMessage found;
        collect_fields(*schema::Job::descriptor(), found);
        return found;
    }();
    return all;
}

// Whether the field holds a non-zero value. Defaults that were filled in cause no warning.
bool asks_for_something(const Message& message, const FieldDescriptor& field) {
    const auto& reflection = *message.GetReflection();
    if (field.is_repeated()) return reflection.FieldSize(message, &field) != 0;
    if (!reflection.HasField(message, &field)) return false;
    switch (field.cpp_type()) {
        case FieldDescriptor::CPPTYPE_BOOL:
            return reflection.GetBool(message, &field);
        case FieldDescriptor::CPPTYPE_STRING:
            return !reflection.GetString(message, &field).empty();
        case FieldDescriptor::CPPTYPE_INT32:
            return reflection.GetInt32(message, &field) != 0;
        case FieldDescriptor::CPPTYPE_INT64:
            return reflection.GetInt64(message, &field) != 0;
        default:
            return true;
    }
}

std::string label_of(const Message& part, const FieldDescriptor& field) {
    const std::string name = name_in_files(field);
    const FieldDescriptor* const label = part.GetDescriptor()->FindFieldByName("name");
    if (!field.is_repeated() || label == nullptr) return name;
    return name + " " + quoted(part.GetReflection()->GetString(part, label));
}

void walk(const Message& message, Findings findings) {
    const VisitedFields& looked = visited_fields().at(message.GetDescriptor()->name());
    for (const FieldDescriptor* const field : looked.idle) {
        if (!asks_for_something(message, *field)) continue;
        findings.warning(name_in_files(*field) + " has no effect in this release");
    }
    const auto& reflection = *message.GetReflection();
    for (const FieldDescriptor* const field : looked.inside) {
        if (field->is_repeated()) {
            for (int i = 0; i < reflection.FieldSize(message, field); ++i) {
                const Message& part = reflection.GetRepeatedMessage(message, field, i);
                walk(part, findings.at(label_of(part, *field)));
            }
        } else if (reflection.HasField(message, field)) {
            const Message& part = reflection.GetMessage(message, field);
            walk(part, findings.at(label_of(part, *field)));
        }
    }
}

}  // namespace

std::optional<bool> has_effect(const FieldDescriptor& field) {
    const std::string& message = field.containing_type()->name();
    const auto* const parts =
        std::ranges::find_if(table, [&](const Parts& one) { return one.message == message; });
    if (parts == table.end()) {
        if (std::ranges::find(working_messages, message) != working_messages.end()) return true;
        return std::nullopt;
    }
    const bool works = names(parts->working, field.name());
    const bool idles = names(parts->idle, field.name());
    return works == idles ? std::nullopt : std::optional{works};
}

void warn_of_ignored_fields(const schema::Job& job, const Findings& findings) {
    walk(job, findings);
}

}  // namespace drover::jobspec
