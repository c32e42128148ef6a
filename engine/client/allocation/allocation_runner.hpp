// One allocation on this node: prepares its surroundings, runs its tasks in their order, ends them
// together, and says how the whole fares. It never learns how the news reaches the servers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/client/client.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/services/health.hpp"
#include "engine/client/services/rolling_restart.hpp"
#include "engine/client/services/service_set.hpp"
#include "engine/client/task/task_runner.hpp"
#include "engine/client/turn.hpp"

namespace drover::client {

class AllocationRunner {
public:
    // New from the servers.
    AllocationRunner(Assignment assignment, Turn& turn);
    // As an earlier life of the agent left it; recover() follows in the first step.
    AllocationRunner(Assignment assignment, const records::StoredAllocation& stored, Instant now);

    void recover(Turn& turn);
    // The way of storing it has changed.
    void store_again(Turn& turn) { save(turn); }
    // What the servers hold its client status to be. True where that moved something.
    bool servers_reached(const std::string& client_status, Turn& turn);

    // The servers changed their mind about it, or no longer know it.
    void update(Assignment assignment, Turn& turn);
    void remove(Turn& turn);
    // A replaced state of the cluster lacks it: its tasks end, and its files stay.
    void orphan(Turn& turn);
    // The servers list it, so they decide about its files.
    void adopt(Turn& turn);
    // No server was heard of for longer than the group bears.
    void stop_out_of_reach(Turn& turn);
    // Called after a restart. Where that `limit` is near or over, running tasks get a short grace,
    // and no task starts before the servers have listed the allocation.
    void await_servers(Instant limit, WallTime last_contact, Turn& turn);
    // The same after a suspension of the machine. A grace period that has begun is not extended.
    void await_servers_until(Instant end) {
        if (!awaits_servers_until_) awaits_servers_until_ = end;
    }
    [[nodiscard]] std::optional<Instant> awaits_servers_until() const {
        return awaits_servers_until_;
    }

    // What people ask for. A refusal says what to do instead.
    [[nodiscard]] Result<void> restart(const RestartAsked& asked, Turn& turn);
    [[nodiscard]] Result<void> change_hours(const HoursAsked& asked, Turn& turn);
    [[nodiscard]] Result<SignalTasks> signal(const SignalAsked& asked, Turn& turn);

    void on(const GroundPrepared& news, Turn& turn);
    void on(const GroundFailed& news, Turn& turn);
    // Tells once of a disk that holds more than the group has asked for. True where it did.
    bool note_disk_use(std::uint64_t bytes, Turn& turn);
    // News of one of its tasks.
    template <class News>
    void on_task(const News& news, Turn& turn) {
        const auto found = tasks_.find(news.key.task);
        if (found == tasks_.end()) return;
        if constexpr (requires { found->second.on(news, assignment_, turn); }) {
            found->second.on(news, assignment_, turn);
        } else {
            found->second.on(news, turn);
        }
    }

    void on_task(const TaskFilesChanged& news, Turn& turn);

    // Probes wake nothing else of it. Both return whether it must be settled.
    [[nodiscard]] bool probe_due(Turn& turn);
    [[nodiscard]] bool on(const ProbeEnded& news, Turn& turn);
    [[nodiscard]] std::optional<Instant> probe_deadline() const;
    [[nodiscard]] std::vector<CheckSummary> checks() const;
    // It has services or rolling templates.
    [[nodiscard]] bool has_offer() const { return !offer_.empty(); }
    // The servers have applied a service report with this sequence. True where ours must pass it.
    [[nodiscard]] bool servers_have_sequence(std::uint64_t sequence);
    // Its tasks wait until the servers have taken the report with the group's services.
    [[nodiscard]] bool awaits_registration() const;
    void end_registration_wait();

    // No task starts until its dynamic volumes are available, and an error fails the tasks.
    void follow_volumes(const Result<bool>& available, Turn& turn);
    // While this is set, the tasks go on although the servers have stopped the allocation.
    void hold_stop(bool holds) { holds_stop_ = holds; }
    [[nodiscard]] const TaskRunner& task(const std::string& name) const { return tasks_.at(name); }
    // Adds an event to the task, or to all live tasks if the name is empty.
    void note(const std::string& task, const std::string& type, const std::string& text,
              Turn& turn);
    void restart_unhealthy(const std::string& task, const std::string& check, Turn& turn) {
        tasks_.at(task).restart_unhealthy(check, assignment_, turn);
    }
    [[nodiscard]] bool may_run_tasks() const { return may_have_files() && !all_tasks_dead(); }

    // Brings everything that is due or possible as far as it goes. `clear` tells that allocations
    // which must end before this one starts have ended.
    void settle(bool clear, Turn& turn);
    // Changes only when something happens to it.
    [[nodiscard]] std::optional<Instant> deadline() const;
    // Where its group bounds how long it may be out of reach of servers.
    [[nodiscard]] bool is_bounded() const;

