// Builds the value of a wait. No wait can be built without a remedy.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/schema/wait.pb.h"
#include "engine/views/waits/remedies.hpp"
#include "engine/views/waits/wait_kinds.hpp"

namespace drover::views {

using schema::Wait;

struct WaitSpec {
    WaitKind kind;
    std::string reason;
    Remedy remedy;
    WallTime since{};  // 0 stands for the creation of the allocation or the job's version
    WallTime until{};
    std::string subject{};  // empty stands for the allocation's name, or the job and group
    Uuid holder_node{};
};

[[nodiscard]] Wait allocation_wait(const state::AllocationRow& row, WaitSpec spec);
// `group` is empty if the whole job waits.
[[nodiscard]] Wait job_wait(const schema::Job& job, std::string_view group,
                            std::int64_t allocations, WaitSpec spec);

}  // namespace drover::views
