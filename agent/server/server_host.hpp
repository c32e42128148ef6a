// Runs one server engine for real: its thread, its log in RocksDB, its snapshot files, its peers
// over the transport. It turns effects into happenings and happenings into inputs, and decides
// nothing.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/flight_recorder/recorded.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/server/backups/snapshot_host.hpp"
#include "agent/server/keyring/front_end.hpp"
#include "agent/server/login/logins.hpp"
#include "agent/server/meter.hpp"
#include "agent/server/plan_markers.hpp"
#include "agent/server/region_host.hpp"
#include "engine/base/uuid.hpp"
#include "engine/membership/address_book.hpp"
#include "engine/membership/boundary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/boundary.hpp"
#include "engine/server/server.hpp"
#include "io/disk/mark_file.hpp"
#include "io/runtime/engine_thread.hpp"
#include "io/runtime/worker_pool.hpp"
#include "io/store/snapshot_files.hpp"
#include "io/store/store.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

// Who this server is, for as long as its data directory lives.
struct ServerIdentity {
    Uuid id;
    std::uint64_t raft_id{};
};
[[nodiscard]] Result<ServerIdentity> load_server_identity(const std::string& server_dir);

// The guard of design: refuses a lowered raft_protocol, warns about an unusable file, writes the
// number. Nothing happens in dev mode.
[[nodiscard]] Result<void> guard_raft_version(const Config& config);

class ServerHost {
public:
    // The server has stopped for good; the agent should end.
    using OnHalt = std::function<void(std::string reason)>;

    // Opens store and snapshots and reads what is there.
    [[nodiscard]] static Result<std::unique_ptr<ServerHost>> open(const Config& config,
                                                                  server::ServerInfoPtr self,
                                                                  OnHalt on_halt);
    ~ServerHost();
    ServerHost(const ServerHost&) = delete;
    ServerHost& operator=(const ServerHost&) = delete;

    // There is a log or a snapshot from an earlier life: no handshake is needed.
    [[nodiscard]] bool has_state() const { return !durable_.raft.empty(); }
    // Begins to live, with the first voters of a new cluster, or none. `transport` outlives the
    // host.
    [[nodiscard]] Result<void> start(std::vector<server::ServerInfoPtr> bootstrap,
                                     io::Transport& transport);

    // A leader hands over to another server, so that nobody has to wait for an election. Returns
    // when that is done, cannot be done, or takes longer than `patience`.
    void step_aside(Duration patience);
    // Leaves the group, so that a majority of the others is enough from now on; a leader hands over
    // first. Returns when that is done, refused, or takes longer than `patience`.
    void leave(Duration patience);
    // What the others are to be told of this server from now on: where it listens, say.
    void moved(server::ServerInfoPtr self);
    // Steps no more and sends nothing; the transport may go after this.
    void stop();
    [[nodiscard]] bool running() const { return running_; }

    // Answered exactly once, from any thread.
    // Before start() nobody leads.
    std::uint64_t ask(server::RequestPtr request, OnResponse on_response,
                      io::Wake wake = io::Wake::now);
    // The same for an encoded request that a server of another region has forwarded.
    std::uint64_t ask_from_region(const std::string& bytes, OnResponse on_response);
    void abandon(std::uint64_t asked);
    [[nodiscard]] RegionHost& regions() { return regions_; }
    // See Backend::queue_requests(). An ask() inside `handle` passes wake_for().
    [[nodiscard]] static bool queue_requests(const std::function<void()>& handle);
    void serve_queued();
    [[nodiscard]] io::Wake wake_for(const schema::Request& request) const;
    // Every ask() passes it. This agent's own work asks it as a server.
    [[nodiscard]] FrontEnd& front_end() { return front_end_; }
    [[nodiscard]] const SnapshotHost& backups() const { return backups_; }

    // ---- from the transport, on its thread

    // `address` is where the sender listens, as it said when it connected: a server that waits to
    // be taken into a cluster knows its peers by nothing else.
    void message(std::uint64_t from_raft_id, const std::string& address, std::string bytes);
    void request(const io::Peer& from, std::string bytes, const io::Responder& responder);
    // All that had arrived was handed over.
    void drained();
    void peer_event(const io::PeerEvent& event);

    // A server said in the join handshake where it listens; `told_at` is by its clock, in Unix ns,
    // 0 where it does not say.
    void said(std::uint64_t raft_id, const std::string& address, std::int64_t told_at);

    // The servers that the cluster knows of, as the engine last told.
    [[nodiscard]] std::vector<server::ServerInfoPtr> servers() const;
    // The same servers as this one sees them now: who is in reach, and what is wrong.
    [[nodiscard]] schema::MemberList members() const;
    // Raft id of the leader as this server knows it; 0 while there is none.
    [[nodiscard]] std::uint64_t leader() const { return leader_; }
    // Why this server cannot serve although it may know a leader; none where it can.
    [[nodiscard]] std::optional<std::string> health_problem() const;
    // How often its log was synced since it was opened.
    [[nodiscard]] std::uint64_t log_syncs() const { return store_->syncs(); }
    [[nodiscard]] std::optional<io::Address> destination(std::uint64_t raft_id) const;
    [[nodiscard]] metrics::ServerMeter& meter() { return meter_; }
    // Calls `then` on the engine's thread with what is applied; never where the engine does not
    // run.
    void show_state(std::function<void(state::StateView)> then);
    // Told from any thread: true as soon as the configuration in force names this server, false
    // when it has left or was taken for dead, and asks to be taken in again. None: nobody is told
    // any more, also not by a call that was under way.
    void on_membership(std::function<void(bool member)> callback);

private:
    // The key rotator, the gateway and the snapshot schedule share the server's thread and timer.
    struct Engines {
        Recorded<server::Server> server;
        control::KeyRotator keys;
        regions::Gateway gateway;
        std::optional<control::SnapshotSchedule> backups;
        std::vector<control::SnapshotEffect> backup_effects{};
        std::vector<control::KeyEffect> key_effects{};
        std::vector<regions::Effect> gateway_effects{};

