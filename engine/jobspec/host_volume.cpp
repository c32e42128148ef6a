#include "engine/jobspec/host_volume.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/jobspec/validator.hpp"
#include "engine/schema/objects/host_volumes.hpp"

namespace drover::jobspec {
namespace {

constexpr std::size_t volume_name_bytes_max = 128;

bool has_control_character(std::string_view text) {
    return std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

void validate_volume_capacity(const schema::HostVolume& volume, Findings findings) {
    const std::int64_t min = volume.requested_capacity_min_bytes();
    const std::int64_t max = volume.requested_capacity_max_bytes();
    for (const auto& [name, bytes] : {std::pair{"capacity_min", min},
                                      {"capacity_max", max},
                                      {"capacity", volume.capacity_bytes()}}) {
        findings.require(bytes >= 0 && bytes <= schema::volume_bytes_max,
                         name + (" is " + std::to_string(bytes)) + " bytes; write 0 to 4 PiB");
    }
    findings.require(max >= min, "capacity_max (" + std::to_string(max) +
                                     ") must be at least capacity_min (" + std::to_string(min) +
                                     ")");
    findings.require(
        volume.is_registered() || max == 0 || max >= volume.capacity_bytes(),
        "capacity_max (" + std::to_string(max) + ") must be at least the present capacity (" +
            std::to_string(volume.capacity_bytes()) + "), because a volume cannot shrink");
}

void validate_volume_capability(const schema::HostVolumeCapability& capability, Findings findings) {
    findings.require(is_one_of(capability.access_mode(),
                               {"single-node-writer", "single-node-reader-only",
                                "single-node-single-writer", "single-node-multi-writer"}),
                     "access_mode is " + drover::quoted(capability.access_mode()) +
                         "; write single-node-writer, single-node-reader-only, "
                         "single-node-single-writer or single-node-multi-writer");
    findings.require(is_one_of(capability.attachment_mode(), {"file-system", "block-device"}),
                     "attachment_mode is " + drover::quoted(capability.attachment_mode()) +
                         "; write file-system or block-device");
}

}  // namespace

bool is_volume_plugin_name(std::string_view name) {
    return is_name(name, "-_.", volume_name_bytes_max) && !name.starts_with('.');
}

void canonicalise_volume(schema::HostVolume& volume) {
    for (schema::Constraint& constraint : *volume.mutable_constraints()) {
        if (constraint.operand().empty()) constraint.set_operand("=");
    }
    if (!volume.requested_capabilities().empty()) return;
    schema::HostVolumeCapability& capability = *volume.add_requested_capabilities();
    capability.set_access_mode("single-node-writer");
    capability.set_attachment_mode("file-system");
}

Result<void> validate_volume(const schema::HostVolume& volume) {
    Validation validation;
    Findings findings{validation, {}};
    // Plugins get the name, and many put it into a path or a command.
    findings.require(is_name(volume.name(), "-_.[]", volume_name_bytes_max) &&
                         !volume.name().starts_with('.') && !volume.name().starts_with('-'),
                     "name is " + drover::quoted(volume.name()) +
                         "; write 1 to 128 letters, digits and -_.[], without a leading . or -");
    findings.require(is_volume_plugin_name(volume.plugin_id()) ||
                         (volume.is_registered() && volume.plugin_id().empty()),
                     "plugin_id is " + drover::quoted(volume.plugin_id()) +
                         "; write mkdir, ext4 or the file name of a plugin");
    if (volume.is_registered()) {
        findings.require(!volume.node_id().empty(),
                         "node_id is missing; name the node that has the path");
        findings.require(
            volume.host_path().starts_with('/') && !has_control_character(volume.host_path()),
            "host_path is " + drover::quoted(volume.host_path()) + "; write an absolute path");
    }
    validate_volume_capacity(volume, findings);
    for (const auto& one : volume.requested_capabilities())
        validate_volume_capability(one, findings.at("capability"));
    validate_constraints(volume.constraints(), Level::job, findings);
    for (const schema::Constraint& one : volume.constraints())
        findings.require(
            !one.operand().starts_with("distinct_"),
            "constraint " + drover::quoted(one.operand()) + " is only for jobs; remove it");
    return result_of(validation, "volume validation failed:");
}

}  // namespace drover::jobspec
