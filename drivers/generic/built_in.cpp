// Lists the drivers that do not need Linux. It finds no devices.
#include "drivers/raw_exec/raw_exec.hpp"
#include "drivers/shared/plugin/devices.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

namespace mock_driver {
DriverKind kind();
}

const std::vector<DriverKind>& driver_kinds() {
    static const std::vector<DriverKind> all{mock_driver::kind(), raw_exec::kind()};
    return all;
}

const std::map<std::string, std::unique_ptr<DeviceFinder>>& device_finders() {
    static const std::map<std::string, std::unique_ptr<DeviceFinder>> none;
    return none;
}

}  // namespace drover::drivers
