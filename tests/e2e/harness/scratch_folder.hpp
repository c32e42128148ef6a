// A temporary folder for agents. Their tasks outlive them by design, so the folder ends with every
// process that names it. Declare it before the agents that use it.
#pragma once

#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>

#include "tests/e2e/harness/process.hpp"

namespace drover::agent::cluster {

class ScratchFolder {
public:
    ScratchFolder() {
        std::string pattern =
            std::filesystem::temp_directory_path() / ("drover-test-" + std::string(6, 'X'));
        if (::mkdtemp(pattern.data()) == nullptr) throw std::runtime_error{pattern};
        path_ = pattern;
        // Tasks may run as another user.
        std::filesystem::permissions(path_, std::filesystem::perms{0755});
    }
    ~ScratchFolder() {
        kill_all_that_mention(path_);
        // A dying task may still write files. A mount point stays until its owner removes it.
        for (int attempt = 0; attempt < 50; ++attempt) {
            std::error_code error;
            std::filesystem::remove_all(path_, error);
            if (!error || error == std::errc::device_or_resource_busy) return;
            pause_for(std::chrono::milliseconds{20});
        }
    }
    ScratchFolder(const ScratchFolder&) = delete;
    ScratchFolder& operator=(const ScratchFolder&) = delete;

    [[nodiscard]] const std::filesystem::path& path() const { return path_; }
    // Returns the file's path.
    std::string write(const std::string& name, const std::string& content) const {
        std::ofstream{path_ / name, std::ios::binary} << content;
        return path_ / name;
    }

private:
    std::filesystem::path path_;
};

}  // namespace drover::agent::cluster
