#include "drivers/shared/os/host_program.hpp"

#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string_view>

#include "drivers/shared/os/run_program.hpp"

namespace drover::drivers {
namespace {

constexpr Duration version_timeout = std::chrono::seconds{10};

std::vector<std::string> folders_of_path() {
    const char* configured = std::getenv("PATH");
    std::string_view path = configured != nullptr ? configured : "/usr/bin:/bin";
    std::vector<std::string> folders;
    while (!path.empty()) {
        const std::size_t colon = std::min(path.find(':'), path.size());
        if (path.starts_with('/')) folders.emplace_back(path.substr(0, colon));
        path.remove_prefix(std::min(colon + 1, path.size()));
    }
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
    std::size_t begin = 0;
    for (; number > 0 && begin != std::string::npos; --number) {
        const std::size_t end = text.find('\n', begin);
        begin = end == std::string::npos ? end : end + 1;
    }
    return begin == std::string::npos ? "" : text.substr(begin, text.find('\n', begin) - begin);
}

}  // namespace drover::drivers
