#include "sim/checks/late_reports.hpp"

#include "engine/schema/entry.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {

void LateReports::log_written(World& world, const ServerProcess& server,
                              const raft::WriteLog& write) {
    if (server.release().empty() || server.supported_level() >= state::release_0_4_level ||
        !server.is_elected())
        return;
    for (const raft::Entry& entry : write.entries) {
        schema::Entry command;
        if (entry.kind != raft::EntryKind::normal ||
            !command.ParseFromString(std::string{entry.payload()}))
            continue;
        for (const auto& report : command.update_allocations().allocations())
            follow_report(world, server, report);
    }
}

void LateReports::follow_report(World& world, const ServerProcess& leader,
                                const schema::Allocation& report) {
    const auto is_end = [](std::string_view status) {
        return status == "complete" || status == "failed";
    };
    const Uuid id = state::to_uuid(report.id());
    const state::AllocationPtr stored = leader.view().allocation(id);
    if (is_end(report.client_status())) {
        ended_.insert(id);
        revived_at_.erase(id);
    } else if (ended_.contains(id) || (stored && is_end(stored->body.client_status()))) {
        world.judge("converge");
        if (world.excuses("late-report-before-0.4.0", world.now()))
            revived_at_.emplace(id, world.now());
    }
}

bool LateReports::excuses(const World& world, const Uuid& allocation) const {
    const auto revived = revived_at_.find(allocation);
    return revived != revived_at_.end() &&
           world.now() - revived->second <= excuse_named("late-report-before-0.4.0").bound;
}

}  // namespace drover::sim
