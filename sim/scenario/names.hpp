// The tables of all marks (coverage counters) and all checks that can fail a run. The simulator's
// string literals are looked up in these tables at compile time, so the tables are complete. A
// scenario that uses any other name is rejected.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "sim/scenario/check_forms.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct MarkForm {
    std::string_view name;
    bool decided{};  // if true, a server may reject the request, which counts NAME.refused
};

inline constexpr std::array mark_forms{
    MarkForm{"allocation.collected"},
    MarkForm{"allocation.evicted"},
    MarkForm{"allocation.returned"},
    MarkForm{"allocations.marked.healthy", true},
    MarkForm{"allocations.marked.unhealthy", true},
    MarkForm{"clock.drifted"},
    MarkForm{"clock.jumped"},
    MarkForm{"clock.suspended"},
    MarkForm{"disk.damaged"},
    MarkForm{"disk.refused"},
    MarkForm{"disk.rolled_back"},
    MarkForm{"disk.stalled"},
    MarkForm{"disk.swapped"},
    MarkForm{"message.dropped"},
    MarkForm{"message.held"},
    MarkForm{"message.replayed"},
    MarkForm{"message.throttled"},
    MarkForm{"node.paused"},
    MarkForm{"server.replaced"},
    MarkForm{"cluster.formed"},
    MarkForm{"cluster.held", true},
    MarkForm{"cluster.released", true},
    MarkForm{"cluster.replaced"},
    MarkForm{"cluster.restored"},
    MarkForm{"cluster.saved"},
    MarkForm{"data.broken_off"},
    MarkForm{"data.fetched"},
    MarkForm{"data.left_behind"},
    MarkForm{"deployment.failed", true},
    MarkForm{"deployment.paused", true},
    MarkForm{"deployment.promoted", true},
    MarkForm{"deployment.resumed", true},
    MarkForm{"evaluations.deleted", true},
    MarkForm{"evaluations.paused", true},
    MarkForm{"evaluations.resumed", true},
    MarkForm{"garbage.collected", true},
    MarkForm{"history.search.exhausted"},
    MarkForm{"identity.renewed"},
    MarkForm{"identity.signed"},
    MarkForm{"identity.unsigned"},
    MarkForm{"job.dispatched", true},
    MarkForm{"job.launched", true},
    MarkForm{"job.refused"},
    MarkForm{"job.registered"},
    MarkForm{"job.rejected"},
    MarkForm{"job.restart.cancelled", true},
    MarkForm{"job.restarted", true},
    MarkForm{"job.reverted", true},
    MarkForm{"job.scaled", true},
    MarkForm{"job.stopped"},
    MarkForm{"jobs.accepted", true},
    MarkForm{"jobs.rejected", true},
    MarkForm{"key.added"},
    MarkForm{"key.removed"},
    MarkForm{"key.retired"},
    MarkForm{"key.rotated", true},
    MarkForm{"key.wrapped"},
    MarkForm{"consul.deregistered"},
    MarkForm{"consul.failed"},
    MarkForm{"consul.proxy_started"},
    MarkForm{"consul.registered"},
    MarkForm{"events.read"},
    MarkForm{"events.refused"},
    MarkForm{"list.read"},
    MarkForm{"plugin.restarted"},
    MarkForm{"volume.created"},
    MarkForm{"volume.deleted"},
    MarkForm{"volume.sealed"},
    MarkForm{"volume.fenced"},
    MarkForm{"volume.mounted"},
    MarkForm{"volume.plugin_failed"},
    MarkForm{"volume.reclaimed"},
    MarkForm{"volume.restored"},
    MarkForm{"lock.acquired"},
    MarkForm{"lock.expired"},
    MarkForm{"tenant.asked", true},
    MarkForm{"token.accepted"},
    MarkForm{"token.refused"},
    MarkForm{"namespace.created", true},
    MarkForm{"namespace.deleted", true},
    MarkForm{"network.cut"},
    MarkForm{"network.cut.one_way"},
    MarkForm{"network.dropped_by_cut"},
    MarkForm{"network.duplicated"},
    MarkForm{"network.lost"},
    MarkForm{"network.reordered"},
    MarkForm{"network.sent_to_an_old_address"},
    MarkForm{"network.slowed"},
    MarkForm{"node.agent.crashed"},
    MarkForm{"node.agent.killed"},
    MarkForm{"node.asked", true},
    MarkForm{"node.downgraded"},
    MarkForm{"node.drained"},
    MarkForm{"node.eligible", true},
    MarkForm{"node.failed_over"},
    MarkForm{"node.ineligible", true},
    MarkForm{"node.leftover.found"},
    MarkForm{"node.lost"},
    MarkForm{"node.moved"},
    MarkForm{"node.undrained"},
    MarkForm{"node.unknown_cluster"},
    MarkForm{"node.upgraded"},
    MarkForm{"operator.asked", true},
    MarkForm{"overlap.set", true},
    MarkForm{"plan.answered"},
    MarkForm{"plan.asked"},
    MarkForm{"pool.created", true},
    MarkForm{"quota.set", true},
    MarkForm{"quota.deleted", true},
    MarkForm{"rebalance.started", true},
    MarkForm{"rebalance.cancelled", true},
    MarkForm{"rebalance.moved"},
    MarkForm{"snapshot.pruned"},
    MarkForm{"allocation.surged"},
    MarkForm{"pool.deleted", true},
    MarkForm{"raft.leader.deposed"},
    MarkForm{"raft.leader.elected"},
    MarkForm{"raft.leader.elected_late"},
    MarkForm{"raft.snapshot.resumed"},
    MarkForm{"raft.snapshot.sent"},
    MarkForm{"region.authority.moved"},
    MarkForm{"region.placement.planned"},
    MarkForm{"region.request.forwarded"},
    MarkForm{"region.token.revoked"},
    MarkForm{"register.read"},
    MarkForm{"register.refused"},
    MarkForm{"register.unknown"},
    MarkForm{"register.written"},
    MarkForm{"scaling.noted", true},
    MarkForm{"server.added"},
    MarkForm{"server.admitted"},
    MarkForm{"server.connected"},
    MarkForm{"server.crashed"},
    MarkForm{"server.crashed.after_append"},
    MarkForm{"server.crashed.writing"},
    MarkForm{"server.downgraded"},
    MarkForm{"server.greeted"},
    MarkForm{"server.halted"},
    MarkForm{"server.moved"},
    MarkForm{"server.paused"},
    MarkForm{"server.refused.downgrade"},
    MarkForm{"server.refused.level"},
    MarkForm{"server.refused.snapshot"},
    MarkForm{"server.removed"},
    MarkForm{"server.request.forwarded"},
    MarkForm{"server.restarted"},
    MarkForm{"server.snapshot.failed"},
    MarkForm{"server.snapshot.fell_back"},
    MarkForm{"server.snapshot.saved"},
    MarkForm{"server.stopped.in_order"},
    MarkForm{"server.upgraded"},
    MarkForm{"server.version.warned"},
    MarkForm{"task.changed"},
    MarkForm{"task.check.failed"},
    MarkForm{"task.check.passed"},
    MarkForm{"task.completed"},
    MarkForm{"task.download_failed"},
    MarkForm{"task.downloaded"},
    MarkForm{"task.failed"},
    MarkForm{"task.network.ended"},
    MarkForm{"task.network.failed"},
    MarkForm{"task.network.made"},
    MarkForm{"task.pull_failed"},
    MarkForm{"task.pulled"},
    MarkForm{"task.recovered"},
    MarkForm{"task.recovery_failed"},
    MarkForm{"task.script_ran"},
    MarkForm{"task.setup_cancelled"},
    MarkForm{"task.signalled"},
    MarkForm{"task.start_failed"},
    MarkForm{"task.started"},
    MarkForm{"task.stopped"},
    MarkForm{"template.kept"},
    MarkForm{"template.recovered"},
    MarkForm{"template.unchanged"},
    MarkForm{"template.write_failed"},
    MarkForm{"template.written"},
    MarkForm{"upgrade.finalized", true},
    MarkForm{"upgrade.rehearsed", true},
    MarkForm{"vault.failed"},
    MarkForm{"vault.lease.issued"},
    MarkForm{"vault.lease.renewed"},
    MarkForm{"vault.token.issued"},
    MarkForm{"vault.token.renewed"},
    MarkForm{"vault.token.replaced"},
    MarkForm{"vault.token.revoked"},
    MarkForm{"variable.rekeyed"},
    MarkForm{"variable.written"},
    MarkForm{"write.acknowledged"},
};