        void step(Instant now, WallTime wall, std::vector<server::Input> inputs,
                  std::vector<server::Effect>& effects);
        [[nodiscard]] std::optional<Instant> next_deadline() const;
    };
    using Engine = io::EngineThread<Engines, server::Input, server::Effect>;

    ServerHost(const Config& config, server::ServerInfoPtr self, OnHalt on_halt,
               std::unique_ptr<io::RocksStore> store, io::SnapshotFiles snapshots);

    [[nodiscard]] Result<void> recover();
    [[nodiscard]] server::Config engine_config(std::vector<server::ServerInfoPtr> bootstrap) const;
    std::uint64_t ask_engine(server::RequestPtr request, OnResponse on_response, io::Wake wake);
    void abandon_in_engine(std::uint64_t asked);
    // The response holds a failure where that server does not answer in time.
    void ask_server(std::uint64_t raft_id, server::RequestPtr request, OnResponse on_response);
    void note_membership(const server::Server& engine);
    void perform(server::Server& engine, std::vector<server::Effect>& effects);
    void carry_out(server::Effect& effect);
    void carry_out_key_effects(Engines& engines);
    void carry_out_backup_effects(Engines& engines);
    void serve_snapshot_schedule();
    void carry_out_gateway_effects(Engines& engines);
    void deliver_to_gateway(regions::Input input);
    void write_log(const raft::WriteLog& write);
    void halted(const std::string& reason);
    void note_durable(const std::optional<raft::EntryId>& last);
    void compact(raft::Index through);
    void send(const server::SendMessage& effect);
    void answer(server::AnswerQuery effect);
    void compute(server::ComputePlan effect);
    void save_snapshot(server::SaveSnapshot effect);
    void update_peers(const server::UpdatePeers& effect);
    [[nodiscard]] bool answer_members_query(const schema::Request& request,
                                        const OnResponse& on_response) const;
    // Changes the address book, and then the connections that follow from it.
    void learn(const std::function<void(membership::AddressBook&, Instant)>& change);
    void sync_connections();  // with the mutex held
    void query_peer_addresses(Instant now);
    void node_connected(const std::string& node);
    void node_disconnected(const std::string& node);
    void notify_nodes();  // with the mutex held, as the next two
    void notify_node(const std::string& node) const;
    [[nodiscard]] schema::NodeWritten server_list_for_nodes() const;
    // What a node agent is answered, with where the servers are now.
    [[nodiscard]] std::string encode_for_caller(const schema::Response& response) const;
    [[nodiscard]] server::ServerInfoPtr self() const;
    void respond(server::Ticket ticket, server::ResponsePtr response);

    Config config_;
    OnHalt on_halt_;
    metrics::ServerMeter meter_;
    std::unique_ptr<io::RocksStore> store_;
    io::SnapshotFiles snapshots_;
    io::MarkFile mark_;  // of the storage thread, as the next one
    bool mark_complained_{false};
    server::DurableState durable_;
    std::vector<io::SnapshotFile> damaged_;  // snapshots that were passed over

    mutable std::mutex mutex_;  // guards what follows
    server::ServerInfoPtr self_;
    const std::uint64_t raft_id_;
    io::Transport* transport_{};  // from start() on
    membership::AddressBook book_;
    std::set<membership::PeerEndpoint>
        kept_;  // where connections are kept or tried, as the book says
    std::set<std::uint64_t> disconnected_;  // leaders that have lost a connection to us
    Instant last_address_query_;
    std::map<std::string, int> nodes_;  // agents without a server, and how often each is connected
    std::vector<std::string> notified_addresses_;
    struct RequestHandle {
        OnResponse on_response;
        metrics::Series* timer{};
        Instant at;
        bool is_write{};
    };
    std::map<std::uint64_t, RequestHandle> asked_;
    std::atomic<std::size_t> open_writes_{0};  // among those
    std::uint64_t next_ticket_{1};
    std::optional<bool> member_;  // none: neither of the two yet; only the engine changes it
    std::function<void(bool)> on_membership_;
    std::atomic<std::uint64_t> leader_{0};
    std::atomic<bool> running_{false};
    std::atomic<bool> has_engine_{false};  // stays set after a halt

    io::WorkerPool queries_{{.threads = 2}};
    PlanMarkers plan_markers_;
    struct SchedulingWorker {
        server::Planner planner;  // of the thread below
        io::WorkerPool thread{{.threads = 1}};
    };
    std::vector<std::unique_ptr<SchedulingWorker>> schedulers_;
    io::WorkerPool snapshotting_{{.threads = 1}};
    std::unique_ptr<Engine> engine_;
    FrontEnd front_end_{
        config_,
        {[this](server::RequestPtr request, OnResponse on_response, io::Wake wake) {
             return ask_engine(std::move(request), std::move(on_response), wake);
         },
         [this](std::uint64_t asked) { abandon_in_engine(asked); },
         [this](std::uint64_t raft_id, server::RequestPtr request, OnResponse on_response) {
             ask_server(raft_id, std::move(request), std::move(on_response));
         },
         [this](server::RequestPtr request, OnResponse on_response) {
             regions_.ask(std::move(request), regions::Origin::server, std::move(on_response));
         }}};
    RegionHost regions_{config_.region, front_end_,
                        [this](regions::Input input) { deliver_to_gateway(std::move(input)); }};
    SnapshotHost backups_{config_, front_end_};
    std::unique_ptr<Logins> logins_;
};

}  // namespace drover::agent
