// Decides when the tasks of an allocation are killed, and in which order. A requested stop goes
// from Running through Delaying to Killing. An allocation that ends by itself skips Delaying. No
// state is entered twice.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "engine/client/allocation/task_set.hpp"

namespace drover::client {

struct KillOptions {
    bool includes_poststop{};
    bool skips_delays{};  // the tasks' shutdown delays
    bool is_forced{};     // all tasks are killed together, without their kill_timeout
};

class Shutdown {
public:
    // Requests a stop after the group's shutdown delay, or at once if an operator has forced it.
    // Repeating it never postpones the kill.
    void request(const Assignment& assignment, Instant now);
    // Requests a stop without that delay. The options add to those of earlier requests.
    void request_now(KillOptions options, Instant now);
    // While this is set, a requested stop stays in Delaying.
    void hold(bool holds) { is_held_ = holds; }

    // Enters Killing once the shutdown delay or max_run_duration is over.
    void check_deadlines(bool is_set_up, TaskSet& tasks, const Assignment& assignment, Turn& turn);
    // Enters Killing if the end of one task ends the others, and kills the next tasks in order.
    void advance(const std::vector<TaskFacts>& facts, TaskSet& tasks, const Assignment& assignment,
                 Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline(const TaskSet& tasks,
                                                  const Assignment& assignment) const;

    [[nodiscard]] bool has_begun() const { return !std::holds_alternative<Running>(state_); }
    [[nodiscard]] bool is_killing() const { return std::holds_alternative<Killing>(state_); }
    // False if the allocation runs, or only ends by itself.
    [[nodiscard]] bool is_requested() const;
    [[nodiscard]] bool ran_too_long() const;

private:
    struct Running {};
    struct Delaying {
        Instant until;
        KillOptions options{};
    };
    struct Killing {
        KillOptions options{};
        bool is_requested{};
        bool ran_too_long{};
    };

    // Records a request, and returns the options of the resulting state.
    KillOptions& request_at(Instant at);
    Killing& become_killing();
    [[nodiscard]] std::optional<Instant> run_deadline(const TaskSet& tasks,
                                                      const Assignment& assignment) const;

    std::variant<Running, Delaying, Killing> state_;
    bool is_held_{};
};

}  // namespace drover::client
