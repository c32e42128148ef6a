#include "engine/client/volumes/csi_calls.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/post.hpp"
#include "engine/schema/csi_protocol.pb.h"

namespace drover::client {
namespace {

using schema::CsiRequest;

constexpr Duration csi_call_timeout = std::chrono::minutes{2};
constexpr Duration csi_retry_first = std::chrono::milliseconds{100};
constexpr std::size_t csi_error_bytes_max = 1024;
constexpr std::size_t csi_list_bytes_max = std::size_t{512} << 10;

CallCsiPlugin call_of(const std::string& method, const google::protobuf::Message& request) {
    return {.method = "/csi.v1." + method,
            .request = request.SerializeAsString(),
            .timeout = csi_call_timeout};
}

// `modes` is a CsiUsage or a CsiCapability.
csi::VolumeCapability capability_of(const schema::CsiVolume& volume, const auto& modes,
                                    const schema::CSIMountOptions& own = {}) {
    csi::VolumeCapability capability;
    const auto& all = schema::csi_access_modes;
    capability.mutable_access()->set_mode(
        static_cast<int>(std::ranges::find(all, modes.access_mode()) - all.begin()) + 1);
    if (modes.attachment_mode() == "block-device") {
        capability.mutable_block();
        return capability;
    }
    capability.mutable_mount()->set_fs_type(
        (own.fs_type().empty() ? volume.mount_options() : own).fs_type());
    *capability.mutable_mount()->mutable_mount_flags() =
        (own.mount_flags().empty() ? volume.mount_options() : own).mount_flags();
    return capability;
}

template <class Request>
Request request_with_secrets(const schema::CsiVolume& volume) {
    Request request;
    if constexpr (requires { request.volume_id(); }) request.set_volume_id(volume.external_id());
    if constexpr (requires { request.context(); }) *request.mutable_context() = volume.context();
    if constexpr (requires { request.capabilities(); }) {
        for (const auto& one : volume.requested_capabilities())
            *request.add_capabilities() = capability_of(volume, one);
        *request.mutable_parameters() = volume.parameters();
    }
    *request.mutable_secrets() = volume.secrets();
    return request;
}

csi::CapacityRange capacity_of(const schema::CsiVolume& volume) {
    csi::CapacityRange range;
    range.set_required_bytes(volume.requested_capacity_min());
    range.set_limit_bytes(volume.requested_capacity_max());
    return range;
}

CallCsiPlugin create_call(const schema::CsiVolume& volume) {
    auto request = request_with_secrets<csi::CreateVolume>(volume);
    request.set_name(volume.name());
    if (capacity_of(volume).ByteSizeLong() != 0) *request.mutable_capacity() = capacity_of(volume);
    if (!volume.clone_id().empty())
        request.mutable_source()->mutable_volume()->set_id(volume.clone_id());
    if (!volume.snapshot_id().empty())
        request.mutable_source()->mutable_snapshot()->set_id(volume.snapshot_id());
    if (volume.has_requested_topologies())
        *request.mutable_topologies() = volume.requested_topologies();
    return call_of("Controller/CreateVolume", request);
}

CallCsiPlugin delete_call(const std::string& method, const std::string& id,
                          const schema::CsiVolume& volume) {
    auto request = request_with_secrets<csi::Delete>(volume);
    request.set_id(id);
    return call_of(method, request);
}

CallCsiPlugin list_call(const CsiRequest& asked) {
    const bool is_of_volumes = asked.kind() == CsiRequest::LIST_VOLUMES;
    auto request = is_of_volumes ? csi::List{} : request_with_secrets<csi::List>(asked.volume());
    request.set_max_entries(asked.per_page());
    request.set_starting_token(asked.next_token());
    return call_of(is_of_volumes ? "Controller/ListVolumes" : "Controller/ListSnapshots", request);
}

void add_to_result(const csi::VolumeEntry& entry, schema::CsiResult& result) {
    schema::CsiExternalVolume& volume = *result.add_volumes();
    volume.set_external_id(entry.volume().volume_id());
    volume.set_capacity_bytes(entry.volume().capacity_bytes());
    auto& context = *volume.mutable_volume_context() = entry.volume().context();
    std::stable_sort(context.begin(), context.end(),
                     [](const auto& a, const auto& b) { return a.key() < b.key(); });
    volume.set_clone_id(entry.volume().source().volume().id());
    volume.set_snapshot_id(entry.volume().source().snapshot().id());
    *volume.mutable_published_external_node_ids() = entry.status().node_ids();
    volume.set_is_abnormal(entry.status().condition().is_abnormal());
    volume.set_status(entry.status().condition().message());
}

void add_to_result(const csi::SnapshotEntry& entry, schema::CsiResult& result) {
    schema::CsiSnapshot& snapshot = *result.add_snapshots();
    snapshot.set_id(entry.snapshot().snapshot_id());
    snapshot.set_external_source_volume_id(entry.snapshot().source_volume_id());
    snapshot.set_size_bytes(entry.snapshot().size_bytes());
    snapshot.set_create_time(entry.snapshot().creation_time().seconds());
    snapshot.set_is_ready(entry.snapshot().is_ready());
}

template <class List>
GrpcStatus read_list(const CsiCallEnded& ended, schema::CsiResult& result) {
    List list;
    GrpcStatus status = parse_response(ended, list, csi_list_bytes_max);
    for (const auto& entry : list.entries()) add_to_result(entry, result);
    result.set_next_token(list.next_token());
    return status;
}

GrpcStatus read_created(const CsiCallEnded& ended, schema::CsiResult& result) {
    csi::VolumeEntry entry;
    if (GrpcStatus status = parse_response(ended, entry); !status.ok()) return status;
    if (entry.volume().volume_id().empty())
        return {GrpcCode::internal, "the response has no volume ID"};
    add_to_result(entry, result);
    *result.mutable_topologies() = entry.volume().topologies();
    return {};
}

// Many plugins do not validate at all, and some send a remark in place of a confirmation.
GrpcStatus read_validation(const CsiCallEnded& ended, schema::CsiResult& result) {
    if (ended.status.code == GrpcCode::unimplemented) return {};
    csi::ValidateResponse response;
    GrpcStatus status = parse_response(ended, response);
    if (!response.has_confirmed() && !response.message().empty())
        result.set_warning("the plugin has not confirmed the capabilities: " +
                           clean_text(response.message(), csi_error_bytes_max));
    return status;
}

bool has_mount_flag(const schema::CSIMountOptions& options, std::string_view flag) {
    return std::ranges::any_of(options.mount_flags(), [&](const std::string& list) {
        return std::ranges::count(split(list, ','), flag) != 0;
    });
}

// All allocations of a node share the attachment and the staging, so one job's `ro` applies only to
// its own mount. A file system whose journal is not replayed must stay read-only.
csi::VolumeCapability shared_capability(const schema::CsiVolume& volume,
                                        const schema::CsiUsage& usage) {
    const schema::CSIMountOptions& own = usage.mount_options();
    csi::VolumeCapability capability = capability_of(volume, usage, own);
    if (!capability.has_mount() || !has_mount_flag(own, "ro") ||
        schema::is_reader_only(usage.access_mode()) || has_mount_flag(own, "noload") ||
        has_mount_flag(own, "norecovery"))
        return capability;
    capability.mutable_mount()->clear_mount_flags();
    for (const std::string& list : own.mount_flags()) {
        auto flags = split(list, ',');
        std::erase(flags, "ro");
        if (!flags.empty()) capability.mutable_mount()->add_mount_flags(joined(flags, ","));
    }
    return capability;
}

GrpcStatus gone_or(const GrpcStatus& status) {
    return status.code == GrpcCode::not_found ? GrpcStatus{} : status;
}

template <class Request>
Request node_request(const CsiMountSpec& spec) {
    auto request = request_with_secrets<Request>(spec.volume);
    const schema::CsiUsage& usage = spec.claim.usage();
    *request.mutable_capability() = capability_of(spec.volume, usage, usage.mount_options());
    if (spec.plugin.info.node_info().requires_node_stage_volume())
        request.set_staging_path(spec.plugin.seen_directory +
                                 spec.paths.staging(id_or_nil(spec.volume.uid())));
    if constexpr (requires { request.publish_context(); })
        *request.mutable_publish_context() = spec.attachment.publish_context();
    return request;
}

}  // namespace

bool CsiStep::is_due(Instant when) {
    if (turn.now < when) deadline = earlier(deadline, when);
    return turn.now >= when;
}

void CsiCaller::send(CallCsiPlugin call, const CsiEndpoint& endpoint, CsiStep& step,
                     CsiRedaction redaction) {
    redaction_ = std::move(redaction);
    call.call = call_ = ++step.last_call;
    call.plugin = endpoint.task;
    call.socket = endpoint.socket;
    method_ = call.method.substr(call.method.rfind('/') + 1);
    step.turn.ask(std::move(call));
}

void CsiCaller::succeed(Instant next_at) {
    *this = {};
    next_at_ = next_at;
}

void CsiCaller::fail(const GrpcStatus& status, Turn& turn, Duration delay_max) {
    call_ = 0;
    error_ =
        method_ + " failed: " +
        GrpcStatus{status.code, clean_text(redaction_.apply(status.message), csi_error_bytes_max)}
            .text();
    next_at_ = after(turn.now, retry_delay(csi_retry_first, delay_max, ++failures_, turn.prng));
}

GrpcStatus parse_response(const CsiCallEnded& ended, google::protobuf::Message& response,
                          std::size_t bytes_max) {
    if (!ended.status.ok()) return ended.status;
    if (ended.response.size() > bytes_max)
        return {GrpcCode::resource_exhausted,
                "the response has " + std::to_string(ended.response.size()) +
                    " bytes, and the limit is " + std::to_string(bytes_max)};
    if (!response.ParseFromString(ended.response)) {
        response.Clear();
        return {GrpcCode::internal, "the response is malformed"};
    }
    response.DiscardUnknownFields();
    return {};
}

CallCsiPlugin controller_call(const CsiRequest& request) {
    const schema::CsiVolume& volume = request.volume();
    switch (request.kind()) {
        case CsiRequest::CREATE:
            return create_call(volume);
        case CsiRequest::DELETE:
            return delete_call("Controller/DeleteVolume", volume.external_id(), volume);
        case CsiRequest::DELETE_SNAPSHOT:
            return delete_call("Controller/DeleteSnapshot", request.snapshot().id(), volume);
        case CsiRequest::LIST_SNAPSHOTS:
        case CsiRequest::LIST_VOLUMES:
            return list_call(request);
        case CsiRequest::CREATE_SNAPSHOT: {
            auto create = request_with_secrets<csi::CreateSnapshot>(volume);
            create.set_name(request.snapshot().name());
            *create.mutable_parameters() = request.snapshot().parameters();
            return call_of("Controller/CreateSnapshot", create);
        }
        case CsiRequest::EXPAND: {
            auto expand = request_with_secrets<csi::ControllerExpand>(volume);
            *expand.mutable_capacity() = capacity_of(volume);
            if (volume.requested_capabilities_size() == 1)
                *expand.mutable_capability() =
                    capability_of(volume, volume.requested_capabilities(0));
            return call_of("Controller/ControllerExpandVolume", expand);
        }
        default:
            return call_of("Controller/ValidateVolumeCapabilities",
                           request_with_secrets<csi::Validate>(volume));
    }
}

GrpcStatus read_result(const CsiRequest& request, const CsiCallEnded& ended,
                       schema::CsiResult& result) {
    switch (request.kind()) {
        case CsiRequest::CREATE:
            return read_created(ended, result);
        case CsiRequest::REGISTER:
            return read_validation(ended, result);
        case CsiRequest::LIST_SNAPSHOTS:
            return read_list<csi::SnapshotList>(ended, result);
        case CsiRequest::LIST_VOLUMES:
            return read_list<csi::VolumeList>(ended, result);
        case CsiRequest::CREATE_SNAPSHOT: {
            csi::SnapshotEntry entry;
            GrpcStatus status = parse_response(ended, entry);
            add_to_result(entry, result);
            return status;
        }
        case CsiRequest::EXPAND: {
            csi::ControllerExpandResponse response;
            GrpcStatus status = parse_response(ended, response);
            result.add_volumes()->set_capacity_bytes(response.capacity_bytes());
            result.set_needs_node_expansion(response.needs_node_expansion());
            return status;
        }
        default:
            return gone_or(ended.status);
    }
}

CallCsiPlugin controller_call(const schema::CsiVolume& volume,
                              const schema::CsiAttachment& attachment, const CsiEndpoint& plugin) {
    if (attachment.state() == schema::CsiAttachment::DETACHING) {
        auto request = request_with_secrets<csi::ControllerUnpublish>(volume);
        request.set_node_id(attachment.external_node_id());
        return call_of("Controller/ControllerUnpublishVolume", request);
    }
    auto request = request_with_secrets<csi::ControllerPublish>(volume);
    request.set_node_id(attachment.external_node_id());
    *request.mutable_capability() = shared_capability(volume, attachment.usage());
    request.set_read_only(attachment.is_read_only() &&
                          plugin.info.controller_info().supports_read_only_attach());
    return call_of("Controller/ControllerPublishVolume", request);
}

// Plugins answer a detachment with NotFound if the volume or the machine no longer exists.
GrpcStatus read_result(const schema::CsiAttachment& attachment, const CsiCallEnded& ended,
                       schema::CsiResult& result) {
    if (attachment.state() == schema::CsiAttachment::DETACHING) {
        result.set_found_nothing(ended.status.code == GrpcCode::not_found);
        return gone_or(ended.status);
    }
    csi::ControllerPublishResponse response;
    GrpcStatus status = parse_response(ended, response);
    *result.mutable_publish_context() = response.publish_context();
    return status;
}

CallCsiPlugin stage_call(const CsiMountSpec& spec) {
    auto request = node_request<csi::NodeStage>(spec);
    *request.mutable_capability() = shared_capability(spec.volume, spec.claim.usage());
    CallCsiPlugin call = call_of("Node/NodeStageVolume", request);
    call.creates = spec.plugin.directory + spec.paths.staging(id_or_nil(spec.volume.uid()));
    return call;
}

CallCsiPlugin publish_call(const CsiMountSpec& spec) {
    const Uuid volume = id_or_nil(spec.volume.uid()), allocation = id_or_nil(spec.claim.alloc_id());
    auto request = node_request<csi::NodePublish>(spec);
    request.set_target_path(spec.plugin.seen_directory + spec.paths.target(volume, allocation));
    request.set_read_only(!spec.claim.usage().writes() ||
                          has_mount_flag(spec.claim.usage().mount_options(), "ro"));
    CallCsiPlugin call = call_of("Node/NodePublishVolume", request);
    call.creates = spec.plugin.directory + spec.paths.target_parent(volume, allocation);
    return call;
}

CallCsiPlugin expand_call(const CsiMountSpec& spec) {
    auto request = node_request<csi::NodeExpand>(spec);
    request.set_path(
        spec.plugin.seen_directory +
        spec.paths.target(id_or_nil(spec.volume.uid()), id_or_nil(spec.claim.alloc_id())));
    request.mutable_capacity()->set_required_bytes(spec.volume.node_expansion_bytes());
    return call_of("Node/NodeExpandVolume", request);
}

CallCsiPlugin unmount_call(const CsiEndpoint& plugin, const CsiPaths& paths, const Uuid& volume,
                           const std::string& external_id, const std::optional<Uuid>& allocation) {
    const std::string path = allocation ? paths.target(volume, *allocation) : paths.staging(volume);
    csi::NodeUnmount request;
    request.set_volume_id(external_id);
    request.set_path(plugin.seen_directory + path);
    CallCsiPlugin call =
        call_of(allocation ? "Node/NodeUnpublishVolume" : "Node/NodeUnstageVolume", request);
    call.inspects = plugin.directory + path;
    call.removes.push_back(call.inspects);
    if (allocation)
        call.removes.push_back(plugin.directory + paths.target_parent(volume, *allocation));
    return call;
}

}  // namespace drover::client
