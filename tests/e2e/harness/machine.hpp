// One agent as a real process: its directory, its ports, its configuration file, its life.
#pragma once

#include <signal.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/agent/ports.hpp"
#include "tests/e2e/harness/api.hpp"
#include "tests/e2e/harness/process.hpp"

namespace drover::agent::cluster {

class Machine {
public:
    // `first_port` and the two after it are its own. `settings` are added to its configuration
    // file, `flags` to its command line.
    Machine(std::string name, const std::filesystem::path& root, std::uint16_t first_port,
            const std::string& settings, std::vector<std::string> flags = {});

    // On a host of its own, named like it, with the ports that an agent has by default. Nothing is
    // set but where its data is, and what `settings` (a configuration file, none where they are
    // empty) and `flags` say.
    Machine(const hosts::Host& host, const std::filesystem::path& root, const std::string& settings,
            std::vector<std::string> flags = {});

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] std::uint16_t http() const { return first_port_; }
    // Where its HTTP API and its RPC port are for others.
    [[nodiscard]] std::string url() const { return "http://" + endpoint(first_port_); }
    [[nodiscard]] std::string rpc() const {
        return endpoint(static_cast<std::uint16_t>(first_port_ + 1));
    }
    [[nodiscard]] std::filesystem::path directory() const { return directory_; }
    [[nodiscard]] std::filesystem::path log() const { return directory_ / "agent.log"; }

    void start();
    // From its next start on, the agent writes flight recordings into directory()/recordings.
    void record_flights(const std::string& public_pem);
    // SIGTERM, and the exit code that it ended with.
    [[nodiscard]] std::optional<int> stop();
    void ask_to_stop() const;
    void ask_to_reload() const { process_->signal(SIGHUP); }
    [[nodiscard]] std::optional<int> wait_for_end();
    // SIGKILL, and waits until the kernel has taken it away.
    void kill();
    void pause() const { process_->signal(SIGSTOP); }
    void resume() const { process_->signal(SIGCONT); }
    // The command line on this machine, pointed at this agent; on a host it finds it by itself.
    [[nodiscard]] int command(std::vector<std::string> arguments, std::string& output) const;
    // The command line without an agent, for commands that work on files.
    [[nodiscard]] int offline(std::vector<std::string> arguments, std::string& output) const;
    [[nodiscard]] bool runs() { return process_ && process_->runs(); }
    [[nodiscard]] pid_t pid() const { return process_->pid(); }
    [[nodiscard]] Api api(std::chrono::seconds timeout = std::chrono::seconds{20}) const {
        return Api{url(), timeout};
    }
    // Whether a process runs there, by the number that it has there.
    [[nodiscard]] bool has_process(pid_t number) const;

private:
    [[nodiscard]] std::string endpoint(std::uint16_t port) const;

    const hosts::Host* host_{nullptr};
    std::string name_;
    std::filesystem::path directory_;
    std::uint16_t first_port_;
    std::vector<std::string> arguments_;
    std::unique_ptr<Process> process_;
};

}  // namespace drover::agent::cluster
