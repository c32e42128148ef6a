// One simulated server: the engine, its disk, its version file, and the life of its process. It
// turns the engine's effects into happenings of the world and knows nothing of the engine's rules.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/membership/address_book.hpp"
#include "engine/server/server.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/kernel/engine_slot.hpp"
#include "sim/world/kernel/slot_pool.hpp"
#include "sim/world/releases/either_engine.hpp"
#include "sim/world/releases/released_server.hpp"
#include "sim/world/releases/shadow.hpp"
#include "sim/world/servers/disk.hpp"
#include "sim/world/servers/server_keys.hpp"

namespace drover::sim {

class World;

// A server's Raft id is its number (from 1), plus this stride for each replacement of all servers.
constexpr std::uint64_t raft_id_stride = 1000;
[[nodiscard]] inline std::uint32_t server_number(raft::RaftId id) {
    return static_cast<std::uint32_t>(id.value() % raft_id_stride - 1);
}

class ServerProcess {
public:
    // `number` counts from 0; `all` are the servers of the cluster, this one among them.
    ServerProcess(std::uint32_t number, server::ServerInfoPtr self,
                  std::vector<server::ServerInfoPtr> all, const Prng& root);

    void start(World& world);
    // The join handshake has decided. Without voters, the server waits for an existing cluster.
    void begin_with(World& world, std::vector<server::ServerInfoPtr> voters);
    // The process ends at once; the disk keeps what was synced, and perhaps more.
    void crash(World& world, Persist persist);
    // Call this before a crash that the machine survives. Its kernel then tells the other servers.
    void close_connections(World& world) const;
    // Nothing is heard, done or said until then; what arrives meanwhile waits.
    void pause(World& world, Duration time);
    // The process crashes between the next write and its completion.
    void crash_after_next_append(Duration restart_after) {
        crash_in_write_ = {restart_after, true};
    }
    // Any write will do, one that holds nothing but a term and a vote too.
    void crash_in_next_write(Duration restart_after) { crash_in_write_ = {restart_after, false}; }
    // From now on, or from its next start on, it listens at another address.
    void move(World& world);
    // The process ends, and the next one starts as another server with an empty disk.
    void replace(World& world, std::vector<server::ServerInfoPtr> all);
    void configure_acl(bool enabled) { acl_ = enabled; }
    // Earlier releases have no access control.
    [[nodiscard]] bool checks_access(const World& world) const;
    void configure_raft_protocol(std::uint32_t protocol) { raft_protocol_ = protocol; }
    void configure_level(std::uint32_t level) { level_ = level; }
    // From its next start on; empty: today's, whose engine is linked in.
    void configure_release(const std::string& release);
    [[nodiscard]] const std::string& release() const { return release_; }
    // The next sync of the log fails. The server must halt, and is restarted after that time.
    void fail_next_write(Duration restart_after) { failing_write_ = restart_after; }
    void fail_snapshots(Instant until) { snapshots_fail_until_ = until; }
    bool damage_snapshot() { return disk_.damage_snapshot(); }
    // Until then every write fails. The server halts each time, and is restarted.
    void fill_disk(Instant until) { snapshots_fail_until_ = disk_full_until_ = until; }
    [[nodiscard]] Instant disk_full_until() const { return disk_full_until_; }
    // A server with a suspect disk may refuse to start, or halt. That fails no check.
    enum class DiskHealth : std::uint8_t { good, suspect, refused };
    [[nodiscard]] DiskHealth disk_health() const { return disk_health_; }
    void set_disk_health(DiskHealth health) { disk_health_ = health; }
    [[nodiscard]] Disk& disk() { return disk_; }
    // An operator empties the data directory. The next process joins as a new server.
    void start_afresh(World& world);
    // A data directory holds its server's identity, so the two servers exchange their addresses.
    void swap_disk_with(ServerProcess& other);
    void corrupt_version_file(std::string content) { version_file_ = std::move(content); }

    // One input for the engine, now, or when the pause ends. Dropped where no process runs.
    void tell(World& world, server::Input&& input);

    [[nodiscard]] bool runs() const { return engine_.has_value(); }
    // Its process runs the join handshake, and has not started the engine yet.
    [[nodiscard]] bool is_forming() const { return is_forming_; }
    // Changes whenever the process begins or ends, with or without the engine.
    [[nodiscard]] std::uint64_t process() const { return process_; }
    [[nodiscard]] bool paused(Instant now) const { return now < paused_until_; }
    [[nodiscard]] std::uint32_t number() const { return number_; }
    [[nodiscard]] raft::RaftId raft_id() const { return raft::RaftId{self_->raft_id()}; }
    [[nodiscard]] std::uint32_t raft_protocol() const { return raft_protocol_; }
    // Of the release that it runs.
    [[nodiscard]] std::uint32_t supported_level() const { return level_; }
    [[nodiscard]] std::uint64_t incarnation() const { return incarnation_; }
    [[nodiscard]] const Disk& disk() const { return disk_; }
    [[nodiscard]] const std::string& address() const { return self_->address(); }
    // Where it believes the others to be.
    [[nodiscard]] membership::AddressBook& book() { return book_; }
    [[nodiscard]] ServerKeys& keys() { return keys_; }
    [[nodiscard]] const ServerKeys& keys() const { return keys_; }
    // What it tells the others of itself.
    [[nodiscard]] schema::ServerInfo info() const;
    // Its group has let it know that it does not belong to it any more.
    [[nodiscard]] bool knows_it_is_removed() const;

