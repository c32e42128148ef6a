#include "sim/script/workloads/backups.hpp"

#include <algorithm>
#include <vector>

#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration timeout = std::chrono::seconds{10};
constexpr Duration backup_retry_delay = std::chrono::milliseconds{500};

void send_to_leader(World& world, const schema::Request& request,
                    const std::function<void(World&, const server::ResponsePtr&)>& then) {
    const auto again = [request, then](World& later) { send_to_leader(later, request, then); };
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr) return world.after(backup_retry_delay, again);
    world.requests.ask(world, std::nullopt, leader->number(),
                       std::make_shared<const schema::Request>(request), timeout,
                       [again, then](World& later, const Answer& answer) {
                           if (!answer.response || answer.response->has_failure())
                               return later.after(backup_retry_delay, again);
                           then(later, answer.response);
                       });
}

bool may_replace_servers(const World& world) {
    const auto is_in_order = [&](const ServerProcess& server) {
        return server.runs() && server.release().empty() && !world.frozen(server.number()) &&
               server.disk_health() == ServerProcess::DiskHealth::good &&
               server.conf().voters.size() == world.servers.size();
    };
    const Scenario& scenario = world.scenario;
    return scenario.clients.empty() && !scenario.is_region &&
           !scenario.cluster.knobs.snapshot_interval && world.part<Members>().settled() &&
           world.part<Members>().out_count() == 0 &&
           std::ranges::all_of(world.servers, is_in_order);
}

}  // namespace

std::uint64_t restore_index_of(const ServerProcess& server) {
    return server.view().table_index(state::Table::restoration_pieces);
}

void Backups::server_stepped(World& world, const ServerProcess& server,
                             const std::vector<server::Effect>& /*effects*/) {
    if ((!saved_ && !has_imported_) || restore_index_of(server) <= restore_index_) return;
    restore_index_ = restore_index_of(server);
    ++restore_count_;
    restored_at_ = world.now();
    world.marks.add("cluster.restored");  // a node may act on it before the operator's response
}

void Backups::save(World& world) {
    schema::Request request;
    request.mutable_query()->mutable_snapshot();
    ++saves_in_progress_;
    send_to_leader(world, request, [](World& later, const server::ResponsePtr& response) {
        later.part<Backups>().saved_ = response;
        --later.part<Backups>().saves_in_progress_;
        later.marks.add("cluster.saved");
    });
}

void Backups::restore(World& world) {
    if (saves_in_progress_ != 0)
        return world.after(backup_retry_delay,
                           [](World& later) { later.part<Backups>().restore(later); });
    if (!saved_) return world.fail("timeline", "restore-snapshot comes before any save-snapshot");
    schema::Request request;
    request.mutable_restore_snapshot()->set_file(saved_->snapshot_file());
    send_to_leader(world, request, [](World& later, const server::ResponsePtr&) {
        later.part<Backups>().restored(later);
        // A snapshot from the time of an import brings its hold back.
        if (later.part<Backups>().has_imported_ && later.part<ClusterImport>().settled() &&
            state::is_held(later.most_advanced()->view()))
            later.part<Rollouts>().wish(later, hold_request(false), "cluster.released", "");
    });
}

// A response callback runs inside a step of its server. It must not stop that server, so the
// replacement of the servers is scheduled as a separate event.
void Backups::import_held_state(World& world, std::function<void(World&)> then) {
    const auto restore = [then = std::move(then)](World& later, const server::ResponsePtr& saved) {
        later.part<Backups>().has_imported_ = true;
        if (may_replace_servers(later)) later.part<Backups>().move_to_new_servers(later);
        schema::Request request;
        request.mutable_restore_snapshot()->set_file(saved->snapshot_file());
        send_to_leader(later, request, [then](World& last, const server::ResponsePtr&) {
            last.part<Backups>().restored(last);
            last.after({}, then);
        });
    };
    send_to_leader(world, *hold_request(true), [restore](World& later, const server::ResponsePtr&) {
        later.marks.add_decision("cluster.held", false);
        schema::Request request;
        request.mutable_query()->mutable_snapshot();
        send_to_leader(later, request, [restore](World& last, const server::ResponsePtr& saved) {
            last.after({}, [restore, saved](World& next) { restore(next, saved); });
        });
    });
}

void Backups::move_to_new_servers(World& world) {
    note_allocations(world);
    for (const Uuid& id : unowned_) {
        if (world.most_advanced()->view().allocation(id)) imported_.insert(id);
    }
    replace_servers(world);
}

void Backups::restored(World& world) {
    imported_.clear();
    note_allocations(world);
    const state::StateView& view = world.most_advanced()->view();
    std::erase_if(unowned_, [&](const Uuid& id) { return view.allocation(id) != nullptr; });
}

void Backups::replace_servers(World& world) {
    note_allocations(world);
    restore_index_ = 1;
    Prng ids = world.stream("replacements", ++generation_);
    std::vector<server::ServerInfoPtr> all;
    for (const ServerProcess& server : world.servers) {
        auto info = std::make_shared<schema::ServerInfo>(server.info());
        info->set_raft_id(generation_ * raft_id_stride + server.number() + 1);
        info->set_id(Uuid::mint(world.wall(), ids).raw());
        all.push_back(std::move(info));
    }
    for (ServerProcess& server : world.servers) server.replace(world, all);
    world.notify(&Observer::servers_replaced);
    for (ServerProcess& server : world.servers) server.start(world);
    world.marks.add("cluster.replaced");
}

// Only an allocation that has started a task has files on its node.
void Backups::note_allocations(const World& world) {
    for (const NodeProcess& node : world.nodes) {
        for (const auto& task : node.tasks.running()) unowned_.insert(task.key.allocation);
    }
}

void Backups::task_ended(World& /*world*/, const NodeProcess& /*node*/, const client::TaskKey& key,
                         const client::ExitStatus& status) {
    if (status.signal == 0 && imported_.contains(key.allocation)) unowned_.erase(key.allocation);
}

void Backups::step_performed(World& world, const Step& step, std::optional<std::uint32_t> machine) {
    if (step.verb->impact != Impact::allocation_collection || !machine) return;
    const NodeProcess& node = world.nodes[*machine - world.servers.size()];
    if (!node.agent_runs()) return;
    const ServerProcess* const server = world.most_advanced();
    for (const client::AllocationSummary& one : node.allocations()) {
        // A task whose start was under way at a restore is not among the noted ones.
        const bool is_dropped =
            server != nullptr ? !server->view().allocation(one.id) : restore_count_ > 0;
        if (unowned_.erase(one.id) > 0 || is_dropped) collected_.insert(one.id);
    }
}

void Backups::allocation_files_deleted(World& world, const Uuid& allocation) {
    world.judge("ownership");
    if (collected_.erase(allocation) > 0) unowned_.erase(allocation);
    if (!unowned_.contains(allocation)) return;
    world.fail("ownership", "the files of allocation " + allocation.text() +
                                " were deleted, but the current cluster state never had it");
}

}  // namespace drover::sim
