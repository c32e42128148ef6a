// Builds a task spec and an allocation directory for tests of container drivers.
#pragma once

#include <string>

#include "drivers/docker/docker.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {

class ContainerTask : private ScriptTask {
public:
    using ScriptTask::spec;

    explicit ContainerTask(const std::string& root, const std::string& image = "busy:1")
        : ScriptTask{root + "/alloc", ""} {
        spec.node_id = "node1";
        spec.environment.clear();
        spec.config = {{"image", image}};
        spec.on_progress = [this](std::string message) {
            const std::lock_guard guard{mutex};
            progress.push_back(std::move(message));
        };
    }

    [[nodiscard]] std::string container() const { return "web-" + spec.alloc_id; }
    [[nodiscard]] std::string output(const char* stream = "stdout") const {
        return content_of(log(stream));
    }

    std::mutex mutex;
    std::vector<std::string> progress;
};

}  // namespace drover::drivers
