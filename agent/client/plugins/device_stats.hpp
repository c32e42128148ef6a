// The statistics of a device plugin, as `DeviceStats` of /v1/client/stats has them.
#pragma once

#include "drivers/external/plugin.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

void add_device_stats(const plugin::DeviceStats& stats, schema::JsonValue::Array& groups);

}  // namespace drover::agent
