// A small cluster for tests: servers with an instant disk and an orderly network, as fast as the
// test says, on a clock that only moves when told. Servers can be crashed, restarted and cut off;
// nodes and tasks are what the test says they are.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/schema/request.pb.h"
#include "engine/server/server.hpp"

namespace drover::server {

class Cluster {
public:
    struct Options {
        std::size_t servers = 3;
        std::function<void(Config&)> configure{};
    };
    explicit Cluster(Options options);
    Cluster() : Cluster(Options{}) {}

    // ---- time and faults

    void run_for(Duration time);
    // Lets time pass until the condition holds; fails the test after a simulated minute.
    [[nodiscard]] bool run_until(const std::function<bool()>& condition,
                                 Duration limit = std::chrono::seconds{60});
    void crash(std::size_t server);
    void restart(std::size_t server);
    void cut_off(std::size_t server) { cut_off_.insert(server); }
    void reconnect() { cut_off_.clear(); }
    // Messages between servers take half of this from now on; at first they take no time.
    void set_round_trip(Duration time) { one_way_ = time / 2; }
    // The wall clock of this server is ahead by so much from now on.
    void set_skew(std::size_t server, Duration ahead) { hosts_[server].skew = ahead; }
    // Every message between servers arrives twice, and once more at repeat_messages().
    void remember_messages() { remembered_.emplace(); }
    void repeat_messages();
    // Of the messages between servers, only those that it agrees to arrive.
    void filter(std::function<bool(std::size_t from, const PeerMessage&)> passes) {
        passes_ = std::move(passes);
    }
    // Log writes of this server are begun and not completed until released.
    void stall_disk(std::size_t server) { stalled_.insert(server); }
    void release_disk(std::size_t server);
    void fail_disk(std::size_t server);
    // The server's workers finish no plan until it restarts.
    void stall_workers(std::size_t server) { hosts_[server].workers_stall = true; }

    // ---- looking

    [[nodiscard]] Server& server(std::size_t number) { return *hosts_[number].server; }
    [[nodiscard]] bool up(std::size_t number) const { return hosts_[number].server.has_value(); }
    [[nodiscard]] std::optional<std::size_t> leader();
    // Waits for one; the number of the server.
    std::size_t elect();
    [[nodiscard]] std::size_t follower();
    [[nodiscard]] bool digests_equal();
    [[nodiscard]] std::string role_of(std::size_t number) {
        return server(number).raft_state().role();
    }
    // The workers that the server has given a plan since it started.
    [[nodiscard]] const std::set<std::uint32_t>& workers_asked(std::size_t server) const {
        return hosts_[server].workers_asked;
    }
    [[nodiscard]] const std::optional<std::string>& halted(std::size_t server) const {
        return hosts_[server].halted;
    }
    // The line that it last put on its log; empty before the first.
    [[nodiscard]] const std::string& last_report(std::size_t server) const {
        return hosts_[server].last_report;
    }
    [[nodiscard]] std::size_t snapshots_installed(std::size_t server) const {
        return hosts_[server].snapshots_installed;
    }

    // ---- asking

    Ticket ask(std::size_t server, schema::Request request);
    [[nodiscard]] ResponsePtr answer_to(Ticket ticket) const;
    // Asks and waits for the answer.
    schema::Response call(std::size_t server, schema::Request request);
    void abandon(std::size_t server, Ticket ticket);
    // As if it had been on its way until now.
    void deliver(std::size_t from, std::size_t to, PeerMessage message);

private:
    struct Host {
        ServerInfoPtr info;
        std::optional<Server> server;
        DurableState disk;
        std::deque<raft::WriteLog> stalled_writes;
        std::vector<Input> inbox;
        Planner planner;
        std::set<std::uint32_t> workers_asked;
        bool workers_stall = false;
        std::optional<std::string> halted;
        std::string last_report;
        Duration skew{};
        std::size_t snapshots_installed = 0;
    };

    void start(std::size_t number);
    void send(std::size_t to, PeerMessageReceived message);
    void deliver_what_arrived();
    bool step_everybody();
    void step(std::size_t number, std::vector<Input> inputs);
    void carry_out(std::size_t number, Effect& effect);
    void write(Host& host, const raft::WriteLog& write);
    [[nodiscard]] WallTime wall() const;

    Options options_;
    Instant now_{};
    Duration one_way_{};
    std::multimap<Instant, std::pair<std::size_t, PeerMessageReceived>> on_the_way_;
    std::vector<Host> hosts_;
    std::set<std::size_t> cut_off_;
    std::optional<std::vector<std::pair<std::size_t, PeerMessageReceived>>> remembered_;
    std::function<bool(std::size_t, const PeerMessage&)> passes_;
    std::set<std::size_t> stalled_;
    std::map<Ticket, ResponsePtr> answers_;
    std::uint64_t last_ticket_ = 0;
    std::uint64_t seed_ = 1;
};

// Configures servers to take a snapshot after so many entries, and to keep `trailing` of them.
[[nodiscard]] std::function<void(Config&)> snapshot_every(std::uint64_t entries,
                                                          std::uint64_t trailing);

// Returns the job's allocations that have not ended.
[[nodiscard]] std::vector<state::AllocationPtr> live_allocations(const Server& server,
                                                                 const std::string& job);

}  // namespace drover::server
