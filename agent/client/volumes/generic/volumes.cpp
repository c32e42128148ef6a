// Outside Linux no driver can mount a volume, so a node offers no plugins and gets no calls.
#include "agent/client/volumes/csi_host.hpp"
#include "agent/client/volumes/program_plugin.hpp"
#include "agent/client/volumes/volume_plugins.hpp"
#include "engine/schema/host_volume.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/types.hpp"

namespace drover::agent::volumes {
namespace {

constexpr const char* needs_linux = "volumes need a Linux node";

}  // namespace

const bool runs_csi_plugins = false;

Directories::Directories(const Config& /*config*/) {}

std::map<std::string, std::string> fingerprint(const Directories& /*directories*/) { return {}; }

client::VolumePluginEnded run_plugin(const Directories& /*directories*/,
                                     const client::RunVolumePlugin& call) {
    const bool has_nothing_to_delete =
        call.deletes && (call.volume->host_path().empty() || call.volume->plugin_id().empty());
    return {.volume = state::to_uuid(call.volume->id()),
            .error = has_nothing_to_delete ? "" : needs_linux};
}

Result<std::string> output_of(std::vector<std::string> command,
                              const std::map<std::string, std::string>& /*variables*/,
                              Duration /*timeout*/) {
    return fail(Errc::unsupported, std::move(command.front()) + " needs a Linux node");
}

void CsiCalls::start(const client::CallCsiPlugin& call,
                     const std::function<void(client::CsiCallEnded)>& on_end) {
    on_end({call.call, {GrpcCode::unimplemented, needs_linux}});
}

void CsiCalls::stop() {}

Result<std::vector<drivers::TaskMount>> prepare_csi_plugin(const client::StartTask& /*start*/,
                                                           const std::string& /*alloc_dir*/,
                                                           const std::string& /*csi_dir*/,
                                                           std::string_view /*isolation*/) {
    return fail(Errc::unsupported, "csi_plugin needs a Linux node");
}

}  // namespace drover::agent::volumes