// In addition to the table, each timeline step, each swarm family and each kind of wait has a mark
// with one of these prefixes.
inline constexpr std::string_view step_mark = "step.";
inline constexpr std::string_view swarm_mark = "swarm.";
inline constexpr std::string_view remedy_mark = "remedy.";
inline constexpr std::string_view refusal = ".refused";

template <class Form, std::size_t Size>
constexpr const Form* find_form(const std::array<Form, Size>& forms, std::string_view name) {
    const auto found = std::find_if(forms.begin(), forms.end(),
                                    [name](const Form& one) { return one.name == name; });
    return found == forms.end() ? nullptr : &*found;
}

// Refers to one row of a table by a string literal. A literal that is not in the table does not
// compile.
template <const auto& forms>
class Named {
public:
    // With -fsanitize=undefined, g++ cannot compare a row's address with null at compile time.
    consteval Named(const char* name) {
        for (const auto& one : forms) {
            if (one.name != name) continue;
            form_ = &one;
            return;
        }
        throw "there is no such name in the table";
    }
    [[nodiscard]] constexpr const auto& form() const { return *form_; }
    [[nodiscard]] std::string text() const { return std::string{form_->name}; }

private:
    const typename std::remove_cvref_t<decltype(forms)>::value_type* form_ = nullptr;
};
using MarkName = Named<mark_forms>;
using CheckName = Named<check_forms>;

}  // namespace drover::sim