    // ---- for judges, of a server that runs

    // It leads and has caught up with its own term.
    [[nodiscard]] bool leads() const;
    [[nodiscard]] bool is_elected() const;
    [[nodiscard]] bool wants_to_return() const;
    [[nodiscard]] raft::Term term() const;
    [[nodiscard]] raft::Index commit_index() const;
    [[nodiscard]] raft::Index first_index() const;
    [[nodiscard]] raft::Index last_index() const;
    [[nodiscard]] std::optional<raft::Term> term_at(raft::Index index) const;
    [[nodiscard]] const raft::ConfState& conf() const;
    // Both are null where it runs the engine of another release.
    [[nodiscard]] const server::Server* engine() const { return engine_->today(); }
    [[nodiscard]] const raft::Raft* consensus() const {
        const server::Server* const today = engine_->today();
        return today != nullptr ? &today->raft() : nullptr;
    }
    // Null where it does not lead, or runs the engine of another release.
    [[nodiscard]] const control::Leader* leader_work() const;
    [[nodiscard]] const state::StateView& view() const;

private:
    [[nodiscard]] server::Config configuration(const World& world) const;
    using Engine = EitherEngine<server::Server, ReleasedServer>;
    [[nodiscard]] std::optional<Engine> todays_engine(World& world);
    [[nodiscard]] std::optional<Engine> released_engine(World& world);
    void start_engine(World& world);
    void refuse_disk(World& world, const std::string& reason);
    void pass_crash_point(World& world);
    void refuse_start(World& world, const Error& error);
    // What an engine of another release has applied, today's must understand.
    void follow_released(World& world, const ReleasedServer& engine);
    void begin_on_disk(const raft::WriteLog& write);
    [[nodiscard]] bool version_allows(World& world);
    [[nodiscard]] bool left_behind(const World& world) const;
    void halt(World& world, const std::string& reason);
    void step(World& world, std::vector<server::Input> inputs);
    // Draws the time of the step that begins. False: it takes none.
    [[nodiscard]] bool step_takes_time(World& world);
    void begin_slow_step(World& world, std::vector<server::Input> inputs);
    void finish_step(World& world, std::vector<server::Effect> effects);
    void carry_out(World& world, server::Effect& effect);
    void wake_later(World& world);
    // Goes on where it stands: at the end of a step or a pause.
    void resume(World& world);
    // Runs `input` after the delay, if the same process still lives then.
    void tell_later(World& world, Duration delay, server::Input input);
    void write_log(World& world, const raft::WriteLog& write);
    void begin_sync_when_free(World& world);
    void finish_write(World& world);
    void save_snapshot(World& world, const server::SaveSnapshot& effect);
    void send(World& world, server::SendMessage& effect);
    void receive_later(World& world, Duration delay, raft::RaftId from,
                       server::PeerMessage&& message);
    void receive(World& world, std::uint32_t place, std::uint32_t moves);

    std::uint32_t number_;
    server::ServerInfoPtr self_;
    std::vector<server::ServerInfoPtr> all_;
    Prng prng_;
    Disk disk_;
    std::optional<std::string> version_file_;
    std::uint32_t raft_protocol_{3};
    std::optional<bool> acl_;  // none: as the knob says
    std::uint32_t level_{};
    membership::AddressBook book_;  // of the process, as the engine
    std::string release_;
    std::optional<Shadow> shadow_;  // of an engine of another release
    EngineSlot<Engine, server::Input, server::Effect> engine_;
    // A Planner holds only caches and cannot be copied, so a copied world gets an empty Planner.
    struct CopyablePlanner : server::Planner {
        CopyablePlanner() = default;
        CopyablePlanner(const CopyablePlanner& /*other*/) : server::Planner{} {}
        CopyablePlanner(CopyablePlanner&&) noexcept = default;
        CopyablePlanner& operator=(CopyablePlanner&&) noexcept = default;
    };
    CopyablePlanner planner_;
    ServerKeys keys_;
    bool is_forming_{};
    std::vector<server::ServerInfoPtr> first_voters_;
    std::uint64_t process_{0};
    std::uint64_t incarnation_{0};
    std::uint32_t moves_{0};
    Instant step_ends_at_{};
    Instant paused_until_{};
    std::vector<server::Input>
        waiting_;  // for the end of a step or a pause, in the order of arrival
    SlotPool<server::Input> arriving_;             // messages of other servers
    std::vector<server::Effect> spare_effects_;  // empty; kept for its capacity
    Instant disk_free_at_{};
    Instant sync_begins_at_{};  // of the last one that was begun or waits for the disk
    std::optional<Instant> wake_at_;
    struct CrashInWrite {
        Duration restart_after{};
        bool of_entries{};
    };
    std::optional<CrashInWrite> crash_in_write_;
    std::optional<Duration> failing_write_, failed_write_;  // each holds the downtime
    DiskHealth disk_health_{};
    bool is_newcomer_{};
    Instant disk_full_until_{};
    Instant snapshots_fail_until_{};
};

}  // namespace drover::sim
