#include "tests/docs/machine.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <utility>

namespace drover::docs {
namespace {

namespace hosts = agent::hosts;

std::string content_of(const std::filesystem::path& file) {
    std::ifstream stream{file};
    return {std::istreambuf_iterator<char>{stream}, {}};
}

std::pair<hosts::Descriptor, hosts::Descriptor> make_pipe() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) throw std::runtime_error{std::strerror(errno)};
    return {hosts::Descriptor{ends[0]}, hosts::Descriptor{ends[1]}};
}

}  // namespace

Machine::Machine(hosts::Site& site, const std::string& name, const std::filesystem::path& folder)
    : folder_{folder / name}, host_{&site.add(name)}, shell_{-1} {
    std::filesystem::create_directories(folder_);
    const std::string script = DROVER_SOURCE "/tests/docs/machine";
    const std::string log = folder_ / "log";
    const std::string exchange = folder_;
    auto [reading, writing] = make_pipe();
    const hosts::PidNamespaceScope births{&host_->first_process()};
    pid_ = ::fork();
    if (pid_ == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        const int output = ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0644);
        ::dup2(reading.get(), STDIN_FILENO);
        ::dup2(output, STDOUT_FILENO);
        ::dup2(output, STDERR_FILENO);
        if (!host_->first_process().enter()) ::_exit(126);
        ::execl("/bin/bash", "bash", script.c_str(), exchange.c_str(), DROVER_SOURCE,
                DROVER_PACKAGE, nullptr);
        ::_exit(127);
    }
    shell_ = std::move(writing);
}

Machine::~Machine() {
    ::kill(pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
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
                                 content_of(folder_ / "log")};
    return Typed{folder_ / files};
}

std::string Machine::Typed::output() const { return content_of(files_.string() + ".out"); }

bool Machine::Typed::ended() const { return std::filesystem::exists(files_.string() + ".code"); }

int Machine::Typed::exit_code() const { return std::stoi(content_of(files_.string() + ".code")); }

}  // namespace drover::docs
