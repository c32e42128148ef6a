// The drivers of one agent, by name. Filled once at start, read from any thread afterwards.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/driver.hpp"

namespace drover::drivers {

class DriverRegistry {
public:
    // All of drivers.def; the options are by the driver's name.
    static DriverRegistry with_builtin(const std::map<std::string, Config>& options);

    void add(std::string name, std::unique_ptr<Driver> driver);
    void add_alias(std::string alias, std::string name);
    void remove(const std::string& name) { drivers_.erase(name); }

    // Null for an unknown name.
    [[nodiscard]] Driver* find(std::string_view name) const;
    // Without aliases, in order.
    [[nodiscard]] std::vector<std::string> names() const;

private:
    std::map<std::string, std::unique_ptr<Driver>, std::less<>> drivers_;
    std::map<std::string, std::string, std::less<>> aliases_;
};

}  // namespace drover::drivers
