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
#include "tests/e2e/harness/config_blocks.hpp"
#include "tests/e2e/harness/process.hpp"
#include "tests/e2e/harness/scratch_folder.hpp"

namespace drover::agent::cluster {

// The agent under test. The variable DROVER_PROGRAM lets a benchmark measure another release.
[[nodiscard]] std::string tested_program();

class Machine {
public:
    // On loopback, with three ports of its own. `settings` are added to its configuration file,
    // `flags` to its command line.
    Machine(std::string name, const std::filesystem::path& root, const std::string& settings = "",
            std::vector<std::string> flags = {});

    // On a host of its own, named like it, with the ports that an agent has by default. Nothing is
    // set but where its data is, and what `settings` (a configuration file, none where they are
    // empty) and `flags` say.
    Machine(const hosts::Host& host, const std::filesystem::path& root, const std::string& settings,
            std::vector<std::string> flags = {});
    // Shows the end of its log if the test has failed.
    ~Machine();

    // Replaces the `settings` of an agent on loopback. Servers name each other's ports, so all of
    // them must exist before the first gets its settings.
    void configure(const std::string& settings) const;
    // Writes a second configuration file, which each call replaces. It takes effect at the next
    // start, or at the next reload if it was there at the last start.
    void amend(const std::string& settings);

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] std::uint16_t http() const { return first_port_; }
    // Where its HTTP API, its RPC port and its serf port are for others.
    [[nodiscard]] std::string url() const { return (https ? "https://" : "http://") + endpoint(0); }
    [[nodiscard]] std::string rpc() const { return endpoint(1); }
    [[nodiscard]] std::string serf() const { return endpoint(2); }
    [[nodiscard]] std::filesystem::path directory() const { return directory_; }
    [[nodiscard]] std::filesystem::path log() const { return directory_ / "agent.log"; }
    [[nodiscard]] std::filesystem::path data() const { return directory_ / "data"; }
    [[nodiscard]] std::string logged() const { return content_of(log()); }
    [[nodiscard]] bool await_log(const std::string& part) const;
    // Writes a file into directory(), and returns its path.
    std::string write(const std::string& name, const std::string& content) const;

    void start(const std::string& program = tested_program());
    // If it runs, it must first stop in order.
    void restart(const std::string& program = tested_program());
    // Restarts it with an empty log. Returns false unless it reports that it has started.
    [[nodiscard]] bool boot();
    [[nodiscard]] bool await_leader() const;
    // Waits until exactly so many nodes of its cluster are ready.
    [[nodiscard]] bool wait_until_ready(std::size_t nodes = 1) const;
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
    [[nodiscard]] int command(std::vector<std::string> arguments, std::string& output,
                              const std::string& program = tested_program()) const;
    // The command line without an agent, for commands that work on files.
    [[nodiscard]] int offline(std::vector<std::string> arguments, std::string& output,
                              const std::string& program = tested_program()) const;
    // Expects the exit code `code` of a command, and returns its output. -address and -token are
    // inserted after the first `words` arguments.
    std::string cli(std::vector<std::string> arguments, int code = 0, int words = 2) const;
    // Expects `job run -detach` to accept this text of a job file.
    void run_job(const std::string& hcl) const;
    [[nodiscard]] bool runs() { return process_ && process_->runs(); }
    [[nodiscard]] pid_t pid() const { return process_->pid(); }
    [[nodiscard]] Api api(std::chrono::seconds timeout = std::chrono::seconds{20}) const {
        return Api{url(), timeout};
    }
    // Whether a process runs there, by the number that it has there.
    [[nodiscard]] bool has_process(pid_t number) const;
    // A figure of its /proc/PID/status, such as "VmRSS" or the peak "VmHWM".
    [[nodiscard]] std::size_t memory_kib(const std::string& field) const;
    [[nodiscard]] std::ptrdiff_t thread_count() const;
    // Includes the time in the kernel. Throws if the agent has ended.
    [[nodiscard]] double cpu_seconds() const;

    // The requests below carry the token `as`, or `token` if that is empty.
    [[nodiscard]] std::unique_ptr<io::HttpClient> connect(const std::string& as = {}) const;
    // Returns status 0 and no body if the agent does not respond.
    io::HttpResponse send(const std::string& method, const std::string& target,
                          const std::string& body = {}, const std::string& as = {}) const;
    // Returns null unless the status is 200.
    [[nodiscard]] Json get(const std::string& target) const;
    // Fails the test unless the status is 200.
    Json json(const std::string& method, const std::string& target,
              const std::string& body = {}) const;
    [[nodiscard]] Json::Array allocations(const std::string& job) const;
    // Returns null if the job has none.
    [[nodiscard]] Json first_allocation(const std::string& job) const;
    // Waits until the JSON of exactly `count` of the job's allocations contains `part`.
    [[nodiscard]] bool await_allocations(const std::string& job, int count,
                                         const std::string& part) const;
    // Both bootstrap the ACL system, and set `token` to the management token.
    [[nodiscard]] bool try_bootstrap();
    void bootstrap();

    std::string token;
    std::optional<io::CredentialFiles> https;  // the client's files, if its HTTP port has TLS

private:
    [[nodiscard]] std::string endpoint(int offset) const;

    const hosts::Host* host_{nullptr};
    std::string name_;
    std::filesystem::path directory_;
    std::optional<Ports> ports_;  // none on a host
    std::uint16_t first_port_;
    std::vector<std::string> arguments_;
    std::unique_ptr<Process> process_;
};

}  // namespace drover::agent::cluster
