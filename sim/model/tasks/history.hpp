// What has happened to one allocation on its node, as plain data. The other files of this folder
// record events in it, and say what it allows and demands.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "engine/schema/allocation.pb.h"
#include "sim/model/tasks/check_history.hpp"
#include "sim/model/tasks/job_rules.hpp"
#include "sim/model/tasks/restart_budget.hpp"

namespace drover::sim::task_model {

// A task is `recovering` until a restarted agent has found it, and `lost` if it has not.
enum class Phase : std::uint8_t { waiting, starting, running, recovering, lost, ended };
// What must follow the end of a process.
enum class Outcome : std::uint8_t { restart, success, failure, any };
// Why a process is stopped. It is `ambiguous` if causes with different outcomes coincide.
enum class StopCause : std::uint8_t { none, order, restart, unhealthy, ambiguous };
enum class Pause : std::uint8_t { by_schedule, paused, forced_to_run };

struct Renewal {
    Window window;
    WallTime allowed_from{};
    WallTime received{};
    bool is_requested{};
};

// This part of a task's history ends with each attempt.
struct Process {
    Instant running_since{};  // for the present agent
    StopCause stop_cause{};
    bool is_launched{};                   // the present agent has asked the driver for it
    bool is_stop_sent{}, is_kill_sent{};  // the second one has no kill_timeout
    Instant lacks_data_since = never;     // a template of its setup waits
    Instant stop_sent_at{};
    Instant paused_at = never;          // the pause may end in the same step
    std::optional<bool> early_success;  // of an exit that was reported before the start
    Window restart;
    bool has_outdated_files{};      // it waits for a rolling restart
    std::uint64_t template_slot{};  // the restart slot in which it stops for a template alone
    bool predates_job_restart{}, predates_agent{};
    bool is_adopted{};  // from Nomad, so its restart for a template is a rolling one
    bool was_healthy_plugin{};
    Instant script_failed_at = never;  // with fail_on_error
    std::set<std::string> actions;     // the signals and scripts that changes call for
    Instant actions_due = never;
    std::map<std::string, Renewal> identities;
};

inline constexpr int events_kept = 10;

struct Task {
    const schema::Task* block{};
    Phase phase{};
    std::uint64_t attempt{};
    Process process;
    std::optional<RestartBudget> budget;  // absent once an ambiguous stop has hidden the count
    Outcome outcome{};
    Window start{Instant::min(), Instant::min()};
    Instant startable_since = never, ended_at{};
    std::uint64_t restarts{};
    bool has_run{}, has_failed{}, was_forced{};
    Pause pause{};
    bool is_paused{};
    Instant off_schedule_since = never;
    bool owes_job_restart{};
    bool awaits_interval{};  // it has used its attempts
    // These two are for a poststop task whose allocation must end, and for the present agent.
    Instant limited_since = never;
    std::int64_t limited_ends{};
    bool is_leaving{};  // from the shutdown delay of a rolling restart to a start or a pause
    std::vector<std::string_view> events;  // the types of the latest ones that it must report
    int repetitions_allowed = 2;           // of an event; each restarted agent may add one

    void expect_event(std::string_view type) {
        if (events.size() == events_kept) events.erase(events.begin());
        events.push_back(type);
    }
    [[nodiscard]] const std::string& name() const { return block->name(); }
    [[nodiscard]] bool has_ended() const { return phase == Phase::ended; }
    [[nodiscard]] bool has_process() const {
        return phase == Phase::running || phase == Phase::recovering;
    }
    [[nodiscard]] bool serves() const {
        return phase == Phase::running && !process.is_stop_sent && !is_leaving;
    }
    // Whether the poststop tasks must wait for it.
    [[nodiscard]] bool has_work() const { return !has_ended() && !is_poststop(*block); }
};

// A reason to end all tasks. If the window has no end, the agent need not act on it.
struct StopOrder {
    enum class Kind : std::uint8_t {
        servers,
        forced,
        given_up,
        unlisted,
        setup_failed,
        script_failed,
        cut_off,
        sibling,
        run_limit
    };

