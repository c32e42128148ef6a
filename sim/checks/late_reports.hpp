// A known fault of releases before 0.4.0: their leader stores a node's report that a later one has
// overtaken, so an allocation that has ended is shown as running again.
#pragma once

#include <map>
#include <set>

#include "engine/base/uuid.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class LateReports final : public Observer {
public:
    void log_written(World& world, const ServerProcess& server,
                     const raft::WriteLog& write) override;

    // A leader of such a release has revived the allocation, within the bound of the excuse.
    [[nodiscard]] bool excuses(const World& world, const Uuid& allocation) const;

private:
    void follow_report(World& world, const ServerProcess& leader, const schema::Allocation& report);

    std::set<Uuid> ended_;  // by reports in the log, which may not be applied yet
    std::map<Uuid, Instant> revived_at_;
};

}  // namespace drover::sim
