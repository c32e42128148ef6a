// The list of all parts of a world. Register a new workload or checker here.
#include "sim/run/assembly.hpp"

#include "sim/checks/checkers.hpp"
#include "sim/checks/data/lock_timers.hpp"
#include "sim/checks/data/response_checker.hpp"
#include "sim/checks/data/restore_checker.hpp"
#include "sim/checks/data/scheduled_snapshots.hpp"
#include "sim/checks/decisions/commit_checker.hpp"
#include "sim/checks/decisions/committed_states.hpp"
#include "sim/checks/decisions/due_checker.hpp"
#include "sim/checks/decisions/heartbeat_log.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/plan_checker.hpp"
#include "sim/checks/decisions/wait_checker.hpp"
#include "sim/checks/late_reports.hpp"
#include "sim/checks/placement/failure_log.hpp"
#include "sim/checks/placement/machine_resources.hpp"
#include "sim/checks/placement/single_instances.hpp"
#include "sim/checks/raft/election_timing.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/checks/server_invariants.hpp"
#include "sim/checks/tasks/adopted_tasks.hpp"
#include "sim/checks/tasks/task_checker.hpp"
#include "sim/checks/tasks/template_delays.hpp"
#include "sim/run/narration/narrator.hpp"
#include "sim/script/faults/disk_faults.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/machine_faults.hpp"
#include "sim/script/faults/swarm.hpp"
#include "sim/script/workloads/acl_tokens.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/script/workloads/csi_operators.hpp"
#include "sim/script/workloads/drains.hpp"
#include "sim/script/workloads/event_subscribers.hpp"
#include "sim/script/workloads/list_readers.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/script/workloads/operators.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/script/workloads/tenants/tenants.hpp"
#include "sim/script/workloads/variable_locks.hpp"
#include "sim/script/workloads/variables.hpp"
#include "sim/script/workloads/volume_operators.hpp"
#include "sim/script/workloads/waits/interference.hpp"
#include "sim/script/workloads/waits/wait_operator.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/external/simulated_storage.hpp"

namespace drover::sim {

World make_world(const Scenario& scenario, std::uint64_t seed, Trace trace, Background& background,
                 const std::function<void(Parts&)>& add_parts) {
    const Prng root{seed};
    // Parts are started and notified in this order, so reordering them can change trace hashes.
    Parts parts;
    parts.add(Workload{scenario, root});
    parts.add(ListReaders{scenario, root});
    parts.add(EventSubscribers{scenario, root});
    parts.add(TokenHolders{scenario, root});
    parts.add(LockHolders{scenario, root});
    parts.add(Members{root});
    parts.add(Drains{root});
    parts.add(Rollouts{root});
    parts.add<FaultInjector>(Faults{scenario, root});
    parts.add<Perturbations>(SwarmFaults{scenario, root});
    parts.add(Sampler{scenario, root});
    parts.add(Checkers{});
    parts.add(ModelReader{});
    parts.add(FailureLog{});
    parts.add(HeartbeatLog{});
    parts.add(PlanChecker{});
    parts.add(CommittedStates{});
    parts.add(CommitChecker{});
    parts.add(DueChecker{});
    parts.add(ServerInvariants{});
    parts.add(Backups{});
    parts.add(VariableWriters{scenario, root});
    parts.add(Operators{scenario, root});
    parts.add(Tenants{scenario, root});
    parts.add(ResponseChecker{scenario});
    parts.add(RestoreChecker{});
    parts.add(LockTimers{scenario});
    parts.add(LateReports{});
    parts.add(MachineFaults{});
    parts.add(DiskFaults{root});
    parts.add(VolumeOperators{scenario, root});
    parts.add(SimulatedStorage{root});
    parts.add(TaskChecker{});
    parts.add(CsiOperators{scenario, root});
    parts.add(MachineResources{});
    parts.add(SingleInstances{});
    parts.add(WaitChecker{});
    parts.add(Interference{});
    parts.add(WaitOperator{root});
    parts.add(ClusterImport{});
    parts.add(AdoptedTasks{});
    parts.add(TemplateDelays{});
    parts.add(ElectionTiming{});
    if (scenario.cluster.knobs.snapshot_interval) parts.add(ScheduledSnapshots{root});
    // The narrator reads whole tables, which would take too long in a large world.
    if (trace.is_written() && !scenario.large) parts.add(Narrator{write_note_to_trace});
    if (add_parts) add_parts(parts);
    return World{scenario, seed, trace, background, std::move(parts)};
}

}  // namespace drover::sim
