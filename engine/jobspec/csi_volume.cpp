#include "engine/jobspec/csi_volume.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/jobspec/validator.hpp"
#include "engine/schema/objects/csi_rules.hpp"

namespace drover::jobspec {
namespace {

constexpr std::size_t csi_id_bytes_max = 256;
constexpr std::int32_t csi_page_max = 500;

bool is_about_plugin(const schema::CsiRequest& request) {
    return request.kind() == schema::CsiRequest::DELETE_SNAPSHOT ||
           request.kind() == schema::CsiRequest::LIST_SNAPSHOTS ||
           request.kind() == schema::CsiRequest::LIST_VOLUMES;
}

void validate_csi_capability(const schema::CsiCapability& capability, Findings findings) {
    const std::string modes = joined(schema::csi_access_modes, ", ");
    findings.require(
        std::ranges::count(schema::csi_access_modes, capability.access_mode()) != 0,
        "access_mode is " + drover::quoted(capability.access_mode()) + "; write one of " + modes);
    findings.require(is_one_of(capability.attachment_mode(), {"file-system", "block-device"}),
                     "attachment_mode is " + drover::quoted(capability.attachment_mode()) +
                         "; write file-system or block-device");
}

void validate_csi_volume(const schema::CsiVolume& volume, Findings findings) {
    const std::string& id = volume.id();
    findings.require(id.size() <= csi_id_bytes_max && escaped_for_terminal(id) == id &&
                         !id.contains('/') && id != "." && id != "..",
                     "id is " + drover::quoted(id) +
                         "; write up to 256 bytes without slashes and control characters");
    findings.require(volume.clone_id().empty() || volume.snapshot_id().empty(),
                     "clone_id and snapshot_id are both set; remove one");
    const std::int64_t min = volume.requested_capacity_min(), max = volume.requested_capacity_max();
    findings.require(min >= 0 && (max == 0 || max >= min),
                     "capacity_min (" + std::to_string(min) +
                         ") must be between 0 and capacity_max (" + std::to_string(max) + ")");
    findings.require(!volume.requested_capabilities().empty(),
                     "capability is missing; add a block with access_mode and attachment_mode");
    for (const auto& one : volume.requested_capabilities())
        validate_csi_capability(one, findings.at("capability"));
    const bool has_options = !volume.mount_options().fs_type().empty() ||
                             !volume.mount_options().mount_flags().empty() ||
                             volume.has_sealed_flags();
    findings.require(
        !has_options || std::ranges::count(volume.requested_capabilities(), "file-system",
                                           &schema::CsiCapability::attachment_mode) != 0,
        "mount_options need a capability with the attachment_mode file-system");
    for (const auto* const list :
         {&volume.requested_topologies().required(), &volume.requested_topologies().preferred()})
        findings.require(std::ranges::all_of(*list, &schema::CsiTopology::segments_size),
                         "a topology has no segments; add one, or remove the topology");
}

}  // namespace

void canonicalise_csi_request(schema::CsiRequest& request) {
    schema::CsiVolume& volume = *request.mutable_volume();
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    schema::CsiVolume::GetReflection()->ListFields(volume, &fields);
    for (const auto* const field : fields) {
        if (field->number() >= schema::CsiVolume::kCreateIndexFieldNumber &&
            field->message_type() != schema::SealedSecret::descriptor())
            schema::CsiVolume::GetReflection()->ClearField(&volume, field);
    }
    volume.clear_capacity();
    volume.clear_topologies();
    if (volume.requested_topologies().ByteSizeLong() == 0) volume.clear_requested_topologies();
    if (is_about_plugin(request)) volume.clear_id();
    if (volume.name().empty()) volume.set_name(volume.id());
    volume.mutable_secrets()->MergeFrom(request.snapshot().secrets());
    request.mutable_snapshot()->clear_secrets();
    if (request.per_page() <= 0 || request.per_page() > csi_page_max)
        request.set_per_page(csi_page_max);
}

Result<void> validate_csi_request(const schema::CsiRequest& request) {
    using Kind = schema::CsiRequest;
    Validation validation;
    Findings findings{validation, {}};
    const bool is_whole = request.kind() == Kind::CREATE || request.kind() == Kind::REGISTER;
    findings.require(Kind::Kind_IsValid(request.kind()) && request.kind() != Kind::EXPAND,
                     "the kind of request is not known");
    if (is_whole || is_about_plugin(request))
        findings.require(!request.volume().plugin_id().empty(),
                         "plugin_id is missing; `drover plugin status` lists the plugins");
    findings.require(is_about_plugin(request) || !request.volume().id().empty(),
                     "the volume's id is missing");
    findings.require(request.kind() != Kind::DELETE_SNAPSHOT || !request.snapshot().id().empty(),
                     "snapshot_id is missing");
    if (is_whole) validate_csi_volume(request.volume(), findings);
    return result_of(validation, "validation failed:");
}

std::string csi_request_warning(const schema::CsiRequest& request,
                                const schema::CsiVolume& stored) {
    const schema::CsiVolume& given = request.volume();
    if (stored.create_index() != stored.modify_index()) return {};
    const std::string title = "volume " + drover::quoted(stored.id()) + ": ";
    if (request.kind() == schema::CsiRequest::CREATE &&
        (!given.external_id().empty() || !given.context().empty()))
        return title +
               "external_id and context have no effect, because the plugin chooses them for new "
               "storage; `volume register` uses existing storage";
    if (request.kind() == schema::CsiRequest::REGISTER &&
        (!given.snapshot_id().empty() || !given.clone_id().empty()))
        return title +
               "snapshot_id and clone_id have no effect on existing storage; `volume create` makes "
               "a copy";
    return {};
}

}  // namespace drover::jobspec
