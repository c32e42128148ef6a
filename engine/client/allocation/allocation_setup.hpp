// What an allocation needs before its tasks start: a durable record, its volumes, its directory and
// its network. A new allocation goes through Storing, Waiting and Building to Ready. After a
// restart of the agent, one with its own network passes through Restoring. Failed is final.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "engine/client/allocation/task_set.hpp"

namespace drover::client {

class AllocationSetup {
public:
    AllocationSetup() = default;
    explicit AllocationSetup(const records::StoredAllocation& stored);

    // Nothing is built before this write, the first of the allocation's record, is durable.
    void await_record(StateWriteId write) { state_ = Storing{write}; }
    // Has the host check the network that an earlier agent process has built.
    void recover(const TaskSet& tasks, const Assignment& assignment, Turn& turn);
    // No task starts until its dynamic volumes are available, and an error fails the tasks.
    void follow_volumes(const Result<bool>& available, TaskSet& tasks, const Assignment& assignment,
                        Turn& turn);
    void advance(bool may_build, TaskSet& tasks, const Assignment& assignment, Turn& turn);
    // Requires awaits_host().
    void complete();
    void fail(const std::string& reason, TaskSet& tasks, const Assignment& assignment, Turn& turn);
    // Call this when all tasks are dead. It returns true once, when the network may be removed.
    [[nodiscard]] bool release_network();

    [[nodiscard]] bool is_storing() const { return is<Storing>(); }
    [[nodiscard]] bool is_waiting() const { return is<Waiting>(); }
    [[nodiscard]] bool is_ready() const { return is<Ready>(); }
    [[nodiscard]] bool is_restoring() const { return is<Restoring>(); }
    [[nodiscard]] bool is_built() const { return is<Ready>() || is<Restoring>(); }
    [[nodiscard]] bool awaits_host() const { return is<Building>() || is<Restoring>(); }
    [[nodiscard]] bool may_have_files() const { return !is<Storing>() && !is<Waiting>(); }
    [[nodiscard]] bool has_directory() const;
    [[nodiscard]] bool awaits_volumes() const { return awaits_volumes_; }
    [[nodiscard]] bool is_network_released() const { return is_network_released_; }
    // Returns the previous allocation, if its data has yet to be taken over.
    [[nodiscard]] std::optional<Uuid> data_source(const Assignment& assignment) const;

private:
    struct Waiting {};  // for volumes, data, or the end of other allocations
    struct Storing {
        StateWriteId write;
    };
    struct Building {};
    struct Ready {};
    struct Restoring {};
    struct Failed {
        bool has_directory;
    };

    template <class State>
    [[nodiscard]] bool is() const {
        return std::holds_alternative<State>(state_);
    }
    void request_build(const Assignment& assignment, Turn& turn) const;

    std::variant<Waiting, Storing, Building, Ready, Restoring, Failed> state_;
    bool awaits_volumes_{};
    bool is_network_released_{};
};

}  // namespace drover::client
