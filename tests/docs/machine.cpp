#include "tests/docs/machine.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <stdexcept>
#include <utility>

namespace drover::docs {

namespace hosts = agent::hosts;

Machine::Machine(hosts::Site& site, const std::string& name, const std::filesystem::path& folder)
    : folder_{folder / name}, host_{&site.add(name)}, shell_{-1} {
    std::filesystem::create_directories(folder_);
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) throw std::runtime_error{std::strerror(errno)};
    const drivers::UniqueFd reading{ends[0]};
    shell_ = drivers::UniqueFd{ends[1]};
    const std::string script = DROVER_SOURCE "/tests/docs/machine";
    process_.emplace(
        std::vector<std::string>{"/bin/bash", script, folder_, DROVER_SOURCE, DROVER_PACKAGE},
        folder_ / "log", host_, reading.get());
}

void Machine::write(const std::string& path, const std::string& content) {
    const std::string name = "file." + std::to_string(++typed_);
    std::ofstream{folder_ / name} << content;
    const auto copied = type(
        "mkdir -p \"$(dirname '" + path + "')\" && cat /run/exchange/" + name + " > '" + path + "'",
        Ends::yes);
    while (!copied.ended()) ::usleep(2000);
    if (copied.exit_code() != 0) throw std::runtime_error{path + ": " + copied.output()};
}

Machine::Typed Machine::type(const std::string& command, Ends ends) {
    const std::string files = "typed." + std::to_string(++typed_);
    const std::string there = "/run/exchange/" + files;
    std::string line = "{ " + command + "\n} > " + there + ".out 2>&1 < /dev/null";
    line += ends == Ends::no
                ? " &\n"
                : "\necho $? > " + there + ".new; mv " + there + ".new " + there + ".code\n";
    if (::write(shell_.get(), line.data(), line.size()) != static_cast<ssize_t>(line.size()))
        throw std::runtime_error{"the shell of " + host_->name() + " has ended:\n" +
                                 agent::cluster::content_of(folder_ / "log")};
    return Typed{folder_ / files};
}

std::string Machine::Typed::output() const {
    return agent::cluster::content_of(files_.string() + ".out");
}

bool Machine::Typed::ended() const { return std::filesystem::exists(files_.string() + ".code"); }

int Machine::Typed::exit_code() const {
    return std::stoi(agent::cluster::content_of(files_.string() + ".code"));
}

}  // namespace drover::docs
