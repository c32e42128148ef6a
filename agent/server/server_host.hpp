// Runs one server engine for real: its thread, its log in RocksDB, its snapshot files, its peers
// over the transport. It turns effects into happenings and happenings into inputs, and decides
// nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/server/keyring/front_end.hpp"
#include "agent/server/login/logins.hpp"
#include "agent/server/meter.hpp"
#include "agent/server/open_requests.hpp"
#include "agent/server/peers.hpp"
#include "agent/server/plan_workers.hpp"
#include "agent/server/query_runner.hpp"
#include "agent/server/raft_storage.hpp"
#include "agent/server/server_engine.hpp"
#include "agent/server/side_engines.hpp"
#include "engine/base/uuid.hpp"
#include "engine/membership/boundary.hpp"
#include "engine/schema/request.pb.h"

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
    // Steps no more and sends nothing; the transport may go after this.
    void stop();

    // Answered exactly once, from any thread.
    // Before start() nobody leads.
    std::uint64_t ask(server::RequestPtr request, OnResponse on_response,
                      io::Wake wake = io::Wake::now);
    // The same for an encoded request that a server of another region has forwarded.
    std::uint64_t ask_from_region(const std::string& bytes, OnResponse on_response);
    void abandon(std::uint64_t asked);

    // Every ask() passes it. This agent's own work asks it as a server.
    [[nodiscard]] FrontEnd& front_end() { return front_end_; }
    [[nodiscard]] ServerEngine& engine() { return engine_; }
    [[nodiscard]] const RaftStorage& storage() const { return storage_; }
    [[nodiscard]] Peers& peers() { return peers_; }
    [[nodiscard]] QueryRunner& queries() { return queries_; }
    [[nodiscard]] RegionHost& regions() { return side_engines_.regions(); }
    [[nodiscard]] const SnapshotHost& backups() { return side_engines_.backups(); }
    [[nodiscard]] metrics::ServerMeter& meter() { return meter_; }

    // ---- from the transport, on its thread

    // `address` is where the sender listens, as it said when it connected: a server that waits to
    // be taken into a cluster knows its peers by nothing else.
    void message(std::uint64_t from_raft_id, const std::string& address, std::string bytes);
    void request(const io::Peer& from, std::string bytes, const io::Responder& responder);
    // All that had arrived was handed over.
    void drained();
    void peer_event(const io::PeerEvent& event);

    // The servers of all regions as this one sees them now: who is in reach, and what is wrong.
    [[nodiscard]] schema::MemberList members();
    // Why this server cannot serve although it may know a leader; none where it can.
    [[nodiscard]] std::optional<std::string> health_problem() const;
    // Told from any thread: true as soon as the configuration in force names this server, false
    // when it has left or was taken for dead, and asks to be taken in again. None: nobody is told
    // any more, also not by a call that was under way.
    void on_membership(std::function<void(bool member)> callback);

private:
    ServerHost(const Config& config, server::ServerInfoPtr self, OnHalt on_halt,
               std::unique_ptr<io::RocksStore> store, io::SnapshotFiles snapshots);

    [[nodiscard]] FrontEnd::Engine engine_for_front_end();
    std::uint64_t ask_engine(server::RequestPtr request, OnResponse on_response, io::Wake wake);
    void abandon_in_engine(std::uint64_t asked);
    [[nodiscard]] bool answer_members_query(const schema::Request& request,
                                            const OnResponse& on_response);
    void perform(ServerEngines& engines, std::vector<server::Effect>& effects);
    void carry_out(server::Effect& effect);
    void note_membership(const server::Server& engine);
    void halted(const std::string& reason);

    const Config config_;
    const OnHalt on_halt_;

    std::mutex membership_mutex_;  // guards the next two; held while the callback runs
    std::optional<bool> member_;   // none: neither of the two yet; only the engine changes it
    std::function<void(bool)> on_membership_;

    // A part refers only to those above it, except through the engine's effects and the front end's
    // callbacks. stop() ends every thread that could follow those, before any part is destroyed.
    metrics::ServerMeter meter_;
    ServerEngine engine_;
    RaftStorage storage_;
    Peers peers_;
    OpenRequests requests_;
    QueryRunner queries_{engine_, requests_};
    PlanWorkers planners_{engine_, requests_, meter_};
    FrontEnd front_end_{config_, engine_for_front_end()};
    SideEngines side_engines_{config_, engine_, front_end_};
    std::unique_ptr<Logins> logins_;  // from start() on
};

}  // namespace drover::agent
