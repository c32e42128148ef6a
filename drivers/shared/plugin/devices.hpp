// Defines the interface for devices that jobs request with a `device` block. To add a kind of
// device, add a directory and a line in devices.def.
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
    std::string health_problem;  // why the device is unhealthy; empty if it is healthy
    std::string pci_bus_id;
};

// An attribute value: a number with a unit ("11441 MiB", "75 W") or a string.
struct DeviceValue {
    std::variant<std::int64_t, std::string> value;
    std::string unit{};
};

// A group of devices of one model. Jobs select a group by vendor/type/name and by attributes.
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

    // Returns no groups if the machine has no such devices or lacks the software to detect them.
    [[nodiscard]] virtual std::vector<DeviceGroup> find() = 0;
    // Returns the environment variables that restrict a task to its assigned devices.
    [[nodiscard]] virtual std::vector<std::pair<std::string, std::string>> environment_for(
        const std::vector<std::string>& ids) const = 0;
};

// Returns all device finders, keyed by vendor and type, such as "nvidia/gpu".
[[nodiscard]] const std::map<std::string, std::unique_ptr<DeviceFinder>>& device_finders();

}  // namespace drover::drivers
