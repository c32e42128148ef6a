// Reads the blocks of a quota file in HCL.
#pragma once

#include "agent/config/config_block.hpp"
#include "engine/schema/quota.pb.h"

namespace drover::agent::cli {

// Throws a ConfigError.
void read_quota_blocks(ConfigBlock& root, schema::QuotaSpec& quota);

}  // namespace drover::agent::cli
