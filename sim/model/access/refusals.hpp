// When the servers must refuse a permitted write. They must not refuse it otherwise.
#pragma once

#include <optional>

#include "engine/base/time.hpp"
#include "sim/model/access/store.hpp"

namespace drover::sim::model::access {

// Each reason is empty if there is none.
struct Refusals {
    // This reason counts in the state just before the write, however other writes race with it.
    std::string at_commit{};
    // This reason counts when the leader receives the write, so a concurrent write may overtake it.
    std::string on_arrival{};
};

// Returns nullopt if the model does not cover this kind of write.
[[nodiscard]] std::optional<Refusals> refusals_of(const schema::Request& request,
                                                  const Store& store, WallTime now);
[[nodiscard]] std::optional<Refusals> acl_refusals_of(const schema::Request& request,
                                                      const Store& store, WallTime now);
// Judges an object's name and description. The name may have letters, digits and these signs.
[[nodiscard]] Refusals naming_refusals(const Message& object, const std::string& signs);

// Returns the ID of the job that a write changes or dispatches, or "".
[[nodiscard]] std::string written_job(const schema::Request& request);

[[nodiscard]] bool exceeds_limits(const schema::ScaleJobRequest& scale, const schema::Job& job);

// "A group that writes to a `single-node-writer` volume needs `per_alloc` for a count above 1."
[[nodiscard]] bool has_single_writer(const schema::TaskGroup& group);

}  // namespace drover::sim::model::access
