// The part of ServerProcess that handles damaged disks and crash points. See server_process.hpp.
#include "engine/schema/server.pb.h"
#include "sim/world/servers/server_process.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void ServerProcess::refuse_disk(World& world, const std::string& reason) {
    disk_health_ = DiskHealth::refused;
    world.marks.add("disk.refused");
    world.trace.event(world.now(), "disk.refused", number_ + 1, 0, 0, reason);
    crash(world, Persist::any);
}

void ServerProcess::start_afresh(World& world) {
    auto self = std::make_shared<schema::ServerInfo>(*self_);
    self->set_raft_id(self_->raft_id() + raft_id_stride);
    Prng prng = world.stream("newcomers", self->raft_id());
    self->set_id(Uuid::mint(world.wall(), prng).raw());
    std::vector<server::ServerInfoPtr> all = all_;
    all[number_] = std::move(self);
    replace(world, std::move(all));
    is_newcomer_ = true;
    disk_health_ = DiskHealth::good;
    world.marks.add("server.replaced");
    world.trace.event(world.now(), "server.replaced", number_ + 1, self_->raft_id());
}

void ServerProcess::swap_disk_with(ServerProcess& other) {
    auto own = std::make_shared<schema::ServerInfo>(*self_);
    auto others = std::make_shared<schema::ServerInfo>(*other.self_);
    own->mutable_address()->swap(*others->mutable_address());
    self_ = std::move(own);
    other.self_ = std::move(others);
    ++moves_;
    ++other.moves_;
}

void ServerProcess::pass_crash_point(World& world) {
    const auto planned = world.pass_crash_point(number_, disk_.unsynced_count());
    if (!planned) return;
    disk_.keep_unsynced(planned->kept_writes);
    world.part<FaultInjector>().crash(world, number_, Persist::none, planned->downtime);
}

}  // namespace drover::sim
