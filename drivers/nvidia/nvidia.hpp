// Graphics processors of NVIDIA, as the library that comes with their driver tells of them. It is
// loaded when an agent starts: machines without it have no such devices.
#pragma once

#include <memory>
#include <string>

#include "drivers/shared/plugin/devices.hpp"

namespace drover::drivers::nvidia {

constexpr const char* usual_library = "libnvidia-ml.so.1";

class Finder : public DeviceFinder {
public:
    explicit Finder(std::string library = usual_library) : library_{std::move(library)} {}

    std::vector<DeviceGroup> find() override;
    std::vector<std::pair<std::string, std::string>> environment_for(
        const std::vector<std::string>& ids) const override;

private:
    std::string library_;
};

}  // namespace drover::drivers::nvidia
