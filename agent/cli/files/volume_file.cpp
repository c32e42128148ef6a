#include "agent/cli/files/volume_file.hpp"

#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/specification.hpp"
#include "agent/config/blocks/byte_size.hpp"
#include "agent/config/blocks/config_block.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::cli {
namespace {

std::string text_key(ConfigBlock& block, std::string_view key) {
    std::string text;
    block.read(key, text);
    return text;
}

std::int64_t size_key(ConfigBlock& block, std::string_view key) {
    const std::string text = text_key(block, key);
    const auto bytes = parse_byte_size(text.empty() ? "0" : text);
    if (!bytes) block.refuse(key, drover::quoted(text) + " is not a size; write it like 10GiB");
    return *bytes;
}

std::string id_key(ConfigBlock& block, std::string_view key) {
    const std::string text = text_key(block, key);
    if (text.empty()) return {};
    const auto id = Uuid::from_text(text);
    if (!id)
        block.refuse(key, drover::quoted(text) + " is not a whole ID; -verbose shows whole IDs");
    return id->raw();
}

void read_volume_constraint(ConfigBlock& block, schema::Constraint& constraint) {
    constraint.set_l_target(text_key(block, "attribute"));
    constraint.set_operand(text_key(block, "operator"));
    constraint.set_r_target(text_key(block, "value"));
    for (const char* const shorthand : {"version", "semver", "regexp", "set_contains"}) {
        const std::string value = text_key(block, shorthand);
        if (value.empty()) continue;
        if (!constraint.operand().empty() || !constraint.r_target().empty())
            block.refuse(shorthand, "sets both operator and value; remove those");
        constraint.set_operand(shorthand);
        constraint.set_r_target(value);
    }
    block.finish();
}

void read_shared_keys(ConfigBlock& root, auto& volume) {
    volume.set_namespace_(text_key(root, "namespace"));
    volume.set_name(text_key(root, "name"));
    volume.set_plugin_id(text_key(root, "plugin_id"));
    for (const char* const key : {"capability", "capabilities"}) {
        for (ConfigBlock& block : root.blocks(key)) {
            auto& capability = *volume.add_requested_capabilities();
            capability.set_access_mode(text_key(block, "access_mode"));
            capability.set_attachment_mode(text_key(block, "attachment_mode"));
            block.finish();
        }
    }
    read_pairs(root, "parameters", *volume.mutable_parameters());
}

void read_topologies(ConfigBlock& request, std::string_view key,
                     google::protobuf::RepeatedPtrField<schema::CsiTopology>& out) {
    for (ConfigBlock& list : request.blocks(key)) {
        for (ConfigBlock& topology : list.blocks("topology")) {
            read_pairs(topology, "segments", *out.Add()->mutable_segments());
            topology.finish();
        }
        list.finish();
    }
}

void read_volume(ConfigBlock& root, schema::CsiVolume& volume) {
    read_shared_keys(root, volume);
    volume.set_id(text_key(root, "id"));
    volume.set_external_id(text_key(root, "external_id"));
    volume.set_clone_id(text_key(root, "clone_id"));
    volume.set_snapshot_id(text_key(root, "snapshot_id"));
    volume.set_requested_capacity_min(size_key(root, "capacity_min"));
    volume.set_requested_capacity_max(size_key(root, "capacity_max"));
    read_pairs(root, "secrets", *volume.mutable_secrets());
    read_pairs(root, "context", *volume.mutable_context());
    if (auto options = root.block("mount_options")) {
        std::vector<std::string> flags;
        options->read("mount_flags", flags);
        volume.mutable_mount_options()->set_fs_type(text_key(*options, "fs_type"));
        volume.mutable_mount_options()->mutable_mount_flags()->Add(flags.begin(), flags.end());
        options->finish();
    }
    for (ConfigBlock& request : root.blocks("topology_request")) {
        read_topologies(request, "required",
                        *volume.mutable_requested_topologies()->mutable_required());
        read_topologies(request, "preferred",
                        *volume.mutable_requested_topologies()->mutable_preferred());
        request.finish();
    }
}

void read_volume(ConfigBlock& root, schema::HostVolume& volume) {
    read_shared_keys(root, volume);
    volume.set_id(id_key(root, "id"));
    volume.set_node_pool(text_key(root, "node_pool"));
    volume.set_node_id(id_key(root, "node_id"));
    volume.set_host_path(text_key(root, "host_path"));
    volume.set_capacity_bytes(size_key(root, "capacity"));
    volume.set_requested_capacity_min_bytes(size_key(root, "capacity_min"));
    volume.set_requested_capacity_max_bytes(
        size_key(root, root.has("capacity_max") ? "capacity_max" : "capacity_min"));
    for (ConfigBlock& block : root.blocks("constraint"))
        read_volume_constraint(block, *volume.add_constraints());
}

}  // namespace

Result<VolumeFile> read_volume_file(const std::string& path) {
    const auto text = read_source(path);
    if (!text) return tl::unexpected{text.error()};
    VolumeFile volume;
    const auto read = [&](ConfigBlock& root) {
        const std::string type = text_key(root, "type");
        if (type != "host" && type != "csi")
            root.refuse("type", "is " + drover::quoted(type) + "; write csi or host");
        if (type == "csi") volume = schema::CsiVolume{};
        std::visit([&](auto& one) { read_volume(root, one); }, volume);
        root.finish();
    };
    return read_config_text(path, *text, read).map([&] { return volume; });
}

}  // namespace drover::agent::cli
