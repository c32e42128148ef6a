// A machine on which a reader follows a page: a host with a root file system of its own, the
// package of this build, and a shell.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <string>

#include "tests/e2e/harness/site.hpp"

namespace drover::docs {

class Machine {
public:
    Machine(agent::hosts::Site& site, const std::string& name, const std::filesystem::path& folder);
    ~Machine();
    Machine(const Machine&) = delete;
    Machine& operator=(const Machine&) = delete;

    // In the shell's current folder.
    void write(const std::string& path, const std::string& content);

    // A command that was typed. Where it goes, its variables and folders stay for the next one.
    class Typed {
    public:
        [[nodiscard]] std::string output() const;
        [[nodiscard]] bool ended() const;
        [[nodiscard]] int exit_code() const;

    private:
        friend class Machine;
        explicit Typed(std::filesystem::path files) : files_{std::move(files)} {}
        std::filesystem::path files_;  // ".out" and ".code" follow
    };
    enum class Ends : bool { no, yes };
    [[nodiscard]] Typed type(const std::string& command, Ends ends);

private:
    std::filesystem::path folder_;  // the machine sees it as /run/exchange
    agent::hosts::Host* host_;
    agent::hosts::Descriptor shell_;
    pid_t pid_{-1};
    unsigned typed_{0};
};

}  // namespace drover::docs
