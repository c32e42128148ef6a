#include "sim/model/jobs/surges.hpp"

#include <algorithm>

#include "sim/model/jobs/failures.hpp"
#include "sim/model/placement/placer.hpp"

namespace drover::sim::model {

bool still_serves(const Fleet& fleet, const Instance& one) {
    const Host* const host = fleet.host_of(one);
    if (host == nullptr || is_unreachable(host->node->status())) return false;
    return one.is_live() && !one.is("unknown") && !one.must_migrate() &&
           (one->deployment_status().has_healthy() ? one.is_healthy() : one.is("running"));
}

bool gets_surge(const Fleet& fleet, const Instance& one, std::int32_t max_surge) {
    const schema::EphemeralDisk& disk = one.group().ephemeral_disk();
    return max_surge > 0 && still_serves(fleet, one) && !one.is_canary() && !one.is_surge() &&
           !disk.sticky() && !disk.migrate() && !disconnect_rules_of(one).stops_alone;
}

bool is_asked_to_move(const Fleet& fleet, const Instance& one) {
    const Host* const host = fleet.host_of(one);
    return (host != nullptr && host->node->has_drain_strategy()) ||
           !one->desired_transition().move_to().empty();
}

bool is_ready_surge(const Instance& surge) {
    const bool restarts =
        surge->restart_wish() != 0 && surge->restart_wish() == surge->restart_granted();
    return surge.is_wanted() && surge.is("running") && surge.is_healthy() &&
           !surge.must_migrate() && !restarts;
}

bool has_purpose(const Fleet& fleet, const JobRecords& records, const Instance& surge) {
    const Instance* const old = records.find(surge->surge_for());
    const schema::TaskGroup* const group = records.group_for(surge);
    if (old == nullptr || group == nullptr) return false;
    if (old->job->version() == surge.job->version())
        return is_asked_to_move(fleet, *old) &&
               gets_surge(fleet, *old, group->migrate().max_surge());
    return records.is_current(surge) && !records.deployment_is("failed") &&
           gets_surge(fleet, *old, group->update().max_surge());
}

Obligations surge_obligations(const Fleet& fleet, const JobRecords& records) {
    Obligations obligations;
    for (const Instance& surge : records.surges) {
        if (!surge.is_wanted()) continue;
        if (!has_purpose(fleet, records, surge)) {
            if (surge.is_live()) obligations.push_back({"end the surge " + surge.text()});
        } else if (is_ready_surge(surge)) {
            obligations.push_back({"let " + surge.text() + " take over"});
        } else if ((surge.is("failed") || is_unhealthy_surge(surge)) &&
                   has_attempt_left(surge,
                                    std::min(failed_at(surge), WallTime{surge->modify_time()}))) {
            obligations.push_back({"retry the surge " + surge.text(),
                                   failed_at(surge) + reschedule_delay(surge),
                                   fits_anywhere(fleet, request_of(surge))});
        }
    }
    return obligations;
}

}  // namespace drover::sim::model
