// Devices of this machine that jobs ask for by a `device` block. A kind of device is a folder and a
// line in devices.def, as a driver is.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct Device {
    std::string id;
    std::string trouble;  // why it does not work; empty: it does
    std::string pci_bus_id;
};

// "11441 MiB", "75 W", or a text without a unit.
struct DeviceValue {
    std::variant<std::int64_t, std::string> value;
    std::string unit{};
};

// Of one make: a job chooses by any part of vendor/type/name, and by attributes.
struct DeviceGroup {
    std::string vendor, type, name;
    std::vector<Device> devices;
    std::map<std::string, DeviceValue> attributes;
};

class DeviceFinder {
public:
    DeviceFinder() = default;
    DeviceFinder(const DeviceFinder&) = delete;
    DeviceFinder& operator=(const DeviceFinder&) = delete;
    virtual ~DeviceFinder() = default;

    // None where the machine has no such devices, or not what is needed to find them.
    [[nodiscard]] virtual std::vector<DeviceGroup> find() = 0;
    // Variables by which a task finds those that it was given, and no others.
    [[nodiscard]] virtual std::vector<std::pair<std::string, std::string>> environment_for(
        const std::vector<std::string>& ids) const = 0;
};

// By vendor and type, as "nvidia/gpu".
[[nodiscard]] const std::map<std::string, std::unique_ptr<DeviceFinder>>& device_finders();

}  // namespace drover::drivers
