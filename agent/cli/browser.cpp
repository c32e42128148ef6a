#include "agent/cli/browser.hpp"

#include <cstdlib>
#include <thread>

#include "io/os/processes/spawn.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {

Result<void> start_browser(const std::string& url) {
    const char* const chosen = std::getenv("BROWSER");
    std::vector<std::string> command = os::browser_command();
    if (chosen != nullptr && *chosen != '\0') command = {chosen};
    const auto refusal =
        fail(Errc::not_found, "No browser could be started with " + command.front());
    if (!url.starts_with("http")) return refusal;
    command.push_back(url);
    const auto child = drivers::spawn_program({.command = std::move(command),
                                               .environment = std::nullopt,
                                               .closes_other_descriptors = true});
    if (!child) return refusal;
    std::thread{drivers::wait_for_child, *child}.detach();
    return {};
}

}  // namespace drover::agent::cli
