// Turns a scenario's tasks into shell processes, and follows the log that they write.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>

#include "engine/schema/job.pb.h"
#include "sim/world/kernel/marks.hpp"

namespace drover::sim {

// Each task becomes a raw_exec script that ends as the simulated task would.
[[nodiscard]] schema::Job with_real_tasks(schema::Job job);

class RealTasks {
public:
    void follow(Marks& marks);
    [[nodiscard]] std::int64_t running(std::string_view job) const;

private:
    std::map<pid_t, std::string> jobs_;
    std::streamoff offset_{};
};

}  // namespace drover::sim
