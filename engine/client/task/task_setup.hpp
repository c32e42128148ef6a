// The steps that remain before one start of a task. One step runs at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"

namespace drover::schema {
class TaskGroup;
}

namespace drover::client {

class TaskSetup {
public:
    TaskSetup(StartTask start, const schema::TaskGroup& group);

    [[nodiscard]] const StartTask& start() const { return *start_; }
    // Returns nullopt if the task is ready to start.
    [[nodiscard]] std::optional<SetupStep> next() const;
    [[nodiscard]] bool awaits_host() const { return awaits_host_; }
    [[nodiscard]] bool has_repeated() const { return has_repeated_; }

    [[nodiscard]] RunSetupStep run_next(std::vector<std::string> identities);
    void on(const SetupStepEnded& input);
    void repeat(SetupStep step);

private:
    std::shared_ptr<const StartTask> start_;
    std::vector<SetupStep> steps_;
    bool awaits_host_{};
    bool has_repeated_{};
};

}  // namespace drover::client
