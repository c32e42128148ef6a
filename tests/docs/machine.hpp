// A test machine that runs a page's commands. It has its own root file system, a shell, and the
// Debian package of this build installed.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>

#include "tests/e2e/harness/process.hpp"
#include "tests/e2e/harness/site.hpp"

namespace drover::docs {

class Machine {
public:
    Machine(agent::hosts::Site& site, const std::string& name, const std::filesystem::path& folder);

    // Writes a file on the machine. A relative path starts at the shell's working directory.
    void write(const std::string& path, const std::string& content);

    // A command that was sent to the shell. All commands share one shell, so later commands see the
    // variables and the working directory that a foreground command sets.
    class Typed {
    public:
        [[nodiscard]] std::string output() const;
        [[nodiscard]] bool ended() const;
        [[nodiscard]] int exit_code() const;

    private:
        friend class Machine;
        explicit Typed(std::filesystem::path files) : files_{std::move(files)} {}
        std::filesystem::path files_;  // common prefix of the ".out" and ".code" files
    };
    enum class Ends : bool { no, yes };
    [[nodiscard]] Typed type(const std::string& command, Ends ends);

private:
    std::filesystem::path folder_;  // mounted at /run/exchange on the machine
    agent::hosts::Host* host_;
    drivers::UniqueFd shell_;
    std::optional<agent::cluster::Process> process_;
    unsigned typed_{0};
};

}  // namespace drover::docs
