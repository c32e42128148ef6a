// Reads the limits of a quota from the blocks of its file in HCL, or from arguments.
#pragma once

#include "agent/config/blocks/config_block.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/quota.pb.h"

namespace drover::agent::cli {

// Throws a ConfigError.
void read_quota_blocks(ConfigBlock& root, schema::QuotaSpec& quota);

// Applies one argument of `quota set`, such as "memory=900" or "device/gpu=2".
[[nodiscard]] Result<void> set_quota_limit(schema::QuotaResources& resources,
                                           const std::string& setting);

}  // namespace drover::agent::cli
