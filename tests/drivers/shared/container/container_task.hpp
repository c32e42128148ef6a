// Builds a task spec and an allocation directory for tests of container drivers.
#pragma once

#include <unistd.h>

#include <string>

#include "drivers/docker/docker.hpp"
#include "tests/drivers/support.hpp"

namespace drover::drivers {

class ContainerTask {
public:
    explicit ContainerTask(const std::string& root, const std::string& image = "busy:1")
        : dir_{root + "/alloc", unique_id()} {
        EXPECT_TRUE(dir_.build().has_value());
        EXPECT_TRUE(dir_.build_task("web", "").has_value());
        spec.alloc_id = dir_.path().substr(dir_.path().rfind('/') + 1);
        spec.task = "web";
        spec.node_id = "node1";
        spec.attempt = 1;
        spec.task_dir = dir_.task("web");
        spec.alloc_dir = dir_.shared();
        spec.log_dir = dir_.logs();
        spec.config = {{"image", image}};
        spec.on_progress = [this](std::string message) {
            const std::lock_guard guard{mutex};
            progress.push_back(std::move(message));
        };
    }

    [[nodiscard]] std::string container() const { return "web-" + spec.alloc_id; }
    [[nodiscard]] std::string output(const char* stream = "stdout") const {
        return content_of(dir_.logs() + "/web." + stream + ".0");
    }

    TaskSpec spec;
    std::mutex mutex;
    std::vector<std::string> progress;

private:
    static std::string unique_id() {
        static int count = 0;
        return "c0ffee00-" + std::to_string(::getpid()) + "-" + std::to_string(++count);
    }

    AllocDir dir_;
};

}  // namespace drover::drivers
