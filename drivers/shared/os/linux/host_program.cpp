#include "drivers/shared/os/host_program.hpp"

#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string_view>

#include "drivers/shared/os/run_program.hpp"
#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

constexpr Duration version_timeout = std::chrono::seconds{10};

std::vector<std::string> folders_of_path() {
    const char* configured = std::getenv("PATH");
    auto folders = split<std::string>(configured != nullptr ? configured : "/usr/bin:/bin", ':');
    std::erase_if(folders, [](const std::string& one) { return !one.starts_with('/'); });
    return folders;
}

}  // namespace

std::string find_host_program(const std::string& name) {
    for (const std::string& folder : folders_of_path()) {
        std::string candidate = folder + "/" + name;
        if (::access(candidate.c_str(), X_OK) == 0) return candidate;
    }
    return {};
}

std::vector<std::string> host_programs(std::string_view beginning) {
    std::set<std::string> found;
    for (const std::string& folder : folders_of_path()) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator{folder, error}) {
            const std::string name = entry.path().filename().string();
            if (name.starts_with(beginning) && ::access(entry.path().c_str(), X_OK) == 0)
                found.insert(name);
        }
    }
    return {found.begin(), found.end()};
}

std::string real_path(const std::string& path) {
    std::error_code error;
    const auto found = std::filesystem::canonical(path, error);
    return error ? "" : found.string();
}

std::string version_text(const std::string& program, const std::string& option) {
    const auto printed =
        run_to_end({program, option}, "", std::vector<std::string>{}, version_timeout);
    return printed && printed->status == 0 ? printed->output + printed->errors : "";
}

std::string line_of(const std::string& text, std::size_t number) {
    const auto lines = split<std::string>(text, '\n');
    return number < lines.size() ? lines[number] : "";
}

}  // namespace drover::drivers
