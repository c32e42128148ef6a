#include "drivers/shared/plugin/devices.hpp"

namespace drover::drivers {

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
