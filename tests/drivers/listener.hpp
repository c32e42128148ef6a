// Follows a command that runs in a task.
#pragma once

#include "tests/drivers/support.hpp"

namespace drover::drivers {

// Collects a command's output and lets the test wait for its exit.
class Listener {
public:
    [[nodiscard]] ExecReceiver receiver() const {
        return {[state = state_](std::string_view output, bool is_error) {
                    const std::lock_guard guard{state->mutex};
                    (is_error ? state->errors : state->output) += output;
                    state->changed.notify_all();
                },
                [state = state_](Result<int> exit_code) {
                    const std::lock_guard guard{state->mutex};
                    state->end = std::move(exit_code);
                    state->changed.notify_all();
                }};
    }
    [[nodiscard]] Result<int> end() const {
        std::unique_lock guard{state_->mutex};
        const bool came = state_->changed.wait_for(guard, patience, [&] { return !!state_->end; });
        return came ? *state_->end : fail(Errc::timed_out, "no end was told");
    }
    [[nodiscard]] bool hears(const std::string& text) const {
        std::unique_lock guard{state_->mutex};
        return state_->changed.wait_for(guard, patience,
                                        [&] { return state_->output.contains(text); });
    }
    [[nodiscard]] std::string output() const {
        const std::lock_guard guard{state_->mutex};
        return state_->output;
    }
    [[nodiscard]] std::string errors() const {
        const std::lock_guard guard{state_->mutex};
        return state_->errors;
    }

private:
    struct State {
        std::mutex mutex;
        std::condition_variable changed;
        std::string output, errors;
        std::optional<Result<int>> end;
    };
    std::shared_ptr<State> state_ = std::make_shared<State>();
};

// Runs a script that must succeed, and returns its stdout.
inline std::string run_in(Driver& driver, const TaskHandle& task, const std::string& script,
                          bool tty = false) {
    const Listener listener;
    const auto session = driver.exec(task, {{"sh", "-c", script}, tty}, listener.receiver());
    EXPECT_TRUE(session) << (session ? "" : session.error().message);
    if (!session) return {};
    EXPECT_EQ(listener.end().value_or(-1), 0) << listener.errors();
    return listener.output();
}

}  // namespace drover::drivers
