#include "sim/model/tasks/job_rules.hpp"

#include <algorithm>
#include <sstream>

namespace drover::sim::task_model {
namespace {

using namespace std::chrono_literals;

std::optional<Duration> time_to_next(const std::string& cron, WallTime wall) {
    std::istringstream fields{cron};
    int minute = 0, hour = 0;
    if (!(fields >> minute) || fields.peek() != ' ') return std::nullopt;
    const bool is_daily = (fields >> std::ws).peek() != '*' && fields >> hour;
    std::string rest;
    std::getline(fields, rest);
    std::erase(rest, ' ');  // an end may have only two fields, and a start may have a year
    if (rest.find_first_not_of('*') != std::string::npos || rest.size() > 5) return std::nullopt;
    const Duration period = is_daily ? 24h : 1h;
    return period - (Duration{wall.value()} - hour * 1h - minute * 1min) % period;
}

}  // namespace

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
    const auto start = time_to_next(task.schedule().cron().start(), wall);
    const auto end = time_to_next(task.schedule().cron().end(), wall);
    return start && end ? std::optional{*start <= *end} : std::nullopt;
}

}  // namespace drover::sim::task_model
