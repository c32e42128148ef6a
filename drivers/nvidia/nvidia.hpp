// Detects NVIDIA GPUs through NVML, the library that ships with NVIDIA's driver. The library is
// loaded when the agent starts, and a machine without it reports no GPUs.
#pragma once

#include <memory>
#include <string>

#include "drivers/shared/plugin/devices.hpp"

namespace drover::drivers::nvidia {

constexpr const char* default_library = "libnvidia-ml.so.1";

class Finder : public DeviceFinder {
public:
    explicit Finder(std::string library = default_library) : library_{std::move(library)} {}

    std::vector<DeviceGroup> find() override;
    std::vector<std::pair<std::string, std::string>> environment_for(
        const std::vector<std::string>& ids) const override;

private:
    std::string library_;
};

}  // namespace drover::drivers::nvidia
