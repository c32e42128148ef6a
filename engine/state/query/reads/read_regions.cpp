// The reads that other regions make: changed global objects, and the progress of rollouts.
#include <array>

#include "engine/schema/objects/statuses.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/rules/global_rows.hpp"
#include "engine/state/rules/rollouts.hpp"

namespace drover::state {
namespace {

using RegionRollout = schema::RegionRollout;

void read_replication(const ReadContext& context) {
    const StateView& view = context.view;
    schema::ReplicationUpdate& update = *context.response.mutable_replication();
    if (const schema::Region* const region = region_row(view.tables()))
        *update.mutable_region() = *region;
    update.set_position(view.applied_index());
    update.set_restore_index(view.table_index(Table::restoration_pieces));
    // A restored row differs from the replica's although its index is old. Every restore touches
    // the table of restoration pieces.
    std::uint64_t since = context.query.min_index();
    if (since > view.applied_index() || view.table_index(Table::restoration_pieces) > since)
        since = 0;
    for_each_global_kind([&]<class Kind>(Kind) {
        // Names are always listed, because a replica deletes one only when nothing there uses it.
        if (Kind::replication.is_acl &&
            (context.query.replication().without_acl() || view.table_index(Kind::table) <= since))
            return;
        schema::TableKeys& present = *update.add_present();
        present.set_table(static_cast<std::uint32_t>(Kind::table));
        for (const auto& row : view.tables().of<Kind>().all()) {
            if (!is_global_row(*row)) continue;
            present.add_keys(key_bytes(Kind::key(*row)));
            if (row->modify_index() > since) add_global_row(*update.mutable_rows(), *row);
        }
    });
}

std::vector<Table> replicated_tables(const ReadRequest&) {
    std::vector<Table> tables{Table::region};
    for_each_global_kind([&](auto kind) { tables.push_back(kind.table); });
    return tables;
}

RegionRollout::State rollout_state_of(const schema::Deployment& deployment) {
    using enum schema::DeploymentStatus;
    const auto status = status_of(deployment);
    if (status == pending) return RegionRollout::PENDING;
    if (status == blocked) return RegionRollout::DONE;
    if (status == successful) return RegionRollout::SUCCESSFUL;
    if (status == failed) return RegionRollout::FAILED;
    return status == cancelled ? RegionRollout::CANCELLED : RegionRollout::RUNNING;
}

RegionRollout::State rollout_state(const StateView& view, const RegionRollout& rollout) {
    const JobKey key{rollout.namespace_(), rollout.job_id()};
    for (const DeploymentPtr& deployment : view.deployments_of(key)) {
        if (deployment->rollout_id() == rollout.rollout_id()) return rollout_state_of(*deployment);
    }
    const JobPtr job = view.job(key);
    if (!job || job->version() < rollout.version()) return RegionRollout::ABSENT;
    if (!is_coordinated(*job) || job->multiregion().rollout().id() != rollout.rollout_id())
        return RegionRollout::CANCELLED;
    return needs_multiregion_deployment(*job) ? RegionRollout::PENDING : RegionRollout::DONE;
}

void read_rollouts(const ReadContext& context) {
    schema::RegionRollouts& all = *context.response.mutable_rollouts() = context.query.rollouts();
    for (RegionRollout& one : *all.mutable_rollouts())
        one.set_state(rollout_state(context.view, one));
}

constexpr std::array region_read_table{
    read_tables_of<replicated_tables>(Query::kReplication, read_replication),
    read_tables<Table::deployments>(Query::kRollouts, read_rollouts)};

}  // namespace

std::span<const Read> region_reads() { return region_read_table; }

}  // namespace drover::state
