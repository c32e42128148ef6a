#include "sim/model/placement/volumes.hpp"

#include <algorithm>

namespace drover::sim::model {
namespace {

constexpr std::string_view single_writer = "single-node-single-writer";

std::string source_of(const schema::VolumeRequest& request, const std::string& allocation) {
    return request.source() + (request.per_alloc() ? allocation.substr(allocation.rfind('[')) : "");
}

template <class Volume>
bool has_capability(const Volume& volume, const schema::VolumeRequest& request) {
    std::string access = request.access_mode();
    if (access.empty())
        access = request.read_only() ? "single-node-reader-only" : "single-node-writer";
    const std::string attachment =
        request.attachment_mode().empty() ? "file-system" : request.attachment_mode();
    return (request.read_only() || !access.ends_with("reader-only")) &&
           std::ranges::any_of(volume.requested_capabilities(), [&](const auto& one) {
               return one.access_mode() == access && one.attachment_mode() == attachment;
           });
}

// Judges one `volume` block on one node.
class VolumeNeed {
public:
    VolumeNeed(const Fleet& fleet, const Host& host, const PlacementRequest& placement,
               const schema::VolumeRequest& request)
        : fleet_{fleet},
          host_{host},
          placement_{placement},
          request_{request},
          source_{source_of(request, placement.name)} {}

    [[nodiscard]] bool has_host_volume() const {
        for (const auto& volume : host_.volumes) {
            if (volume->name() != source_ || volume->state() == "failed" ||
                volume->namespace_() != placement_.job.namespace_())
                continue;
            return volume->state() == "ready" && has_capability(*volume, request_) &&
                   !has_rival_writer(*volume) && follows_claims(*volume);
        }
        return !request_.sticky() &&
               std::ranges::any_of(host_.node->host_volumes(), [&](const auto& one) {
                   return one.name() == source_ && (!one.read_only() || request_.read_only());
               });
    }

    [[nodiscard]] Fit::Answer has_csi_volume() const {
        for (const auto& volume : fleet_.csi_volumes) {
            if (volume->id() != source_ || volume->namespace_() != placement_.job.namespace_())
                continue;
            const schema::CsiInfo* const plugin =
                plugin_on(host_, *volume, &schema::CsiInfo::has_node_info);
            const bool can_attach =
                !volume->needs_attach() || std::ranges::any_of(fleet_.hosts, [&](const Host& one) {
                    return one.node->status() == "ready" &&
                           plugin_on(one, *volume, &schema::CsiInfo::has_controller_info);
                });
            if (plugin == nullptr || !has_capability(*volume, request_)) return Fit::no;
            const std::int64_t limit = plugin->node_info().max_volumes();
            const bool is_limited = limit > 0 && limit < std::ssize(fleet_.csi_volumes);
            return can_attach && !is_limited && volume->topologies().empty() && !may_await_claim()
                       ? Fit::yes
                       : Fit::unknown;
        }
        return Fit::no;
    }

private:
    [[nodiscard]] bool has_rival_writer(const schema::HostVolume& volume) const {
        for (const Instance& other : host_.live) {
            for (const auto& binding : other->allocated_resources().shared().volumes()) {
                const auto theirs = std::ranges::find(other.group().volumes(), binding.request(),
                                                      &schema::VolumeRequest::name);
                if (binding.volume_id() == volume.id() && !theirs->read_only() &&
                    !request_.read_only() &&
                    (theirs->access_mode() == single_writer ||
                     request_.access_mode() == single_writer))
                    return true;
            }
        }
        return false;
    }

    [[nodiscard]] bool follows_claims(const schema::HostVolume& volume) const {
        bool is_claimed = false;
        for (const auto& claim : fleet_.claims) {
            if (!request_.sticky() || claim->namespace_() != placement_.job.namespace_() ||
                claim->job_id() != placement_.job.id() ||
                claim->task_group_name() != placement_.group.name() ||
                claim->volume_name() != source_)
                continue;
            if (claim->alloc_name() == placement_.name) return claim->volume_id() == volume.id();
            is_claimed = is_claimed || claim->volume_id() == volume.id();
        }
        return !is_claimed || request_.access_mode() != single_writer;
    }

    static const schema::CsiInfo* plugin_on(const Host& host, const schema::CsiVolume& volume,
                                            bool (schema::CsiInfo::*has_role)() const) {
        if (!host.plugins) return nullptr;
        for (const schema::CsiInfo& one : host.plugins->plugins()) {
            if (one.plugin_id() == volume.plugin_id() && one.healthy() && (one.*has_role)())
                return &one;
        }
        return nullptr;
    }

    // Such an allocation may wait before or after its placement. The check `volumes` judges mounts.
    [[nodiscard]] bool may_await_claim() const {
        const std::string& mode = request_.access_mode();
        for (const auto& one : fleet_.attachments) {
            if (one->volume_id() != source_ || one->node_id() == host_.node->id()) continue;
            // A stopping allocation still has its claim.
            const bool has_other_mode = std::ranges::any_of(one->claims(), [&](const auto& claim) {
                return claim.usage().access_mode() != mode;
            });
            if (has_other_mode || mode == "single-node-multi-writer" ||
                fleet_.hosts.find(one->node_id()) == nullptr)
                return true;
        }
        for (const Host& host : fleet_.hosts) {
            if (!host.is_read) return true;
            const bool is_shared = mode == "multi-node-multi-writer" ||
                                   mode == "multi-node-reader-only" ||
                                   (mode == "single-node-multi-writer" && host.id() == host_.id());
            for (const Instance& other : host.live) {
                for (const schema::VolumeRequest& theirs : other.group().volumes()) {
                    if (source_of(theirs, other->name()) == source_ &&
                        !(is_shared && theirs.access_mode() == mode))
                        return true;
                }
            }
        }
        return false;
    }

    const Fleet& fleet_;
    const Host& host_;
    const PlacementRequest& placement_;
    const schema::VolumeRequest& request_;
    std::string source_;
};

}  // namespace

Fit volumes_fit(const Fleet& fleet, const Host& host, const PlacementRequest& placement) {
    Fit fit;
    for (const schema::VolumeRequest& request : placement.group.volumes()) {
        const VolumeNeed need{fleet, host, placement, request};
        if (request.type() == "csi") {
            fit.limit(need.has_csi_volume(), "volume " + request.name());
        } else {
            fit.need(need.has_host_volume(), "volume " + request.name());
        }
    }
    return fit;
}

}  // namespace drover::sim::model
