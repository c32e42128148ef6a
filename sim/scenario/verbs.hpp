// The table of timeline verbs. Each row gives the machines that the verb can act on and the keys
// that it takes in addition to `step_keys`. The reader rejects any other key.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

enum class Actors : std::uint8_t { nobody, servers, nodes, both };

struct VerbForm {
    std::string_view name;
    Verb verb{};
    Actors actors{};
    std::array<std::string_view, 8> keys{};

    [[nodiscard]] constexpr bool takes(std::string_view key) const {
        return std::find(keys.begin(), keys.end(), key) != keys.end();
    }
};

inline constexpr std::array<std::string_view, 8> step_keys{"id",   "do",    "at",       "every",
                                                           "when", "after", "optional", "round"};

inline constexpr std::array verb_forms{
    VerbForm{"crash", Verb::crash, Actors::both, {"exclusive", "restart", "for", "persist", "gap"}},
    VerbForm{"kill", Verb::kill, Actors::both, {"exclusive", "restart", "persist", "gap"}},
    VerbForm{"stop", Verb::stop, Actors::both, {"restart", "gap"}},
    VerbForm{"restart", Verb::restart, Actors::both, {"restart", "persist", "gap"}},
    VerbForm{"crash-after-append",
             Verb::crash_after_append,
             Actors::servers,
             {"exclusive", "restart", "gap"}},
    VerbForm{"pause", Verb::pause, Actors::both, {"for", "gap"}},
    VerbForm{"lose", Verb::lose, Actors::nodes, {"exclusive", "restart", "for", "gap"}},
    VerbForm{"restart-engine", Verb::restart_engine, Actors::nodes, {"for", "gap"}},
    VerbForm{"fill-disk", Verb::fill_disk, Actors::both, {"for", "gap"}},
    VerbForm{"disk-pressure", Verb::disk_pressure, Actors::nodes, {"for", "gap"}},
    VerbForm{"change-templates",
             Verb::change_templates,
             Actors::nobody,
             {"job", "for", "broken", "mode"}},
    VerbForm{"fail-checks", Verb::fail_checks, Actors::nodes, {"for", "gap"}},
    VerbForm{"move", Verb::move, Actors::both, {"restart", "gap"}},
    VerbForm{"partition", Verb::partition, Actors::both, {"shape", "from", "to", "for"}},
    VerbForm{"loss", Verb::loss, Actors::nobody, {"p", "delay", "for"}},
    VerbForm{"delay", Verb::delay, Actors::nobody, {"delay", "for"}},
    VerbForm{"heal", Verb::heal},
    VerbForm{"upgrade",
             Verb::upgrade,
             Actors::both,
             {"release", "level", "raft_protocol", "acl", "to", "restart", "persist", "gap"}},
    VerbForm{"downgrade",
             Verb::downgrade,
             Actors::both,
             {"release", "level", "raft_protocol", "acl", "to", "restart", "persist", "gap"}},
    VerbForm{"finalize", Verb::finalize, Actors::servers, {"gap"}},
    VerbForm{"rehearse", Verb::rehearse, Actors::servers, {"gap"}},
    VerbForm{
        "corrupt-version-file", Verb::corrupt_version_file, Actors::servers, {"content", "gap"}},
    VerbForm{"suspect", Verb::suspect, Actors::servers, {"gap"}},
    VerbForm{"remove-server", Verb::remove_server, Actors::servers, {"for", "gap"}},
    VerbForm{"add-server", Verb::add_server, Actors::servers, {"gap"}},
    VerbForm{"pause-evaluations", Verb::pause_evaluations, Actors::servers, {"gap"}},
    VerbForm{"resume-evaluations", Verb::resume_evaluations, Actors::servers, {"gap"}},
    VerbForm{"drain", Verb::drain, Actors::nodes, {"deadline", "ignore_system", "for", "gap"}},
    VerbForm{"undrain", Verb::undrain, Actors::nodes, {"gap"}},
    VerbForm{"make-eligible", Verb::make_eligible, Actors::nodes, {"gap"}},
    VerbForm{"make-ineligible", Verb::make_ineligible, Actors::nodes, {"for", "gap"}},
    VerbForm{"register-job",
             Verb::register_job,
             Actors::nobody,
             {"job", "count", "pool", "broken", "in_place", "change"}},
    VerbForm{"stop-job", Verb::stop_job, Actors::nobody, {"job", "purge"}},
    VerbForm{"scale-job", Verb::scale_job, Actors::nobody, {"job", "count"}},
    VerbForm{"revert-job", Verb::revert_job, Actors::nobody, {"job", "version"}},
    VerbForm{"note-scaling", Verb::note_scaling, Actors::nobody, {"job"}},
    VerbForm{"dispatch", Verb::dispatch, Actors::nobody, {"job", "token"}},
    VerbForm{"restart-job", Verb::restart_job, Actors::nobody, {"job"}},
    VerbForm{"cancel-restart", Verb::cancel_restart, Actors::nobody, {"job"}},
    VerbForm{"force-launch", Verb::force_launch, Actors::nobody, {"job"}},
    VerbForm{"promote", Verb::promote, Actors::nobody, {"job", "group"}},
    VerbForm{"fail-deployment", Verb::fail_deployment, Actors::nobody, {"job"}},
    VerbForm{"pause-deployment", Verb::pause_deployment, Actors::nobody, {"job"}},
    VerbForm{"resume-deployment", Verb::resume_deployment, Actors::nobody, {"job"}},
    VerbForm{"mark-healthy", Verb::mark_healthy, Actors::nobody, {"job", "count"}},
    VerbForm{"mark-unhealthy", Verb::mark_unhealthy, Actors::nobody, {"job", "count"}},
    VerbForm{"delete-evaluations", Verb::delete_evaluations, Actors::nobody, {"job"}},
    VerbForm{"reject-jobs", Verb::reject_jobs},
    VerbForm{"accept-jobs", Verb::accept_jobs},
    VerbForm{"allow-overlap", Verb::allow_overlap},
    VerbForm{"disallow-overlap", Verb::disallow_overlap},
    VerbForm{"hold-cluster", Verb::hold_cluster, Actors::nobody, {"for"}},
    VerbForm{"release-cluster", Verb::release_cluster},
    VerbForm{"collect-garbage", Verb::collect_garbage},
    VerbForm{
        "set-quota", Verb::set_quota, Actors::nobody, {"name", "job", "cpu", "memory", "pool"}},
    VerbForm{"delete-quota", Verb::delete_quota, Actors::nobody, {"name"}},
    VerbForm{"rebalance", Verb::rebalance, Actors::nobody, {"goal"}},
    VerbForm{"cancel-rebalance", Verb::cancel_rebalance, Actors::nobody},
    VerbForm{"create-pool", Verb::create_pool, Actors::nobody, {"name"}},
    VerbForm{"delete-pool", Verb::delete_pool, Actors::nobody, {"name"}},
    VerbForm{"create-namespace", Verb::create_namespace, Actors::nobody, {"name"}},
    VerbForm{"delete-namespace", Verb::delete_namespace, Actors::nobody, {"name"}},
    VerbForm{"save-snapshot", Verb::save_snapshot},
    VerbForm{"replace-servers", Verb::replace_servers},
    VerbForm{"restore-snapshot", Verb::restore_snapshot},
    VerbForm{"abandon-cluster", Verb::abandon_cluster, Actors::nodes, {"gap"}},
    VerbForm{"stop-allocations", Verb::stop_allocations, Actors::nodes, {"force", "gap"}},
    VerbForm{"end-wait", Verb::end_wait, Actors::nobody, {"kind", "job"}},
    VerbForm{"purge-node", Verb::purge_node, Actors::nodes, {"gap"}},
    VerbForm{"fence-node", Verb::fence_node, Actors::nodes, {"gap"}},
    VerbForm{"poison-job", Verb::poison_job, Actors::nobody, {"job"}},
    VerbForm{"restart-tasks", Verb::restart_tasks, Actors::nodes, {"task", "all_tasks", "gap"}},
    VerbForm{"signal-tasks", Verb::signal_tasks, Actors::nodes, {"task", "gap"}},
    VerbForm{"pause-tasks", Verb::pause_tasks, Actors::nodes, {"task", "for", "gap"}},
    VerbForm{"collect-allocations", Verb::collect_allocations, Actors::nodes, {"gap"}},
    VerbForm{"renew-identity", Verb::renew_identity, Actors::nodes, {"gap"}},
    VerbForm{"damage-snapshot", Verb::damage_snapshot, Actors::servers, {"gap"}},
    VerbForm{"fail-write", Verb::fail_write, Actors::servers, {"restart", "gap"}},
    VerbForm{"fail-snapshots", Verb::fail_snapshots, Actors::servers, {"for", "gap"}},
    VerbForm{"rotate-key", Verb::rotate_key, Actors::servers, {"full", "gap"}},
    VerbForm{"add-key-file", Verb::add_key_file, Actors::servers, {"restart", "gap"}},
    VerbForm{"fail-vault", Verb::fail_vault, Actors::nobody, {"outage", "for"}},
    VerbForm{"fail-consul", Verb::fail_consul, Actors::nobody, {"outage", "for"}},
    VerbForm{"jump-clock", Verb::jump_clock, Actors::both, {"by", "for", "gap"}},
    VerbForm{"drift-clock", Verb::drift_clock, Actors::both, {"ppm", "for", "gap"}},
    VerbForm{"strobe-clock", Verb::strobe_clock, Actors::both, {"by", "period", "for", "gap"}},
    VerbForm{"suspend", Verb::suspend, Actors::both, {"for", "gap"}},
    VerbForm{"slow", Verb::slow, Actors::both, {"delay", "for", "gap"}},
    VerbForm{"crash-in-write", Verb::crash_in_write, Actors::both, {"restart", "gap"}},
    VerbForm{"crash-at", Verb::crash_at, Actors::both, {"point", "keep", "restart"}},
    VerbForm{"exit-tasks", Verb::exit_tasks, Actors::nodes, {"code", "gap"}},
    VerbForm{"tear-write", Verb::tear_write, Actors::servers, {"restart", "gap"}},
    VerbForm{"rot", Verb::rot, Actors::both, {"restart", "gap"}},
    VerbForm{"misdirect", Verb::misdirect, Actors::servers, {"restart", "gap"}},
    VerbForm{"lose-write", Verb::lose_write, Actors::servers, {"restart", "gap"}},
    VerbForm{"fail-read", Verb::fail_read, Actors::servers, {"restart", "gap"}},
    VerbForm{"wipe", Verb::wipe, Actors::servers, {"restart", "gap"}},
    VerbForm{"fsync-lie", Verb::fsync_lie, Actors::servers, {"for", "unsafe", "gap"}},
    VerbForm{"rollback-disk", Verb::rollback_disk, Actors::servers, {"for", "unsafe", "gap"}},
    VerbForm{"swap-disks", Verb::swap_disks, Actors::servers, {"restart", "gap"}},
    VerbForm{"stall-disk", Verb::stall_disk, Actors::both, {"for", "delay", "gap"}},
    VerbForm{"drop", Verb::drop, Actors::nobody, {"messages", "from", "to", "p", "for"}},
    VerbForm{"hold", Verb::hold, Actors::nobody, {"messages", "from", "to", "for"}},
    VerbForm{"release", Verb::release, Actors::nobody, {}},
    VerbForm{
        "replay", Verb::replay, Actors::nobody, {"messages", "from", "to", "p", "delay", "for"}},
    VerbForm{"limit-rate",
             Verb::limit_rate,
             Actors::nobody,
             {"messages", "from", "to", "bytes", "queue", "for"}},
    VerbForm{"clog", Verb::clog, Actors::both, {"for", "gap"}},
    VerbForm{"swizzle", Verb::swizzle, Actors::both, {"for"}},
    VerbForm{"dup", Verb::dup, Actors::nobody, {"p", "for"}},
    VerbForm{"reorder", Verb::reorder, Actors::nobody, {"p", "for"}},
};

[[nodiscard]] constexpr std::string_view verb_name(Verb verb) {
    return std::ranges::find(verb_forms, verb, &VerbForm::verb)->name;
}

}  // namespace drover::sim
