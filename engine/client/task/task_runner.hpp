// One task of an allocation: from waiting for its turn through starts, ends and restarts to its
// death. Decides nothing about other tasks, and never starts a process before the write that
// announces it has been answered.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/client/packed.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/client/task/lifecycle.hpp"
#include "engine/client/task/restart_tracker.hpp"
#include "engine/client/task/task_identities.hpp"
#include "engine/client/task/task_setup.hpp"
#include "engine/client/turn.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::client {

// In order of haste. `force` also skips the kill_timeout.
enum class ShutdownDelay : std::uint8_t { wait, skip, force };

class TaskRunner {
public:
    // A task never seen before.
    TaskRunner(const Assignment& assignment, std::string name, Turn& turn);
    // As an earlier life of the agent left it.
    TaskRunner(const Assignment& assignment, std::string name,
               const schema::ClientTaskRecord& record, Instant now);

    [[nodiscard]] TaskFacts facts() const;
    [[nodiscard]] const schema::TaskState& state() const { return state_.get(); }
    [[nodiscard]] std::shared_ptr<const schema::TaskState> copy_state() const {
        return state_.copy();
    }
    // Grows with every change of the state.
    [[nodiscard]] std::uint64_t revision() const { return revision_; }
    [[nodiscard]] std::uint64_t attempt() const { return attempt_; }
    // Only batch tasks have it, once a process of theirs has run.
    [[nodiscard]] std::optional<Instant> first_start() const { return first_start_; }
    // Between an asked-for start and its reported end.
    [[nodiscard]] bool process_expected() const;
    [[nodiscard]] bool is_dead() const { return is<Dead>(); }
    // Its process runs, or none of it ever will again.
    [[nodiscard]] bool is_idle() const { return is<Running>() || finished(); }
    // Keeps its state as bytes until somebody asks for it.
    void rest() { state_.pack(); }
    // Something of it goes on when a write is answered.
    [[nodiscard]] bool awaits_disk() const;
    // Dead, its end is on disk, and the host is done with it.
    [[nodiscard]] bool finished() const;
    // It ran before the agent was restarted, and is gone.
    [[nodiscard]] bool is_lost() const { return is<Lost>(); }

    [[nodiscard]] bool is_paused() const { return paused_; }
    [[nodiscard]] bool is_about_to_run() const { return is<Announcing>() && !kill_; }
    // By its record, it runs or is being started, and no restart is pending.
    [[nodiscard]] bool will_keep_running() const;
    [[nodiscard]] bool is_recovering() const { return is<Recovering>(); }
    // It runs, and has not been asked to stop.
    [[nodiscard]] bool serves() const { return is<Running>(); }
    // A rolling restart with a shutdown delay has begun, and no start or pause has ended it.
    [[nodiscard]] bool is_leaving() const { return is_leaving_ && !is<Dead>(); }
    // Null unless its driver gave the latest attempt an address.
    [[nodiscard]] const DriverNetworkPtr& network() const { return network_; }
    // Null unless templates or secrets gave the latest attempt variables. They are never stored.
    [[nodiscard]] const VariablesPtr& variables() const { return variables_; }

    // Re-attaches to what may still run. Once, in the first step after a restart.
    void recover(const Assignment& assignment, Turn& turn);
    // The servers were reached: a task that was lost may be started anew now.
    void servers_reached(const Assignment& assignment, Turn& turn);

    // News of other attempts than the latest is ignored by all of these.
    void on(const TaskStarted& news, const Assignment& assignment, Turn& turn);
    void on(const TaskProgress& news, const Assignment& assignment, Turn& turn);
    void on(const TaskFilesChanged& news, Turn& turn);
    void on(const ScriptEnded& news, const Assignment& assignment, Turn& turn);
    void on(const TaskStartFailed& news, const Assignment& assignment, Turn& turn);
    void on(const TaskExited& news, const Assignment& assignment, Turn& turn);
    void on(const TaskRecovered& news, const Assignment& assignment, Turn& turn);
    void on(const TaskRecoveryFailed& news, Turn& turn);
    void on(const SetupStepEnded& input, Turn& turn);
    void on(const IdentityFetched& input, Turn& turn);
    void on(const IdentityFetchFailed& input, const Assignment& assignment, Turn& turn);
    // This one is about the attempt that has the handle.
    void on(const TaskDestroyed& input, Turn& turn);

