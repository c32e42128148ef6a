// Checks what the cluster's feature level allows and how far it can be raised.
// engine/state/features.hpp defines the levels. Internal.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "engine/base/result.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/server/members/group.hpp"

namespace drover::server {

// How long a new leader holds requests for the cluster's first feature level. Agreeing on it takes
// a few round trips, but cannot finish while a founding server is down and has not registered.
inline constexpr Duration first_level_timeout = std::chrono::seconds{2};

// Adds the supported feature levels to the metadata that this server advertises.
[[nodiscard]] Result<void> prepare_level(Config& config);

// Fails with Errc::unsupported if the entry needs a higher feature level than the cluster has.
[[nodiscard]] Result<void> check_level(const state::StateView& view, const schema::Entry& entry);
// Checks that servers may leave and rejoin. A leader of an earlier release would treat such a
// request as a permanent removal.
[[nodiscard]] Result<void> check_departure(const state::StateView& view);
// Whether the cluster has no feature level yet, and would therefore drop the job's source, refuse
// a restore, or ignore that a new node is to be ineligible.
[[nodiscard]] bool needs_first_level(const state::StateView& view, const schema::Request& request);
// Fails with Errc::conflict unless the supported levels of every member are known.
[[nodiscard]] Result<void> check_finalization(const Group& group);
// Returns a level above the current one that all servers support, if there is such a level.
[[nodiscard]] std::optional<std::uint32_t> next_common_level(const Group& group);
[[nodiscard]] schema::UpgradeStatus upgrade_status(const Group& group);

}  // namespace drover::server
