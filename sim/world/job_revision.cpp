#include "sim/world/job_revision.hpp"

#include <charconv>

#include "engine/schema/job.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::sim {

std::uint64_t revision_of(const schema::Job& job) {
    std::uint64_t revision = 0;
    for (const auto& pair : job.task_groups(0).tasks(0).env()) {
        if (pair.key() != revision_key) continue;
        std::from_chars(pair.value().data(), pair.value().data() + pair.value().size(), revision);
    }
    return revision;
}

}  // namespace drover::sim
