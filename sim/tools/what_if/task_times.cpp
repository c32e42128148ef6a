#include "sim/tools/what_if/task_times.hpp"

#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/serving.hpp"
#include "sim/scenario/task_environment.hpp"

namespace drover::sim {
namespace {

constexpr Duration task_time_max = std::chrono::hours{168};
constexpr std::string_view known_length_key = "SIM_KNOWS_RUN_FOR";
// For how long an imported process of the task still runs.
constexpr std::string_view rest_key = "SIM_REST_NS";

struct StatedTimes {
    std::optional<Duration> start{}, stop{}, run{};
};

const schema::Value& config_value(const schema::Task& task, std::string_view key) {
    const auto found = std::ranges::find(task.config(), key, &schema::ValuePair::key);
    return found == task.config().end() ? schema::Value::default_instance() : found->value();
}

std::optional<Duration> bounded_duration(const std::string& text) {
    const auto time = drover::parse_duration(text);
    return time ? std::optional{std::clamp(*time, Duration{}, task_time_max)} : std::nullopt;
}

// Returns the time of a task whose whole command is `sleep`, with or without a shell.
std::optional<Duration> sleep_time_of(const schema::Task& task) {
    const auto program = [](const std::string& path) { return path.substr(path.rfind('/') + 1); };
    std::vector<std::string> words{config_value(task, "command").text()};
    for (const schema::Value& one : config_value(task, "args").list().items())
        words.push_back(one.has_integer() ? std::to_string(one.integer()) : one.text());
    if (words[0].empty()) words.erase(words.begin());
    if (words.size() == 3 && is_one_of(program(words[0]), {"sh", "bash"}) && words[1] == "-c")
        words = split<std::string>(trimmed(words[2]), ' ', EmptyParts::skip);
    if (!words.empty() && words[0] == "exec") words.erase(words.begin());
    if (words.size() != 2 || program(words[0]) != "sleep") return std::nullopt;
    const bool has_unit = words[1].find_first_of("smh") != std::string::npos;
    return bounded_duration(has_unit ? words[1] : words[1] + "s");
}

StatedTimes stated_times_of(const schema::Task& task) {
    // An import has lost the configuration.
    if (task.config().empty()) return {};
    if (task.driver() != "mock_driver") return {.run = sleep_time_of(task)};
    const auto time = [&](const char* key) {
        const std::string& text = config_value(task, key).text();
        return text.empty() ? std::optional{Duration{}} : bounded_duration(text);
    };
    // A task that fails is tried again, so its end is not known.
    const bool fails = config_value(task, "exit_code").integer() != 0 ||
                       !config_value(task, "start_error").text().empty();
    return {time("start_block_for"), time("kill_after"), fails ? std::nullopt : time("run_for")};
}

// Returns when the last task that this one waits for had started or finished.
std::int64_t freed_at(const schema::Task& spec, const schema::TaskGroup& group,
                      const std::vector<schema::TaskState>& states) {
    const auto stage = [](const schema::Task& task) {
        const std::string& hook = task.lifecycle().hook();
        return hook == "prestart" ? 0 : hook == "poststart" ? 2 : hook == "poststop" ? 3 : 1;
    };
    std::int64_t latest = 0;
    for (const schema::TaskState& state : states) {
        const auto other = std::ranges::find(group.tasks(), state.task(), &schema::Task::name);
        if (other == group.tasks().end() || stage(*other) >= stage(spec)) continue;
        const auto first = std::ranges::find(state.events(), "Started", &schema::TaskEvent::type);
        const bool must_end = stage(spec) == 3 || (stage(*other) == 0 && is_hook(*other));
        latest = std::max(latest, must_end                        ? state.finished_at()
                                  : first != state.events().end() ? first->time()
                                                                  : 0);
    }
    return latest;
}

void keep_longest(std::optional<Duration>& longest, Duration time) {
    longest = std::max(longest.value_or(time), time);
}

bool has_any_check(const schema::TaskGroup& group) {
    const auto has_checks = [](const auto& owner) {
        return std::ranges::any_of(owner.services(), &schema::Service::checks_size);
    };
    return has_checks(group) || std::ranges::any_of(group.tasks(), has_checks);
}

Duration time_in_variable(const schema::Task& copy, std::string_view name) {
    return Duration{parse_number<std::int64_t>(variable_of(copy, name)).value_or(0)};
}

}  // namespace

Duration time_between(std::int64_t from, std::int64_t to) {
    return from <= 0 || to < from ? Duration{} : std::min(Duration{to - from}, task_time_max);
}

// A wait for other tasks, for a retry or for a template's data is no part of a start.
void TaskTimes::add_events(const schema::TaskState& task, std::int64_t free_at, Observed& times) {
    std::int64_t began_at = 0, signalled_at = 0;
    bool is_restart = false;
    for (const schema::TaskEvent& event : task.events()) {
        const std::string& type = event.type();
        if (type == "Task Setup") began_at = event.time();
        if (type == "Restarting") {
            began_at = event.time() + time_between(1, event.start_delay()).count();
            is_restart = true;
        }
        const bool awaits_data = type == "Template" && began_at != 0;
        if (awaits_data || type == "Waiting") began_at = 0;
        if (began_at == 0 && is_one_of(type, {"Driver", "Downloading Artifacts"}))
            began_at = event.time();
        times.downloads |=
            type == "Downloading Artifacts" || event.display_message().starts_with("Downloading");
        if (type == "Started" && began_at != 0) {
            if (free_at <= event.time()) began_at = std::max(began_at, free_at);
            keep_longest(is_restart ? times.restart : times.start,
                         time_between(std::exchange(began_at, 0), event.time()));
        }
        if (type == "Killing" || type == "Pausing") signalled_at = event.time();
        if (type == "Terminated" && signalled_at != 0)
            keep_longest(times.stop, time_between(std::exchange(signalled_at, 0), event.time()));
    }
}

void TaskTimes::add(const state::AllocationRow& row, WallTime now) {
    const schema::TaskGroup& group = *state::indexed_group(row.job, row.body.task_group());
    const std::vector<schema::TaskState> states = row.body.task_states();
    const bool is_reported = row.client_status != state::ClientStatus::lost &&
                             row.client_status != state::ClientStatus::unknown &&
                             row.client_status != state::ClientStatus::complete;
    std::int64_t last_start = 0;
    for (const schema::TaskState& task : states) {
        const auto spec = std::ranges::find(group.tasks(), task.task(), &schema::Task::name);
        if (spec == group.tasks().end()) continue;
        Observed& times = tasks_[task.task()];
        const std::int64_t free_at = freed_at(*spec, group, states);
        add_events(task, free_at, times);
        if (!is_hook(*spec)) last_start = std::max(last_start, task.started_at());
        // A stop also waits for the attempts of a poststop task that fails.
        const bool is_poststop = spec->lifecycle().hook() == "poststop";
        const bool has_retried = is_poststop && (task.failed() || task.restarts() != 0);
        const std::int64_t began_at =
            has_retried || task.started_at() == 0 ? free_at : task.started_at();
        const bool was_killed =
            std::ranges::count(task.events(), "Killed", &schema::TaskEvent::type) > 0;
        if (task.state() == "dead" && !was_killed &&
            (has_retried || (!task.failed() && task.started_at() != 0)))
            times.runs.push_back(time_between(began_at, task.finished_at()));
        if (is_reported && is_hook(*spec) &&
            (task.state() == "running" ||
             (is_poststop && state::remaining_poststop_task(row) == task.task())))
            keep_longest(times.unfinished, time_between(began_at, now.value()));
    }
    if (last_start != 0 && has_any_check(group)) add_ready_time(row, last_start);
}

void TaskTimes::add_ready_time(const state::AllocationRow& row, std::int64_t started_at) {
    const schema::TaskGroup& group = *state::indexed_group(row.job, row.body.task_group());
    // Checks that have passed only much later have failed in between.
    const schema::CheckResults checks = row.body.check_results();
    const Duration passing = time_between(started_at, checks.since());
    if (checks.pass() && checks.since() >= started_at &&
        passing <= Duration{std::max(group.update().healthy_deadline(),
                                     group.migrate().healthy_deadline())})
        keep_longest(passing_, passing);
    // An update in place is judged again, long after the start.
    const auto health = row.body.deployment_status();
    if (!health.healthy() || health.timestamp() < started_at ||
        row.job->job_modify_index() > row.body.create_index())
        return;
    const Duration proof{row.body.deployment_id().empty() ? group.migrate().min_healthy_time()
                                                          : group.update().min_healthy_time()};
    keep_longest(ready_,
                 std::max(time_between(started_at, health.timestamp()) - proof, Duration{}));
}

std::optional<Duration> TaskTimes::overrun_of(const schema::Task& task) const {
    const auto found = tasks_.find(task.name());
    if (found == tasks_.end() || !found->second.unfinished) return std::nullopt;
    const Observed& times = found->second;
    std::optional<Duration> usual = stated_times_of(task).run;
    if (!usual && !times.runs.empty()) usual = std::ranges::max(times.runs);
    const bool is_usual =
        usual && *times.unfinished <= *usual + *usual / 5 + std::chrono::seconds{2};
    return is_usual ? std::nullopt : times.unfinished;
}

void TaskTimes::apply(const schema::Task& original, bool is_batch, schema::Task& copy) const {
    const auto found = tasks_.find(original.name());
    Observed times = found == tasks_.end() ? Observed{} : found->second;
    const StatedTimes stated = stated_times_of(original);
    const Duration start =
        stated.start.value_or(times.start.value_or(times.restart.value_or(Duration{})));
    set_variable(copy, "SIM_START_NS", start.count());
    set_variable(copy, "SIM_RESTART_NS",
                 stated.start.value_or(times.restart.value_or(times.downloads ? Duration{} : start))
                     .count());
    // A task that was never seen to stop may need its whole kill_timeout.
    set_variable(copy, "SIM_STOP_NS",
                 stated.stop.value_or(times.stop.value_or(task_time_max)).count());
    if (const auto ready = ready_ ? ready_ : passing_)
        set_variable(copy, "SIM_READY_AFTER_NS", ready->count());
    if (original.has_lifecycle() ? !is_hook(original) : !is_batch) return;
    std::ranges::sort(times.runs);
    std::optional<Duration> run = stated.run;
    if (!run && !times.runs.empty())
        run = is_hook(original) ? times.runs.back() : times.runs[times.runs.size() / 2];
    const std::optional<Duration> overrun = overrun_of(original);
    if (run && !overrun) set_variable(copy, known_length_key, 1);
    // A hook that has not ended takes at least as long as it has taken so far.
    if (overrun) run = std::max(*overrun, time_in_variable(copy, "SIM_RUN_FOR_NS"));
    // The process that holds up a start or a stop today never ends.
    if (overrun)
        set_variable(
            copy, rest_key,
            (original.lifecycle().hook() == "poststart" ? warm_up_max + *run : task_time_max)
                .count());
    if (run) set_variable(copy, "SIM_RUN_FOR_NS", run->count());
}

bool TaskTimes::has_started() const {
    return std::ranges::any_of(
        tasks_, [](const auto& one) { return one.second.start || one.second.restart; });
}

bool is_hook(const schema::Task& task) {
    return task.has_lifecycle() &&
           (!task.lifecycle().sidecar() || task.lifecycle().hook() == "poststop");
}

bool has_known_length(const schema::Task& copy) {
    return !variable_of(copy, known_length_key).empty();
}

bool hangs_today(const schema::Task& copy) {
    return time_in_variable(copy, rest_key) == task_time_max;
}

bool has_known_stop(const schema::Task& copy) {
    return time_in_variable(copy, "SIM_STOP_NS") != task_time_max;
}

bool lacks_ready_time(const schema::TaskGroup& copy) {
    return has_any_check(copy) && variable_of(copy.tasks(0), "SIM_READY_AFTER_NS").empty();
}

Duration restart_time_of(const schema::TaskGroup& group, const schema::Task& copy) {
    const bool rolls = std::ranges::any_of(copy.templates(), &schema::Template::rolling);
    const Duration delay{rolls ? std::max(group.shutdown_delay(), copy.shutdown_delay()) : 0};
    return std::min(delay, task_time_max) +
           std::min(time_in_variable(copy, "SIM_STOP_NS"), Duration{copy.kill_timeout()}) +
           time_in_variable(copy, "SIM_RESTART_NS") + time_in_variable(copy, "SIM_READY_AFTER_NS");
}

}  // namespace drover::sim
