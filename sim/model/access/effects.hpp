// What a successful write stores. Each function returns what is wrong, or "".
#pragma once

#include "engine/base/time.hpp"
#include "sim/model/access/store.hpp"

namespace drover::sim::model::access {

struct CommittedWrite {
    const schema::Request& request;
    const schema::Response& response;
    const Store& before;
    const Store& after;
    WallTime time;                // on the leader's clock
    std::size_t versions_kept{};  // the leader's server.job_tracked_versions
};

// refusals_of() must cover the write, and must have found no reason against its commit.
[[nodiscard]] std::string effect_fault(const CommittedWrite& write);
[[nodiscard]] std::string job_effect_fault(const CommittedWrite& write);

// Names an object that users write and that differs, other than the one with this ID and namespace.
[[nodiscard]] std::string other_change(const Store& before, const Store& after,
                                       const std::string& id = "-", const std::string& space = "");

}  // namespace drover::sim::model::access