    Instant given_at = never;
    Window window;  // for the first task, without its own shutdown delay
    bool skips_delays{}, ends_poststop{}, may_fail{};
    std::string_view event{};  // that gives the reason of a `sibling` order
};

struct Check {
    std::string owner;    // the task that has the service; empty for the group
    std::string subject;  // the task that is checked; empty for all
    const schema::Service* service{};
    CheckHistory history;
    std::string id{};          // as the agent calls it
    std::uint64_t attempts{};  // the sum over the checked tasks that serve; 0 if none does
};

struct Health {
    Window watch_begins;
    Instant steady_since = never;
    bool may_be_healthy{}, may_be_unhealthy{};
    Instant next_verdict = never;  // if nothing changes until then
    Instant verdict_due = never;   // the step in which that time had come
    std::optional<bool> reported;
    bool may_be_known{};  // an earlier agent process may have reported it
};

// The transfer of the predecessor's data.
struct Migration {
    std::set<std::uint64_t> lookups;  // the tickets of the open ones
    std::string source_node;          // empty until the predecessor is known to have ended
    Instant advanced_at{};
    std::uint64_t bytes{};
    bool is_local{};  // the predecessor is on the same node
    bool has_begun{}, is_fetching{};
    bool is_over{};  // the data have arrived, or are out of reach
    bool has_directory{};
};

// `resetting` lasts from a restart of all tasks until none of them runs.
enum class Stage : std::uint8_t { resetting, prestart, main, poststart };

struct Allocation {
    // These are the latest versions that the agent has received.
    std::shared_ptr<const schema::Allocation> row;
    std::shared_ptr<const schema::Job> job;
    const schema::TaskGroup* group{};
    std::shared_ptr<const schema::Job> first_job;  // the checks point into it

    std::vector<Task> tasks;  // by name
    std::vector<Check> checks;
    std::map<StopOrder::Kind, StopOrder> orders;
    Stage stage = Stage::prestart;
    Health health;
    Migration migration;
    std::string address;  // in its own network, as the present agent has learned it
    Instant received_at{}, prepared_at = never, first_start = never;
    // Nomad stores only the date of that start, so a takeover counts steps of the clock as time.
    Duration clock_steps{};  // since the start, forward and back
    bool was_adopted{};
    // A restarted agent starts nothing before this, unless it learns that the allocation is wanted.
    Instant doubted_until = Instant::min();
    Instant grace_until = Instant::min();   // of stop_on_client_after; no start is due before it
    Instant spared_until = Instant::min();  // a restarted agent's first grace period stops nothing
    bool is_confirmed = true;               // the servers have listed it for the present agent
    bool resumes_checks{};
    std::uint64_t job_restart{}, used_restart_slot{};
    std::uint64_t job_restart_slot{};  // the latest slot that it held during a job's restart
    bool has_registered_services{};
    std::set<std::string> owners_in_consul;  // of services, as in Check
    Instant report_due = never;
    bool is_end_reported{};

    [[nodiscard]] Task* find(std::string_view name) {
        const auto found = std::ranges::find(tasks, name, &Task::name);
        return found == tasks.end() ? nullptr : &*found;
    }
    [[nodiscard]] bool any_task(auto condition) const {
        return std::ranges::any_of(tasks, condition);
    }
    [[nodiscard]] bool any_order(Instant now, auto condition) const {
        return std::ranges::any_of(orders, [&](const auto& entry) {
            return entry.second.given_at <= now && std::invoke(condition, entry.second);
        });
    }
    [[nodiscard]] bool may_end(Instant now) const {
        return any_order(now, [](const StopOrder&) { return true; });
    }
    [[nodiscard]] bool must_end(Instant now) const {
        return any_order(now, [](const StopOrder& order) { return order.window.latest != never; });
    }
    [[nodiscard]] const schema::RestartPolicy& restart_policy(const Task& task) const {
        return task.block->has_restart_policy() ? task.block->restart_policy()
                                                : group->restart_policy();
    }
    // Such a volume can delay or fail a start. The check "volumes" judges that.
    [[nodiscard]] bool has_dynamic_volumes() const {
        return !row->allocated_resources().shared().volumes().empty();
    }
};

}  // namespace drover::sim::task_model
