// Lists the drivers and the kinds of devices that Linux has.
#include "drivers/shared/plugin/devices.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

#define DRIVER(name)   \
    namespace name {   \
    DriverKind kind(); \
    }
#include "drivers/drivers.def"
#undef DRIVER

const std::vector<DriverKind>& driver_kinds() {
    static const std::vector<DriverKind> all{
#define DRIVER(name) name::kind(),
#include "drivers/drivers.def"
#undef DRIVER
    };
    return all;
}

#define DEVICES(folder, name)                    \
    namespace folder {                           \
    std::unique_ptr<DeviceFinder> make_finder(); \
    }
#include "drivers/devices.def"
#undef DEVICES

const std::map<std::string, std::unique_ptr<DeviceFinder>>& device_finders() {
    static const auto all = [] {
        std::map<std::string, std::unique_ptr<DeviceFinder>> found;
#define DEVICES(folder, name) found.emplace(name, folder::make_finder());
#include "drivers/devices.def"
#undef DEVICES
        return found;
    }();
    return all;
}

}  // namespace drover::drivers