    // Ends the task for good, politely; asking again changes at most the delay.
    void kill(ShutdownDelay delay, const Assignment& assignment, Turn& turn);
    // Others may wait for the end of its allocation. From now on this poststop task is given up
    // when it has used its attempts, or cannot start.
    void bound_poststop(const Assignment& assignment, Turn& turn);
    // Somebody wants it to begin anew, whatever its policy says. False where it has ended, or waits
    // for its turn.
    bool restart(Turn& turn);
    [[nodiscard]] bool is_adopted() const { return adopted_attempt_ == attempt_; }
    // Returns `never` unless its process has to end for a restart.
    [[nodiscard]] KillStage restart_stage() const;
    // Stops the process for a requested restart, if no task of an earlier stage still has to end.
    void continue_restart(KillStage stage, const Assignment& assignment, Turn& turn);
    // Ends it as if it had failed: its restart policy decides what follows.
    void restart_unhealthy(const std::string& check, const Assignment& assignment, Turn& turn);
    // Its templates have changed, and it is its turn. Its services go a shutdown delay before it.
    void restart_in_turn(const char* reason, const Assignment& assignment, Turn& turn);
    // As before its first start, if it has ended.
    void revive(Turn& turn);
    // The job may have given it a schedule, or taken it away.
    void update(const Assignment& assignment);
    // False where it has ended.
    bool change_hours(HoursAsked::Wish wish, const Assignment& assignment, Turn& turn);
    // Its process is there to be told something.
    [[nodiscard]] bool is_running() const {
        return is<Running>() || is<DelayingStop>() || is<Stopping>();
    }
    // To be signalled; only while it runs.
    [[nodiscard]] std::pair<TaskKey, TaskHandle> process() const { return {key(), *handle_}; }

    // Its surroundings could not be made. Where it runs in what an earlier life of the agent made,
    // it is ended, and that is a failure.
    void fail_setup(const std::string& reason, const Assignment& assignment, Turn& turn);

    // The kill that follows is a failure, whatever the exit code.
    void fail_when_stopped() { setup_failed_ = true; }
    [[nodiscard]] bool awaits_failing_kill() const { return setup_failed_ && !kill_; }

    void note(schema::TaskEvent event, Turn& turn);

