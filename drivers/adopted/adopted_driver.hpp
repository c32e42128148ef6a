// Supervises the tasks that Nomad has started, until each ends. It starts none.
#pragma once

#include <memory>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

// `docker` is the built-in driver, which must outlive every call.
[[nodiscard]] std::unique_ptr<Driver> make_adopted_driver(Driver& docker);

}  // namespace drover::drivers
