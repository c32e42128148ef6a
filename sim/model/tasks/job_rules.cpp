#include "sim/model/tasks/job_rules.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>

#include "sim/model/cron.hpp"

namespace drover::sim::task_model {

using namespace std::chrono_literals;

bool runs_to_completion(const schema::Job& job, const schema::Task& task) {
    return is_main(task) ? is_batch(job) : !is_sidecar(task);
}

int stop_rank(const schema::Task& task) {
    if (task.leader() && !is_poststop(task)) return 0;
    return is_sidecar(task) ? 2 : 1;
}

Duration kill_timeout(const schema::Task& task) {
    return task.has_kill_timeout() ? std::min<Duration>(Duration{task.kill_timeout()}, 30s) : 5s;
}

Duration stop_on_client_after(const schema::TaskGroup& group) {
    const Duration limit{group.disconnect().stop_on_client_after()};
    return limit > 0s ? limit : Duration{group.stop_after_client_disconnect()};
}

std::optional<bool> is_outside_schedule(const schema::Task& task, WallTime wall) {
    if (!task.has_schedule()) return false;
    const auto& times = task.schedule().cron();
    if (!times.timezone().empty() && times.timezone() != "UTC") return std::nullopt;
    const model::Cron starts{times.start()};
    std::istringstream fields{times.end()};
    // "`end` may be just "MINUTE HOUR", which ends each start at the next such time."
    if (std::distance(std::istream_iterator<std::string>{fields}, {}) == 2)
        return starts.last_until(wall) < model::Cron{times.end() + " * * *"}.last_until(wall);
    const auto start = starts.first_after(wall), end = model::Cron{times.end()}.first_after(wall);
    return start && end ? std::optional{*start <= *end} : std::nullopt;
}

}  // namespace drover::sim::task_model
