// One allocation on this node: prepares its surroundings, runs its tasks in their order, ends them
// together, and says how the whole fares. It never learns how the news reaches the servers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/client/allocation/allocation_services.hpp"
#include "engine/client/allocation/allocation_setup.hpp"
#include "engine/client/allocation/deployment_health.hpp"
#include "engine/client/allocation/shutdown.hpp"
#include "engine/client/allocation/task_set.hpp"
#include "engine/client/allocation/without_servers.hpp"
#include "engine/client/client.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/turn.hpp"

namespace drover::client {

class AllocationRunner {
public:
    // New from the servers.
    AllocationRunner(Assignment assignment, Turn& turn);
    // As an earlier life of the agent left it; recover() follows in the first step.
    AllocationRunner(Assignment assignment, const records::StoredAllocation& stored, Instant now);

    void recover(Turn& turn);
    StateWriteId save(Turn& turn);
    // What the servers hold its client status to be. True where that moved something.
    bool servers_reached(const std::string& client_status, Turn& turn);

    // The servers changed their mind about it, or no longer know it.
    void update(Assignment assignment, Turn& turn);
    void remove(Turn& turn);
    // A complete list lacks it, so its tasks end. After a replaced state its files stay.
    void drop(bool is_state_replaced, Turn& turn);
    // The servers list it, so they decide about its files.
    void adopt(Turn& turn);
    // No server was heard of for longer than the group bears.
    void stop_out_of_reach(Turn& turn);

    void on(const GroundPrepared& news, Turn& turn);
    void on(const GroundFailed& news, Turn& turn);
    // Tells once of a disk that holds more than the group has asked for. True where it did.
    bool note_disk_use(std::uint64_t bytes, Turn& turn);
    // News of one of its tasks.
    template <class News>
    void on_task(const News& news, Turn& turn) {
        TaskRunner* const task = tasks_.find(news.key.task);
        if (task == nullptr) return;
        if constexpr (requires { task->on(news, assignment_, turn); }) {
            task->on(news, assignment_, turn);
        } else {
            task->on(news, turn);
        }
    }

    void on_task(const TaskFilesChanged& news, Turn& turn);

    [[nodiscard]] std::optional<Instant> probe_deadline() const;
    // Its tasks wait until the servers have taken the report with the group's services.
    [[nodiscard]] bool awaits_registration() const {
        return services() != nullptr && services()->awaits_registration();
    }

    void follow_volumes(const Result<bool>& available, Turn& turn) {
        setup_.follow_volumes(available, tasks_, assignment_, turn);
    }
    [[nodiscard]] bool may_run_tasks() const {
        return setup_.may_have_files() && !tasks_.all_dead();
    }

    // Brings everything that is due or possible as far as it goes. `clear` tells that allocations
    // which must end before this one starts have ended.
    void settle(bool clear, Turn& turn);
    // Changes only when something happens to it.
    [[nodiscard]] std::optional<Instant> deadline() const;
    // Where its group bounds how long it may be out of reach of servers.
    [[nodiscard]] bool is_bounded() const;

    [[nodiscard]] const Assignment& assignment() const { return assignment_; }
    [[nodiscard]] TaskSet& tasks() { return tasks_; }
    [[nodiscard]] const TaskSet& tasks() const { return tasks_; }
    [[nodiscard]] const AllocationSetup& setup() const { return setup_; }
    [[nodiscard]] Shutdown& shutdown() { return shutdown_; }
    [[nodiscard]] const Shutdown& shutdown() const { return shutdown_; }
    [[nodiscard]] ServerWait& server_wait() { return server_wait_; }
    [[nodiscard]] const ServerWait& server_wait() const { return server_wait_; }
    // Null until the allocation first needs them. They then stay for its whole life.
    [[nodiscard]] AllocationServices* services() {
        return services_.empty() ? nullptr : &services_.front();
    }
    [[nodiscard]] const AllocationServices* services() const {
        return services_.empty() ? nullptr : &services_.front();
    }

    // Its tasks are being stopped, it has failed, or the removal of its network has
    // not been requested yet.
    [[nodiscard]] bool is_ending() const;
    // It goes on when a write is answered or a cleanup has ended, or when another allocation has
    // ended for good.
    [[nodiscard]] bool awaits_disk() const;
    [[nodiscard]] bool is_removed() const { return removal_ != Removal::none; }
    [[nodiscard]] bool is_orphaned() const { return orphaned_; }
    [[nodiscard]] bool is_quarantined() const { return !quarantine_reason_.empty(); }
    // It is being ended a second time, and nobody is to hear that it lives.
    [[nodiscard]] bool lives_by_mistake() const { return is_forgotten_end_ && !tasks_.all_dead(); }
    // The allocation whose data it is still to take over.
    [[nodiscard]] std::optional<Uuid> heir_of() const { return setup_.data_source(assignment_); }
    // The same, where that one's node may be another: its data come before anything starts.
    [[nodiscard]] std::optional<Uuid> awaits_data_of() const;
    // Keeps what it knows as bytes where nothing is about to happen: it runs, or it has ended.
    void rest_if_idle();
    // Removed, and nothing of it is left: the directory was asked to be destroyed.
    [[nodiscard]] bool gone() const { return removal_ == Removal::done; }
    [[nodiscard]] const std::string& client_status() const { return client_status_; }
    // Whether report() says anything new since this was asked last.
    [[nodiscard]] bool take_news();
    // What the servers should know: only the fields that a client owns, and the identity.
    [[nodiscard]] schema::Allocation report() const;
    [[nodiscard]] AllocationSummary summary(bool is_brief) const;
    [[nodiscard]] AllocationProgress progress() const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    enum class Removal : std::uint8_t { none, requested, done };

    void update_services();
    void settle_tasks(Turn& turn);
    void settle_services(AllocationServices& services, Turn& turn);
    void conclude(const std::vector<TaskFacts>& tasks);
    void watch_health(Turn& turn);
    void dismantle(Turn& turn);
    // set_aside.cpp
    void orphan(Turn& turn);
    void fail_all(const std::string& reason, Turn& turn);
    void resume_set_aside(Turn& turn);

    Assignment assignment_;
    TaskSet tasks_;
    AllocationSetup setup_;
    Shutdown shutdown_;
    ServerWait server_wait_;
    DeploymentHealth health_;
    std::vector<AllocationServices> services_;  // one at most, and small where there is none

    Removal removal_ = Removal::none;
    bool is_forgotten_end_{};  // the servers know that it has ended, and our disk does not
    bool disk_use_noted_{};
    bool orphaned_{};
    std::string quarantine_reason_;  // not empty: the assignment is a stand-in (quarantine.hpp)

    std::string client_status_ = "pending";
    std::string client_description_;

    std::uint64_t revision_ = 1;  // of all that report() tells, but for the tasks' own
    std::uint64_t told_revision_{};
};

}  // namespace drover::client
