// Cron expressions as the manual describes them, read and searched in the plainest way. The
// simulated machines know no time zone but UTC.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/schema/job.pb.h"

namespace drover::sim::model {

class Cron {
public:
    // The text must be one that a job may have.
    explicit Cron(std::string text);

    // Both return nothing if there is no such time in the years from 1970 to 2099.
    [[nodiscard]] std::optional<WallTime> first_after(WallTime time) const;
    [[nodiscard]] std::optional<WallTime> last_until(WallTime time) const;

private:
    using Items = std::vector<std::string>;  // the parts of a field between its commas

    [[nodiscard]] std::optional<WallTime> search(std::chrono::sys_seconds from,
                                                 bool goes_back) const;
    [[nodiscard]] bool has_day(std::chrono::sys_days day) const;

    Items seconds_, minutes_, hours_, days_, months_, weekdays_, years_;
};

// The job is periodic, is switched on, and is not only a template for dispatches.
[[nodiscard]] bool launches_by_time(const schema::Job& job);
// Returns nothing if no launch follows, or if the time zone is not UTC.
[[nodiscard]] std::optional<WallTime> launch_after(const schema::PeriodicConfig& periodic,
                                                   WallTime time);
[[nodiscard]] bool is_in_utc(const schema::PeriodicConfig& periodic);

}  // namespace drover::sim::model
