#include "sim/tools/downtime/script.hpp"

#include <array>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/base/prng.hpp"
#include "engine/state/features.hpp"
#include "sim/script/draw/job_features.hpp"

namespace drover::sim::downtime {
namespace {

using namespace std::chrono_literals;

constexpr int jobs_per_script = 6;
constexpr Duration never = 24h;  // longer than any script

// A scenario's durations have a single unit.
std::string text_of(Duration time) { return std::to_string(time / 1ms) + "ms"; }

class ScriptDrawer {
public:
    ScriptDrawer(std::uint64_t seed, std::uint32_t level)
        : prng_{Prng{seed}.stream("downtime")}, level_{level}, script_{seed, {}} {}

    Script draw() && {
        draw_faults();
        script_.faults = std::exchange(steps_, {});
        for (int number = 1; number <= jobs_per_script; ++number) {
            Job& job = script_.jobs.emplace_back(draw_job("job-" + std::to_string(number)));
            draw_operations(job);
            job.steps = std::exchange(steps_, {});
        }
        return std::move(script_);
    }

private:
    template <class Value>
    Value one_of(std::initializer_list<Value> values) {
        return values.begin()[prng_.below(values.size())];
    }
    Duration between(Duration low, Duration high) {
        return std::chrono::floor<std::chrono::milliseconds>(prng_.between(low, high));
    }
    void add(Duration at, const std::string& step) {
        steps_ += "  - {at: " + text_of(at) + ", do: " + step + "}\n";
    }
    void add(Duration at, const std::string& verb, const std::string& target,
             const std::string& keys = {}) {
        add(at, verb + ", target: " + target + keys + ", optional: true");
    }

    Job draw_job(std::string id) {
        Job job{.id = std::move(id)};
        const std::uint64_t style = prng_.below(3);
        if (style == 1) job.canary = one_of<std::uint64_t>({1, 1, 2});
        if (style == 2 && level_ >= state::release_0_5_level) job.max_surge = 1;
        job.max_parallel = one_of<std::uint64_t>({1, 1, 2});
        job.shutdown_delay = one_of<Duration>({0s, 0s, 0s, 0s, 5s, 20s, 20s, 45s, 90s, 10min});
        job.kill_timeout = one_of<Duration>({5s, 5s, 45s, never});
        job.stop_time = one_of<Duration>({0s, 0s, 0s, 15s, never});
        job.prestart = one_of<Duration>({0s, 0s, 0s, 0s, 2s, 15s});
        job.poststop = one_of<Duration>({0s, 0s, 0s, 0s, 0s, 0s, 0s, 1s, 1s, 15s, 40s, never});
        job.does_poststop_fail = job.poststop != 0s && job.poststop != never && prng_.chance(1, 2);
        job.first_count = one_of<std::uint64_t>({1, 1, 2, 3});
        job.first_run = between(6s, 12s);
        return job;
    }

    // `scale-job` is refused during a deployment, which may run under one release only. An
    // in-place registration with another count is always accepted.
    void draw_operations(const Job& job) {
        std::uint64_t count = job.first_count;
        const std::string run = "register-job, job: " + job.id;
        for (Duration at = job.first_run + between(20s, 40s); at < script_length - 20s;
             at += between(8s, 50s)) {
            const std::uint64_t action = prng_.below(8);
            if (action < 4) {
                add(at, run);
            } else if (action < 6) {
                count = 1 + (count + prng_.below(2)) % 3;
                add(at, run + ", in_place: true, count: " + std::to_string(count));
            } else {
                add(at, "stop-job, job: " + job.id + (action == 6 ? ", purge: true" : ""));
                at += between(1s, 15s);
                add(at, run);
            }
        }
    }

    // Only one rack is eligible at a time, and a fault hits all of it. So a fault hits the same
    // instances under both releases, wherever each has placed them.
    void draw_faults() {
        std::array<std::string, 2> racks{"node(rack=r1)", "node(rack=r2)"};
        auto& [active, spare] = racks;
        add(5s, "make-ineligible", spare);
        for (Duration at = between(30s, 90s); at < script_length - 20s; at += between(60s, 100s)) {
            const std::uint64_t fault = prng_.below(8);
            if (fault == 0) add(at, "exit-tasks", active);
            if (fault == 1) add(at, "kill", active);
            if (fault == 2) add(at, "crash", "leader", ", restart: 10s");
            if (fault == 2) script_.servers = 3;
            if (fault <= 2) continue;
            add(at - 1s, "undrain", spare);
            add(at - 1s, "make-eligible", spare);
            add(at - 1s, "make-ineligible", active);
            if (fault < 6) {
                add(at, "drain", active, ", deadline: " + text_of(between(10s, 50s)));
            } else {
                add(at, "crash", active, ", restart: " + text_of(between(15s, 40s)));
            }
            std::swap(active, spare);
        }
    }

