#include "drivers/shared/os/host_program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string_view>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {
namespace {

constexpr auto read_timeout = std::chrono::seconds{10};

// Reads until EOF, up to 64 KiB. Returns an empty string on timeout.
std::string read_output(int stream) {
    const auto deadline = std::chrono::steady_clock::now() + read_timeout;
    std::string text;
    std::array<char, 4096> buffer{};
    while (text.size() < 65536) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now());
        pollfd waited{stream, POLLIN, 0};
        if (left.count() <= 0 || ::poll(&waited, 1, static_cast<int>(left.count())) <= 0) return {};
        const ssize_t count = ::read(stream, buffer.data(), buffer.size());
        if (count <= 0) break;
        text.append(buffer.data(), static_cast<std::size_t>(count));
    }
    return text;
}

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
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return {};
    const UniqueFd reading{ends[0]};
    UniqueFd writing{ends[1]};
    posix_spawn_file_actions_t actions{};
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_adddup2(&actions, writing.get(), 1);
    ::posix_spawn_file_actions_adddup2(&actions, writing.get(), 2);
    std::array<char*, 3> arguments{const_cast<char*>(program.c_str()),
                                   const_cast<char*>(option.c_str()), nullptr};
    std::array<char*, 1> no_environment{nullptr};
    pid_t pid = 0;
    const int error = ::posix_spawn(&pid, program.c_str(), &actions, nullptr, arguments.data(),
                                    no_environment.data());
    ::posix_spawn_file_actions_destroy(&actions);
    if (error != 0) return {};
    writing.reset();
    std::string text = read_output(reading.get());
    if (text.empty()) ::kill(pid, SIGKILL);
    int status = 0;
    while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    return status == 0 ? text : "";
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
