// Says by brute force whether one more allocation fits.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

// Judges the node's own properties, whatever its status is and whatever runs there.
[[nodiscard]] Fit suits(const schema::Node& node, const schema::Job& job,
                        const schema::TaskGroup& group);
// Judges `distinct_hosts` and `distinct_property`.
[[nodiscard]] Fit is_distinct(const Fleet& fleet, const Host& host,
                              const PlacementRequest& request);
[[nodiscard]] Fit fits_on(const Fleet& fleet, const Host& host, const PlacementRequest& request);
[[nodiscard]] Fit fits_anywhere(const Fleet& fleet, const PlacementRequest& request);

// Counts the live allocations of the group, or of the whole job, for each value of a node property.
[[nodiscard]] std::map<std::string, std::int32_t> counts_by(const Fleet& fleet,
                                                            const std::string& target,
                                                            const PlacementRequest& request,
                                                            bool is_job_wide);
[[nodiscard]] std::int32_t count_on(const Host& host, const PlacementRequest& request,
                                    bool is_job_wide);

}  // namespace drover::sim::model