    // Does what is due: starts when `admitted`, ends delays, asks again for stops.
    void advance(bool admitted, const Assignment& assignment, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    // Its share of Turn::starting_bytes.
    [[nodiscard]] std::size_t starting_bytes() const;
    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Waiting {};  // for its turn
    struct Announcing {
        StateWriteId write;
    };
    struct Starting {
        std::optional<ExitStatus> early_exit;  // told before the start was
        std::size_t environment_bytes{};
        std::optional<TaskSetup> setup{};  // until StartTask
        // A bounded poststop task is given up then, unless its setup has gone on.
        std::optional<Instant> give_up_at{};
        bool lacks_data{};  // a template has reported what it misses
    };
    struct Recovering {};
    struct Lost {  // until the servers say whether it is still wanted
        std::string reason;
    };
    struct Running {};
    struct DelayingStop {
        Instant until;
    };
    struct Stopping {
        Instant again_at;
        Duration patience;
    };
    struct BackingOff {
        Instant until;
    };
    struct Dead {
        StateWriteId write;
        bool is_durable{};
    };
    using Phase = std::variant<Waiting, Announcing, Starting, Recovering, Lost, Running,
                               DelayingStop, Stopping, BackingOff, Dead>;

    [[nodiscard]] TaskKey key() const { return {allocation_, name_, attempt_}; }
    [[nodiscard]] bool is_latest(const TaskKey& key) const { return key.attempt == attempt_; }
    template <class Wanted>
    [[nodiscard]] bool is() const {
        return std::holds_alternative<Wanted>(phase_);
    }

    // Also where an earlier life of the agent announced a start of which nothing more is known:
    // such an attempt is attached to first, even to be stopped.
    [[nodiscard]] bool may_have_process() const;
    // The signals and scripts that wait for a splay survive a restart of the agent.
    void store_changes(schema::ClientTaskRecord& record) const;
    void restore_changes(const schema::ClientTaskRecord& record, Instant now);
    [[nodiscard]] bool follows_files() const { return is<Running>() && !restart_asked_; }
    void follow_files(const Assignment& assignment, Turn& turn);
    // Looks whether it may run now, and ends a process that may not.
    void keep_hours(const Assignment& assignment, Turn& turn);
    void tell_hours(const std::string& told, Turn& turn);
    [[nodiscard]] std::optional<Instant> own_deadline() const;
    void announce(const Assignment& assignment, Turn& turn);
    void start(const Assignment& assignment, Turn& turn);
    // Begins the shutdown delay of a restart, if there is one.
    void leave(const Assignment& assignment, Turn& turn);
    // Continues the restart that an earlier agent process has begun.
    void resume_restart(const Assignment& assignment, Turn& turn);
    void begin_stop(const Assignment& assignment, Turn& turn);
    void send_stop(const Assignment& assignment, Turn& turn);
    void finish_attempt(const ExitStatus& status, const Assignment& assignment, Turn& turn);
    void decide(Ending ending, const Assignment& assignment, Turn& turn);
    void start_again(Duration delay, const std::string& reason, Turn& turn);
    void die(bool failed, Turn& turn);
    // Has the driver free the latest attempt that has run. Returns true once that is done.
    bool destroy_attempt(Turn& turn);
    // task_poststop.cpp
    void watch_poststop_setup(const Assignment& assignment, Turn& turn);
    void give_up(const std::string& reason, const Assignment& assignment, Turn& turn);
    // task_setup.cpp
    void continue_setup(const Assignment& assignment, Turn& turn);
    void abort_setup(const std::string& reason, const Assignment& assignment, Turn& turn);
    StateWriteId save(schema::ClientTaskRecord::Stage stage, Turn& turn);
    schema::TaskState& edit() {
        ++revision_;
        return state_.edit();
    }

    Uuid allocation_;
    std::string name_;
    std::string driver_;
    TaskKind kind_;
    bool leader_;

    std::uint64_t attempt_{};
    std::optional<Instant> first_start_;
    // Of the latest attempt from Running on; of the one before while the latest is being started.
    std::optional<TaskHandle> handle_;
    std::optional<std::uint64_t> handle_attempt_;
    DriverNetworkPtr network_;
    VariablesPtr variables_;
    Packed<schema::TaskState> state_;
    std::uint64_t revision_{};
    schema::ClientTaskRecord::Stage stage_ = schema::ClientTaskRecord::IDLE;
    RestartTracker restarts_;
    std::optional<ShutdownDelay> kill_;
    // What its changed files ask of it, all together and once.
    struct FileNews {
        Instant at;
        bool restart{};
        std::set<std::string> signals;
        std::vector<ScriptPtr> scripts;
    };
    std::vector<FileNews> file_news_;  // one at most, and small where there is none
    bool has_hours_{};                 // it has a schedule, or somebody has paused it
    bool paused_{};
    std::optional<Instant> look_at_hours_;
    bool setup_failed_{};   // it ends because of that
    bool restart_asked_{};  // by somebody: the end of the latest attempt is no failure
    bool is_unhealthy_{};   // the latest attempt has failed, however it ends
    std::optional<std::uint64_t> adopted_attempt_;
    bool is_leaving_{};
    bool awaits_stage_{};   // its restart waits for the end of other tasks
    bool is_destroying_{};  // the attempt that has the handle
    bool is_bounded_{};     // see bound_poststop()
    TaskIdentities identities_;
    Phase phase_;
};

}  // namespace drover::client