    Prng prng_;
    std::uint32_t level_;
    Script script_;
    std::string steps_;
};

std::string time_line(const std::string& key, Duration time) {
    return key + " = \"" + duration_text(time) + "\"";
}

std::string number_line(const std::string& key, std::uint64_t number) {
    return key + " = " + std::to_string(number);
}

// The blocks have the one-line notation of indented().
std::string task_block(const std::string& name, const std::string& own, std::uint64_t attempts) {
    const std::string hook = name == "main" ? "" : "lifecycle {;hook = '" + name + "';};";
    return "task '" + name + "' {;" + own + "driver = 'exec';" + hook +
           "resources {;cpu = 20;memory = 32;};restart {;" + number_line("attempts", attempts) +
           ";" + time_line("interval", 1h) + ";" + time_line("delay", 1s) + ";mode = 'delay';};};";
}

std::string job_block(const Job& job) {
    constexpr std::uint64_t many_attempts = 20;
    std::string pace = number_line("max_parallel", job.max_parallel) + ";" +
                       time_line("min_healthy_time", min_healthy_time) + ";";
    if (job.max_surge > 0) pace += number_line("max_surge", job.max_surge) + ";";
    std::string group = number_line("count", job.first_count) + ";" +
                        time_line("shutdown_delay", job.shutdown_delay) + ";migrate {;" + pace +
                        "};";
    if (job.canary > 0) pace += number_line("canary", job.canary) + ";auto_promote = true;";
    pace += time_line("progress_deadline", never);  // it must cover the kill_timeout
    group += "update {;" + pace + ";};service {;name = '" + job.id + "';provider = 'nomad';};";
    const std::string main = time_line("kill_timeout", job.kill_timeout) +
                             ";env {;SIM_STOP_NS = " + std::to_string(job.stop_time.count()) +
                             ";};";
    group += task_block("main", main, many_attempts);
    if (job.prestart != 0s) group += task_block("prestart", "", many_attempts);
    if (job.poststop != 0s) group += task_block("poststop", "", poststop_attempts);
    return "job '" + job.id + "' {;group 'group' {;" + group + "};}";
}

std::string load_text(const Job& job) {
    std::string text = "  - job:\n      at: " + text_of(job.first_run) + "\n";
    if (job.prestart != 0s || job.poststop != 0s) text += "      tasks:\n";
    if (job.prestart != 0s)
        text += "        - {name: prestart, run_for: " + text_of(job.prestart) + "}\n";
    if (job.poststop != 0s) {
        text += "        - {name: poststop, run_for: " + text_of(job.poststop) +
                (job.does_poststop_fail ? ", exit_code: 1}\n" : "}\n");
    }
    return text + "      hcl: |\n" + indented(job_block(job), 8);
}

}  // namespace

Script draw_script(std::uint64_t seed, std::uint32_t level) {
    return ScriptDrawer{seed, level}.draw();
}

std::string scenario_text(const Script& script, const std::string& release) {
    std::string load, timeline = script.faults;
    for (const Job& job : script.jobs) {
        load += load_text(job);
        timeline += job.steps;
    }
    return "format: sim/1\nname: downtime\nseed: " + std::to_string(script.seed) +
           "\ncluster:\n  servers: {count: " + std::to_string(script.servers) +
           ", release: " + release + "}\n  nodes: [{count: 6, racks: 2, release: " + release +
           "}]\n  knobs: {heartbeat_ttl: " + text_of(heartbeat_ttl) + "}\nload:\n" + load +
           "timeline:\n" + timeline + "phases: [{name: chaos, for: " + text_of(script_length) +
           "}]\n";
}

std::string file_name(const Script& script, const std::string& release) {
    return "seed-" + std::to_string(script.seed) + "-" + release + ".yaml";
}

std::string settings_text(const Job& job) {
    std::string text = number_line("max_parallel", job.max_parallel);
    const auto add_time = [&](const std::string& words, Duration time) {
        if (time != 0s) text += ", " + words + " " + duration_text(time);
    };
    if (job.canary > 0) text += ", " + number_line("canary", job.canary);
    if (job.max_surge > 0) text += ", " + number_line("max_surge", job.max_surge);
    add_time("shutdown_delay =", job.shutdown_delay);
    add_time("kill_timeout =", job.kill_timeout);
    add_time("the task stops in", job.stop_time);
    add_time("prestart runs for", job.prestart);
    add_time(job.does_poststop_fail ? "poststop fails after" : "poststop runs for", job.poststop);
    return text;
}

}  // namespace drover::sim::downtime