    [[nodiscard]] const Assignment& assignment() const { return assignment_; }
    [[nodiscard]] bool all_tasks_dead() const;
    // Its tasks are being stopped, it has failed, or the removal of its network has
    // not been requested yet.
    [[nodiscard]] bool is_ending() const;
    // It goes on when a write is answered or a cleanup has ended, or when another allocation has
    // ended for good.
    [[nodiscard]] bool awaits_disk() const;
    [[nodiscard]] bool is_stopping() const { return stopping_; }
    [[nodiscard]] bool is_removed() const { return removed_; }
    [[nodiscard]] bool is_orphaned() const { return orphaned_; }
    [[nodiscard]] bool is_quarantined() const { return !quarantine_reason_.empty(); }
    [[nodiscard]] bool may_have_files() const {
        return ground_ != Ground::recording && ground_ != Ground::waiting;
    }
    // It is being ended a second time, and nobody is to hear that it lives.
    [[nodiscard]] bool lives_by_mistake() const { return is_forgotten_end_ && !all_tasks_dead(); }
    // The allocation whose data it is still to take over.
    [[nodiscard]] std::optional<Uuid> heir_of() const;
    // The same, where that one's node may be another: its data come before anything starts.
    [[nodiscard]] std::optional<Uuid> awaits_data_of() const;
    void note_data_move(const std::string& text, Turn& turn);
    // Of the task that ended last.
    [[nodiscard]] std::int64_t finished_at() const;
    // Keeps what it knows as bytes where nothing is about to happen: it runs, or it has ended.
    void rest_if_idle();
    // Removed, and nothing of it is left: the directory was asked to be destroyed.
    [[nodiscard]] bool gone() const { return gone_; }
    [[nodiscard]] const std::string& client_status() const { return client_status_; }
    // Whether report() says anything new since this was asked last.
    [[nodiscard]] bool take_news();
    // What the servers should know: only the fields that a client owns, and the identity.
    [[nodiscard]] schema::Allocation report() const;
    [[nodiscard]] AllocationSummary summary() const;
    [[nodiscard]] bool has_task_ended(const std::string& task) const;

private:
    enum class Ground : std::uint8_t {
        recording,
        waiting,
        building,
        built,
        renewing,  // found by an agent that was restarted: whether its network stands is being
                   // asked
        failed
    };

    [[nodiscard]] Result<TaskRunner*> find_running(const std::string& task);
    [[nodiscard]] Result<TaskRunner*> find_task(const std::string& task);
    [[nodiscard]] std::vector<TaskFacts> facts() const;
    [[nodiscard]] bool any_process() const;
    [[nodiscard]] std::optional<Instant> end_of_run() const;
    void ask_for_ground(Turn& turn);
    void end_network(Turn& turn);
    StateWriteId save(Turn& turn);
    void prepare(bool clear, Turn& turn);
    void begin_stop(Turn& turn);
    void doubt_record(const Turn& turn);
    [[nodiscard]] bool doubts_its_record(const Turn& turn);
    void repeat_failure(Turn& turn);
    void choose_kill(const std::vector<TaskFacts>& tasks, Turn& turn);
    void end_tasks(schema::TaskEvent event, Turn& turn);
    void drive_kill(const std::vector<TaskFacts>& tasks, Turn& turn);
    void settle_tasks(Turn& turn);
    void advance_lifecycle();
    void watch_health(const std::vector<TaskFacts>& tasks, Turn& turn);
    void conclude(const std::vector<TaskFacts>& tasks, Turn& turn);
    void decide_health(bool healthy, Turn& turn);
    void dismantle(Turn& turn);
    // set_aside.cpp
    void fail_all(const std::string& reason, Turn& turn);
    void resume_set_aside(Turn& turn);
    // allocation_services.cpp
    void prepare_offer(bool is_resumed, bool had_job_restart = false);
    void await_registration(Turn& turn);
    void restart_for_checks(Turn& turn);
    void follow_services(Turn& turn);
    void take_turn(Turn& turn);
    void report_services(Turn& turn);
    [[nodiscard]] std::string complaint() const;

    Assignment assignment_;
    std::map<std::string, TaskRunner> tasks_;
    Lifecycle lifecycle_;

    Ground ground_ = Ground::recording;
    StateWriteId recorded_;
    bool directory_built_{};
    bool network_ended_{};

    bool removed_{};
    bool gone_{};
    bool stopping_{};                 // the servers want it to end
    std::optional<Instant> kill_at_;  // when the group's shutdown delay is over
    bool killing_{};                  // tasks are being ended, in their order
    bool kill_poststop_{};            // those that clean up, too
    bool restarting_all_{};           // until no process is left: then all begins anew
    bool skips_delays_{};             // no task waits before it is ended
    bool ran_too_long_{};
    bool is_forgotten_end_{};  // the servers know that it has ended, and our disk does not
    std::optional<Instant> awaits_servers_until_;
    std::optional<Instant> may_have_ended_until_;  // see doubts_its_record()
    bool disk_use_noted_{};
    bool orphaned_{};
    bool awaits_volumes_{};
    bool holds_stop_{};
    std::string quarantine_reason_;  // not empty: the assignment is a stand-in (quarantine.hpp)

    std::optional<HealthTracker> health_;
    std::optional<schema::AllocDeploymentStatus> verdict_;
    std::string verdict_deployment_;  // the raw id of the deployment that the verdict is about

    struct Offer {
        ServiceSet services;
        RollingRestart restart{};
        std::uint64_t assignment_revision{};
        schema::ServiceReport told{};
        std::optional<std::uint64_t> told_epoch{};  // none: `told` is not for the servers
        bool has_begun{};  // its tasks have waited for the registration, or need not
        std::optional<Instant> registration_deadline{};
    };
    std::vector<Offer> offer_;  // one at most, and small where there is none

    std::string client_status_ = "pending";
    std::string client_description_;

    std::uint64_t revision_ = 1;  // of all that report() tells, but for the tasks' own
    std::uint64_t told_revision_{};
};

}  // namespace drover::client
