// The drivers of one agent, by name. Filled once at start, read from any thread afterwards.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/shared/plugin/driver.hpp"

namespace drover::drivers {

class DriverRegistry {
public:
    // All of drivers.def; the options are by the driver's name.
    static DriverRegistry with_builtin(const std::map<std::string, Config>& options);

    void add(std::string name, std::unique_ptr<Driver> driver);
    // A built-in driver of that name gets no new tasks, and keeps those that it has.
    void add_plugin(const std::string& name, std::unique_ptr<Driver> driver);
    void add_alias(std::string alias, std::string name);
    void add_adopted(std::unique_ptr<Driver> driver) { adopted_ = std::move(driver); }
    // The node no longer offers the driver, which still finds and stops the tasks that it has.
    void withhold(std::string name) { withheld_.insert(std::move(name)); }

    // Null for an unknown name.
    [[nodiscard]] Driver* find(std::string_view name) const;
    // Null if the driver that started the task is gone.
    [[nodiscard]] Driver* owner_of(const TaskHandle& handle) const;
    // Without aliases, in order.
    [[nodiscard]] std::vector<std::string> names() const;
    [[nodiscard]] bool is_offered(const std::string& name) const {
        return !withheld_.contains(name);
    }

private:
    std::map<std::string, std::unique_ptr<Driver>, std::less<>> drivers_;
    std::map<std::string, std::string, std::less<>> aliases_;
    std::map<std::string, std::unique_ptr<Driver>> replaced_;  // by each plugin; may be null
    std::set<std::string> withheld_;
    std::unique_ptr<Driver> adopted_;
};

}  // namespace drover::drivers
