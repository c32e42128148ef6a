// Checks what the cluster's feature level allows and how far it can be raised.
// engine/state/features.hpp defines the levels. Internal.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/base/result.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/server/group.hpp"

namespace drover::server {

// Adds the supported feature levels to the metadata that this server advertises.
[[nodiscard]] Result<void> prepare_level(Config& config);

// Fails with Errc::unsupported if the entry needs a higher feature level than the cluster has.
[[nodiscard]] Result<void> check_level(const state::StateView& view, const schema::Entry& entry);
// Checks that servers may leave and rejoin. A leader of an earlier release would treat such a
// request as a permanent removal.
[[nodiscard]] Result<void> check_departure(const state::StateView& view);
// Fails with Errc::conflict unless the supported levels of every member are known.
[[nodiscard]] Result<void> check_finalization(const Group& group);
// Returns a level above the current one that all servers support, if there is such a level.
[[nodiscard]] std::optional<std::uint32_t> next_common_level(const Group& group);
[[nodiscard]] schema::UpgradeStatus upgrade_status(const Group& group);

}  // namespace drover::server
