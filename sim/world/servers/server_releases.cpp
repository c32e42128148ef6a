// The part of ServerProcess that runs the engine of another release, and the accessors through
// which checkers read a server of any release. See server_process.hpp.
#include <utility>

#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/features.hpp"
#include "sim/world/releases/releases.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr const char* raft_version_path = "server/raft/version";

// Agents know of their peers only what the join handshake carries. Each server reports its feature
// levels itself.
server::ServerInfoPtr without_levels(const schema::ServerInfo& info) {
    auto stripped = std::make_shared<schema::ServerInfo>(info);
    stripped->clear_level_min();
    stripped->clear_level_max();
    return stripped;
}

// With early_apply, a server applies an entry in the step that hands it to the disk.
std::optional<raft::Entry> entry_of(const ReleasedServer& engine, const Disk& disk,
                                    raft::Index index) {
    const auto written = std::ranges::find(engine.written(), index, &raft::Entry::index);
    if (written != engine.written().end()) return *written;
    // A received snapshot replaces the log, whose entries may be of another term.
    const std::optional<raft::Snapshot>& snapshot = engine.write().snapshot;
    return snapshot && index <= snapshot->meta.index ? std::nullopt : disk.entry(index);
}

}  // namespace

void ServerProcess::configure_release(const std::string& release) {
    release_ = release;
    level_ = release.empty() ? state::newest_level : level_of_release(release);
}

std::optional<ServerProcess::Engine> ServerProcess::released_engine(World& world) {
    const auto table = Releases::all().find(release_);
    if (!table) {
        refuse_start(world, table.error());
        return std::nullopt;
    }
    server::Config config = configuration(world);
    config.self = without_levels(*config.self);
    for (auto& one : config.bootstrap) one = without_levels(*one);
    ReleasedDisk found{{disk_.records().begin(), disk_.records().end()},
                       disk_.snapshot() ? disk_.snapshot()->data : nullptr,
                       version_file_,
                       raft_version_path};
    ReleasedRepair repair;
    auto engine =
        ReleasedServer::create(**table, config, found, world.now(number_), prng_.next(), repair);
    if (!engine) {
        const bool of_protocol = engine.error().message.contains(raft_version_path);
        if (!of_protocol) {
            refuse_start(world, engine.error());
        } else {
            world.marks.add("server.refused.downgrade");
            world.trace.event(world.now(), "server.refused", number_ + 1, raft_protocol_);
        }
        return std::nullopt;
    }
    disk_.change(std::move(repair.changes));
    if (repair.version_file) version_file_ = std::move(repair.version_file);
    shadow_.emplace();
    return Engine{std::move(*engine)};
}

void ServerProcess::follow_released(World& world, const ReleasedServer& engine) {
    const std::string name = "server " + std::to_string(number_ + 1) + " (" + release_ + "): ";
    if (!engine.incompatibility().empty())
        return world.fail("releases", name + engine.incompatibility());
    const std::uint64_t applied = engine.raft().applied_index();
    world.judge("releases", applied - shadow_->view().applied_index());
    const auto followed = shadow_->follow(
        applied, {[&](raft::Index index) { return entry_of(engine, disk_, index); },
                  [&]() -> std::optional<raft::Snapshot> {
                      if (engine.write().snapshot) return engine.write().snapshot;
                      return disk_.snapshot() ? std::optional{*disk_.snapshot()} : std::nullopt;
                  }});
    if (!followed) return world.fail("releases", name + followed.error().message);
    if (const std::string digest = shadow_->view().digest().text();
        digest != engine.raft().digest()) {
        world.fail("digest", name + "at index " + std::to_string(applied) + " it has the digest " +
                                 engine.raft().digest() + ", but the current release computes " +
                                 digest);
    }
}

void ServerProcess::begin_on_disk(const raft::WriteLog& write) {
    const ReleasedServer* const other = engine_->released();
    if (other == nullptr) return disk_.begin(write);
    disk_.begin(write.write, other->write().changes, other->write().snapshot);
}

// ---- accessors for checkers

bool ServerProcess::leads() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->leads() : engine_->released()->leads();
}

bool ServerProcess::is_elected() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->raft().leads()
                            : engine_->released()->raft().role() == "leader";
}

bool ServerProcess::wants_to_return() const {
    const server::Server* const today = engine_->today();
    return today != nullptr && today->wants_to_return();
}

raft::Term ServerProcess::term() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->raft().term() : raft::Term{engine_->released()->raft().term()};
}

raft::Index ServerProcess::commit_index() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->raft().commit_index()
                            : raft::Index{engine_->released()->raft().commit_index()};
}

raft::Index ServerProcess::first_index() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->raft().first_index()
                            : raft::Index{engine_->released()->raft().first_index()};
}

raft::Index ServerProcess::last_index() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->raft().last_index()
                            : raft::Index{engine_->released()->raft().last_index()};
}

const control::Leader* ServerProcess::leader_work() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->leader_work() : nullptr;
}

std::optional<raft::Term> ServerProcess::term_at(raft::Index index) const {
    const ReleasedServer* const other = engine_->released();
    if (other == nullptr) return engine_->today()->raft().term_at(index);
    const auto entry = entry_of(*other, disk_, index);
    return entry ? std::optional{entry->term} : std::nullopt;
}

const raft::ConfState& ServerProcess::conf() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->raft().conf() : shadow_->conf();
}

const state::StateView& ServerProcess::view() const {
    const server::Server* const today = engine_->today();
    return today != nullptr ? today->view() : shadow_->view();
}

}  // namespace drover::sim
