#include "tests/e2e/harness/machine.hpp"

#include <signal.h>
#include <unistd.h>

#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <stdexcept>
#include <utility>

#include "tests/e2e/harness/site.hpp"

namespace drover::agent::cluster {

namespace fs = std::filesystem;

constexpr std::uint16_t default_http_port = 4646;

namespace {

// The variable lets a benchmark measure the program of another release.
const char* program() {
    const char* const other = std::getenv("DROVER_PROGRAM");
    return other != nullptr ? other : DROVER_PROGRAM;
}

}  // namespace

Machine::Machine(std::string name, const fs::path& root, std::uint16_t first_port,
                 const std::string& settings, std::vector<std::string> flags)
    : name_{std::move(name)},
      directory_{root / name_},
      first_port_{first_port},
      arguments_{"-config", (directory_ / "agent.hcl").string()} {
    fs::create_directories(directory_);
    std::ofstream config{directory_ / "agent.hcl"};
    config << "name      = \"" << name_ << "\"\n"
           << "data_dir  = \"" << (directory_ / "data").string() << "\"\n"
           << "bind_addr = \"127.0.0.1\"\n"
           << "log_level = \"DEBUG\"\n"
           << "ports {\n  http = " << first_port_ << "\n  rpc = " << first_port_ + 1
           << "\n  serf = " << first_port_ + 2 << "\n}\n"
           << settings;
    arguments_.insert(arguments_.end(), flags.begin(), flags.end());
}

Machine::Machine(const hosts::Host& host, const fs::path& root, const std::string& settings,
                 std::vector<std::string> flags)
    : host_{&host},
      name_{host.name()},
      directory_{root / name_},
      first_port_{default_http_port},
      arguments_{"-data-dir=" + (directory_ / "data").string()} {
    fs::create_directories(directory_);
    if (!settings.empty()) {
        std::ofstream{directory_ / "agent.hcl"} << settings;
        arguments_.push_back("-config=" + (directory_ / "agent.hcl").string());
    }
    arguments_.insert(arguments_.end(), flags.begin(), flags.end());
}

std::string Machine::endpoint(std::uint16_t port) const {
    return host_ == nullptr ? "127.0.0.1:" + std::to_string(port) : host_->endpoint(port);
}

void Machine::record_flights(const std::string& public_pem) {
    std::ofstream{directory_ / "recorder.pub"} << public_pem;
    std::ofstream{directory_ / "recorder.hcl"}
        << "flight_recorder {\npublic_key_file = " << directory_ / "recorder.pub"
        << "\ndir = " << directory_ / "recordings"
        << "\nmax_files = 10000\nmax_bytes = 10000000000\n}\n";
    arguments_.push_back("-config=" + (directory_ / "recorder.hcl").string());
}

void Machine::start() {
    std::vector<std::string> command{program(), "agent"};
    command.insert(command.end(), arguments_.begin(), arguments_.end());
    process_ = std::make_unique<Process>(command, log(), host_);
}

void Machine::ask_to_stop() const { process_->signal(SIGTERM); }

std::optional<int> Machine::wait_for_end() {
    if (!eventually([&] { return !runs(); })) return std::nullopt;
    return process_->exit_code();
}

std::optional<int> Machine::stop() {
    ask_to_stop();
    return wait_for_end();
}

int Machine::command(std::vector<std::string> arguments, std::string& output) const {
    if (host_ == nullptr) arguments.push_back("-address=" + url());
    return offline(std::move(arguments), output);
}

int Machine::offline(std::vector<std::string> arguments, std::string& output) const {
    arguments.insert(arguments.begin(), program());
    return run(arguments, directory_, output, host_);
}

bool Machine::has_process(pid_t number) const {
    const fs::path process = "/proc/" + std::to_string(number);
    return fs::exists(host_ == nullptr ? process : host_->first_process().host_path(process));
}

void Machine::kill() { process_.reset(); }

}  // namespace drover::agent::cluster
