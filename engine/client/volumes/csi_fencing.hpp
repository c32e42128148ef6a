// Says for which CSI providers a detach is a fence. The CSI specification does not promise that,
// and many plugins answer a detach without doing anything.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace drover::client {

// These providers attach a disk through the hypervisor, so a detach takes it from a running
// machine. Nodes report the result, so a later release may extend the list without a feature level.
[[nodiscard]] constexpr bool is_known_to_fence(std::string_view provider) {
    constexpr auto providers = std::to_array<std::string_view>(
        {"cinder.csi.openstack.org", "csi.hetzner.cloud", "disk.csi.azure.com",
         "dobs.csi.digitalocean.com", "ebs.csi.aws.com", "pd.csi.storage.gke.io"});
    return std::ranges::find(providers, provider) != providers.end();
}

}  // namespace drover::client
