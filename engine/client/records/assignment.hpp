// An allocation and its part of its job as the servers told them, checked once, so that everybody
// else may rely on its group and its tasks being there. Immutable; copies share.
//
// While it rests it is kept as its bytes, a fifth of what its messages take: a node runs hundreds
// of allocations of which hardly one is looked at in an hour. Whoever looks wakes it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::client {

using AllocationPtr = std::shared_ptr<const schema::Allocation>;
using TaskPtr = std::shared_ptr<const schema::Task>;

class Assignment {
public:
    // Fails where there is no job, or it lacks the group, or the group's tasks are missing or named
    // alike. An allocation that embeds its job needs no other.
    [[nodiscard]] static Result<Assignment> check(AllocationPtr allocation,
                                                  SharedJobPtr job = nullptr);

    // These are its bytes, as they were written to disk: then it needs none of its own.
    void keep(std::shared_ptr<const std::string> owner, std::string_view bytes) {
        owner_ = std::move(owner);
        bytes_ = bytes;
    }
    // Ends the life of every reference that was taken from here.
    void rest();

    [[nodiscard]] const Uuid& id() const { return id_; }
    // Another one with every change that the servers make. Asking for it wakes nothing.
    [[nodiscard]] std::uint64_t modify_index() const { return modify_index_; }
    [[nodiscard]] std::string name() const;  // wakes nothing either
    // Without its job.
    [[nodiscard]] const AllocationPtr& allocation() const {
        wake();
        return allocation_;
    }
    [[nodiscard]] const SharedJobPtr& job() const { return job_; }
    [[nodiscard]] const schema::TaskGroup& group() const {
        wake();
        return *group_;
    }
    [[nodiscard]] std::vector<std::string> task_names() const;  // sorted
    [[nodiscard]] TaskPtr task(const std::string& name) const;  // must exist

    // The network that it was given here.
    [[nodiscard]] bool has_network(const schema::AllocNetworkStatus& status) const;
    void set_network(const schema::AllocNetworkStatus& status);

    // What the servers want and believe.
    [[nodiscard]] bool wants_run() const { return wants_run_; }
    [[nodiscard]] bool skips_shutdown_delay() const;
    [[nodiscard]] bool is_stop_forced() const;
    // The servers have ordered its stop, or have forced the end of an allocation that is ending.
    [[nodiscard]] bool must_stop() const;
    [[nodiscard]] bool runs_to_completion() const;  // batch and sysbatch

private:
    Assignment() = default;

    void wake() const;
    // False where the job has no such group.
    [[nodiscard]] bool find_group() const;

    SharedJobPtr job_;
    Uuid id_;
    std::uint64_t modify_index_{};
    bool wants_run_{};
    std::shared_ptr<const std::string> owner_;  // of its bytes, where they are known
    std::string_view bytes_;
    mutable AllocationPtr allocation_;  // none while it rests
    mutable std::shared_ptr<const schema::TaskGroup> group_;
};

// Begins a report to the servers with the fields that identify the allocation.
[[nodiscard]] schema::Allocation report_on(const schema::Allocation& allocation,
                                           const std::string& client_status);

}  // namespace drover::client
