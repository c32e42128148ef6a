// Three servers and two clients, each a process of the built program on a host of its own, and the
// questions that the tests ask of them. It ends with everything that it started.
#pragma once

#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/e2e/harness/machine.hpp"
#include "tests/e2e/harness/site.hpp"

namespace drover::agent::cluster {

// One task that was started: where, and as which process.
struct RunningTask {
    std::string allocation;
    std::string started_at;
    pid_t pid{};
    const Machine* machine{};
    [[nodiscard]] bool lives() const { return machine != nullptr && machine->has_process(pid); }
    friend auto operator<=>(const RunningTask&, const RunningTask&) = default;
};

// On loopback all of them share this machine's files and ports, as they do where no hosts can be
// made.
enum class Place : std::uint8_t { hosts, loopback };

// Agents as they come: told whom to join, by the first server's address, and what is in `settings`.
struct AsTheyCome {
    hosts::HostOptions hosts;
    std::string settings;
    std::size_t servers{3}, clients{2};
    // 0: as many as there are servers, which are told whom to join. Otherwise they are not.
    std::size_t alone_expecting{0};
};

// Any number of agents on loopback. Their nodes have raw_exec, and a sole one is named "client".
struct OnLoopback {
    std::size_t servers{1}, clients{0};
    std::string in_server{}, in_client{};  // settings for the blocks of these names
};

class Cluster {
public:
    // What is told of the n-th server goes into its server block.
    explicit Cluster(const std::vector<std::string>& told = {}, Place place = Place::hosts);
    // Only where hosts can be made.
    explicit Cluster(const AsTheyCome& machines);
    explicit Cluster(const OnLoopback& layout);

    void start();
    [[nodiscard]] const std::filesystem::path& root() const { return root_.path(); }
    [[nodiscard]] Machine& server(std::size_t i) { return servers_[i]; }
    [[nodiscard]] Machine& client(std::size_t i) { return clients_[i]; }
    [[nodiscard]] std::size_t server_count() const { return servers_.size(); }
    [[nodiscard]] std::size_t client_count() const { return clients_.size(); }
    [[nodiscard]] std::vector<Machine*> machines();
    // The network between them; null on loopback.
    [[nodiscard]] hosts::Site* site() { return site_.get(); }
    [[nodiscard]] hosts::Host& host_of(const Machine& machine);

    // A leader is known and both nodes are ready and in touch with it.
    [[nodiscard]] bool is_ready();
    // The server that says that it leads.
    [[nodiscard]] std::optional<std::size_t> leader();
    // Every server says of every server that it is alive, and where it really is.
    [[nodiscard]] bool know_each_other();

    // Every allocation of the job runs, and there are `count` of them.
    [[nodiscard]] bool runs(const std::string& job, std::size_t count);
    // What runs for the job, in order of allocation; restarts and repeated starts fail the test.
    [[nodiscard]] std::vector<RunningTask> tasks_of(const std::string& job);

    // What `operator raft state -json` prints of each server.
    [[nodiscard]] std::vector<Json> raft_states();
    // All three have applied the same index, and have the same digest there.
    [[nodiscard]] bool agrees();
    [[nodiscard]] std::set<std::string> job_ids(std::size_t server);

private:
    void place_on_hosts(const std::vector<std::string>& told);
    void place_on_loopback(const std::vector<std::string>& told, const OnLoopback& layout);

    // In this order, the agents end before their hosts, and those before their files.
    ScratchFolder root_;
    std::unique_ptr<hosts::Site> site_;
    std::deque<Machine> servers_;
    std::deque<Machine> clients_;
};

}  // namespace drover::agent::cluster
