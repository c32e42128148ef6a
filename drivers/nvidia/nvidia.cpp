#include "drivers/nvidia/nvidia.hpp"

#include <dlfcn.h>

#include <algorithm>
#include <array>
#include <optional>

#include "engine/base/strings.hpp"

namespace drover::drivers::nvidia {
namespace {

// Declares the parts of the NVML API that are used here. Every NVML function returns 0 on success.
using Handle = void*;
struct Memory {
    unsigned long long total, free, used;
};
struct PciInfo {
    std::array<char, 16> old_bus_id;
    unsigned domain, bus, device, device_id, subsystem_id;
    std::array<char, 32> bus_id;
};
constexpr unsigned graphics_clock = 0;
constexpr unsigned memory_clock = 2;

class Library {
public:
    explicit Library(const std::string& name)
        : opened_{::dlopen(name.c_str(), RTLD_NOW | RTLD_LOCAL)} {
        ready_ = opened_ != nullptr && call<>("nvmlInit_v2");
    }
    ~Library() {
        if (ready_) (void)call<>("nvmlShutdown");
        if (opened_ != nullptr) ::dlclose(opened_);
    }
    Library(const Library&) = delete;
    Library& operator=(const Library&) = delete;

    [[nodiscard]] bool ready() const { return ready_; }

    // Returns false if the function is missing from the library or fails.
    template <class... Arguments>
    [[nodiscard]] bool call(const char* name, Arguments... arguments) const {
        auto* const function =
            // POSIX allows this cast
            reinterpret_cast<int (*)(Arguments...)>(::dlsym(opened_, name));
        return function != nullptr && function(arguments...) == 0;
    }
    template <class... First>
    [[nodiscard]] std::string text(const char* name, First... first) const {
        std::array<char, 96> buffer{};
        const auto size = static_cast<unsigned>(buffer.size());
        if (!call(name, first..., buffer.data(), size)) return {};
        buffer.back() = '\0';
        return buffer.data();
    }

private:
    void* opened_;
    bool ready_ = false;
};

void add_clock(const Library& library, Handle device, unsigned kind, const std::string& name,
               DeviceGroup& group) {
    unsigned mhz = 0;
    if (library.call("nvmlDeviceGetMaxClockInfo", device, kind, &mhz))
        group.attributes[name] = {std::int64_t{mhz}, "MHz"};
}

void describe(const Library& library, Handle device, DeviceGroup& group) {
    Memory memory{};
    if (library.call("nvmlDeviceGetMemoryInfo", device, &memory))
        group.attributes["memory"] = {static_cast<std::int64_t>(memory.total >> 20U), "MiB"};
    unsigned milliwatts = 0;
    if (library.call("nvmlDeviceGetPowerManagementLimit", device, &milliwatts))
        group.attributes["power"] = {std::int64_t{milliwatts / 1000}, "W"};
    add_clock(library, device, graphics_clock, "cores_clock", group);
    add_clock(library, device, memory_clock, "memory_clock", group);
    const std::string version = library.text("nvmlSystemGetDriverVersion");
    if (!version.empty()) group.attributes["driver_version"] = {version};
}

Device device_of(const Library& library, Handle handle, unsigned number) {
    Device device{library.text("nvmlDeviceGetUUID", handle), {}, {}};
    PciInfo pci{};
    if (library.call("nvmlDeviceGetPciInfo_v3", handle, &pci)) {
        pci.bus_id.back() = '\0';
        device.pci_bus_id = pci.bus_id.data();
    }
    if (device.id.empty()) {
        device.id = std::to_string(number);
        device.health_problem = "the driver does not tell its UUID";
    }
    return device;
}

}  // namespace

std::vector<DeviceGroup> Finder::find() {
    const Library library{library_};
    unsigned count = 0;
    if (!library.ready() || !library.call("nvmlDeviceGetCount_v2", &count)) return {};
    std::vector<DeviceGroup> groups;
    for (unsigned number = 0; number < count; ++number) {
        Handle handle = nullptr;
        if (!library.call("nvmlDeviceGetHandleByIndex_v2", number, &handle)) continue;
        const std::string name = library.text("nvmlDeviceGetName", handle);
        auto group = std::ranges::find(groups, name, &DeviceGroup::name);
        if (group == groups.end()) {
            groups.push_back({"nvidia", "gpu", name, {}, {}});
            group = std::prev(groups.end());
            describe(library, handle, *group);
        }
        group->devices.push_back(device_of(library, handle, number));
    }
    return groups;
}

// Container runtimes read NVIDIA_VISIBLE_DEVICES, and host programs read CUDA_VISIBLE_DEVICES.
std::vector<std::pair<std::string, std::string>> Finder::environment_for(
    const std::vector<std::string>& ids) const {
    const std::string list = joined(ids, ",");
    return {{"NVIDIA_VISIBLE_DEVICES", list}, {"CUDA_VISIBLE_DEVICES", list}};
}

std::unique_ptr<DeviceFinder> make_finder() { return std::make_unique<Finder>(); }

}  // namespace drover::drivers::nvidia
