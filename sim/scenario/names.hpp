// The names of what happens in a run (marks) and of what can end one (judges), in one table each.
// The simulator names them by literals that are looked up here while it is compiled, so a scenario
// can ask for all that there is, and a name that is not here is an error of its file.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct MarkForm {
    std::string_view name;
    bool decided{};  // by a server, which may refuse: then ".refused" follows the name
};

inline constexpr std::array mark_forms{
    MarkForm{"allocation.evicted"},
    MarkForm{"allocation.returned"},
    MarkForm{"allocations.marked.healthy", true},
    MarkForm{"allocations.marked.unhealthy", true},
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
    MarkForm{"job.dispatched", true},
    MarkForm{"job.launched", true},
    MarkForm{"job.refused"},
    MarkForm{"job.registered"},
    MarkForm{"job.rejected"},
    MarkForm{"job.reverted", true},
    MarkForm{"job.scaled", true},
    MarkForm{"job.stopped"},
    MarkForm{"jobs.accepted", true},
    MarkForm{"jobs.rejected", true},
    MarkForm{"events.read"},
    MarkForm{"events.refused"},
    MarkForm{"list.read"},
    MarkForm{"lock.acquired"},
    MarkForm{"lock.expired"},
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
    MarkForm{"node.downgraded"},
    MarkForm{"node.drained"},
    MarkForm{"node.eligible", true},
    MarkForm{"node.ineligible", true},
    MarkForm{"node.lost"},
    MarkForm{"node.moved"},
    MarkForm{"node.undrained"},
    MarkForm{"node.unknown_cluster"},
    MarkForm{"node.upgraded"},
    MarkForm{"plan.answered"},
    MarkForm{"plan.asked"},
    MarkForm{"pool.created", true},
    MarkForm{"pool.deleted", true},
    MarkForm{"raft.leader.elected"},
    MarkForm{"raft.snapshot.resumed"},
    MarkForm{"raft.snapshot.sent"},
    MarkForm{"register.read"},
    MarkForm{"register.refused"},
    MarkForm{"register.unknown"},
    MarkForm{"register.written"},
    MarkForm{"scaling.noted", true},
    MarkForm{"server.added"},
    MarkForm{"server.connected"},
    MarkForm{"server.crashed"},
    MarkForm{"server.crashed.after_append"},
    MarkForm{"server.crashed.writing"},
    MarkForm{"server.downgraded"},
    MarkForm{"server.greeted"},
    MarkForm{"server.moved"},
    MarkForm{"server.paused"},
    MarkForm{"server.refused.downgrade"},
    MarkForm{"server.refused.level"},
    MarkForm{"server.removed"},
    MarkForm{"server.request.forwarded"},
    MarkForm{"server.restarted"},
    MarkForm{"server.snapshot.saved"},
    MarkForm{"server.stopped.in_order"},
    MarkForm{"server.upgraded"},
    MarkForm{"server.version.warned"},
    MarkForm{"task.changed"},
    MarkForm{"task.check.failed"},
    MarkForm{"task.check.passed"},
    MarkForm{"task.completed"},
    MarkForm{"task.failed"},
    MarkForm{"task.network.ended"},
    MarkForm{"task.network.failed"},
    MarkForm{"task.network.made"},
    MarkForm{"task.pull_failed"},
    MarkForm{"task.pulled"},
    MarkForm{"task.recovered"},
    MarkForm{"task.recovery_failed"},
    MarkForm{"task.start_failed"},
    MarkForm{"task.started"},
    MarkForm{"task.stopped"},
    MarkForm{"upgrade.finalized", true},
    MarkForm{"upgrade.rehearsed", true},
    MarkForm{"write.acknowledged"},
};

// Beside these, each step of the timeline and each family that the swarm draws has one of its own.
inline constexpr std::string_view step_mark = "step.";
inline constexpr std::string_view swarm_mark = "swarm.";
inline constexpr std::string_view refusal = ".refused";

struct JudgeForm {
    std::string_view name;
    Class verdict{};  // of a run that it ends
};

inline constexpr std::array judge_forms{
    JudgeForm{"alone", Class::safety},
    JudgeForm{"always", Class::safety},
    JudgeForm{"capacity", Class::safety},
    JudgeForm{"catalog", Class::safety},
    JudgeForm{"commit-monotonic", Class::safety},
    JudgeForm{"complete", Class::safety},
    JudgeForm{"constraints", Class::safety},
    JudgeForm{"cores", Class::safety},
    JudgeForm{"data", Class::safety},
    JudgeForm{"devices", Class::safety},
    JudgeForm{"digest", Class::safety},
    JudgeForm{"drained", Class::safety},
    JudgeForm{"durable", Class::safety},
    JudgeForm{"election-safety", Class::safety},
    JudgeForm{"event-stream", Class::safety},
    JudgeForm{"final-end", Class::safety},
    JudgeForm{"finished-work", Class::safety},
    JudgeForm{"halt", Class::safety},
    JudgeForm{"leader-completeness", Class::safety},
    JudgeForm{"linearizable", Class::safety},
    JudgeForm{"access", Class::safety},
    JudgeForm{"lock", Class::safety},
    JudgeForm{"log-matching", Class::safety},
    JudgeForm{"network", Class::safety},
    JudgeForm{"no-double-place", Class::safety},
    JudgeForm{"one-process", Class::safety},
    JudgeForm{"ownership", Class::safety},
    JudgeForm{"preemption", Class::safety},
    JudgeForm{"protocol", Class::safety},
    JudgeForm{"recovery", Class::safety},
    JudgeForm{"releases", Class::safety},
    JudgeForm{"rolling-restart", Class::safety},
    JudgeForm{"state-machine-safety", Class::safety},
    JudgeForm{"summary", Class::safety},
    JudgeForm{"term-monotonic", Class::safety},
    JudgeForm{"tracker", Class::safety},
    JudgeForm{"converge", Class::liveness},
    JudgeForm{"eventually", Class::liveness},
    JudgeForm{"idle", Class::liveness},
    JudgeForm{"readers", Class::safety},
    JudgeForm{"waits", Class::liveness},
    JudgeForm{"dup", Class::vacuous},
    JudgeForm{"loss", Class::vacuous},
    JudgeForm{"reorder", Class::vacuous},
    JudgeForm{"sometimes", Class::vacuous},
    JudgeForm{"timeline", Class::vacuous},
    JudgeForm{"hash", Class::nondeterministic},
    JudgeForm{"events", Class::budget},
    JudgeForm{"sim", Class::budget},
    JudgeForm{"wall", Class::budget},
    JudgeForm{"workload", Class::crash},
};

template <class Form, std::size_t Size>
constexpr const Form* find_form(const std::array<Form, Size>& forms, std::string_view name) {
    const auto found = std::find_if(forms.begin(), forms.end(),
                                    [name](const Form& one) { return one.name == name; });
    return found == forms.end() ? nullptr : &*found;
}

// One row of a table, from a literal: without such a row, this does not compile.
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
using JudgeName = Named<judge_forms>;

}  // namespace drover::sim
