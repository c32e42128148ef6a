// Minimal jobs and IDs for tests of the client engine.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/job.pb.h"

namespace drover::client {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

inline Uuid id_of(int number) {
    Uuid id;
    id.bytes[15] = static_cast<std::uint8_t>(number);
    id.bytes[0] = 1;
    return id;
}

struct TaskSpec {
    std::string name = "web";
    std::string hook{};  // empty for a main task
    bool sidecar = false;
    bool leader = false;
    Duration shutdown_delay{};
    std::string kill_signal{};
    std::optional<Duration> kill_timeout{};
    std::pair<std::string, std::string> hours{};  // cron start and end; empty: no schedule
};

struct JobSpec {
    std::string id = "shop";
    std::string type = "service";
    std::vector<TaskSpec> tasks{TaskSpec{}};
    bool sticky = false;
    bool migrate = false;
    int attempts = 2;
    Duration interval = minutes{30};
    Duration delay = seconds{15};
    std::string mode = "fail";
    std::optional<Duration> max_run_duration;
    std::optional<Duration> shutdown_delay;
    std::optional<Duration> stop_on_client_after;
    std::string network{};  // network mode; empty: no network block
};

inline schema::Job job_of(const JobSpec& spec) {
    schema::Job job;
    job.set_namespace_("default");
    job.set_id(spec.id);
    job.set_name(spec.id);
    job.set_type(spec.type);
    auto* group = job.add_task_groups();
    group->set_name("group");
    group->mutable_ephemeral_disk()->set_size_mb(300);
    group->mutable_ephemeral_disk()->set_sticky(spec.sticky);
    group->mutable_ephemeral_disk()->set_migrate(spec.migrate);
    auto* restart = group->mutable_restart_policy();
    restart->set_attempts(spec.attempts);
    restart->set_interval(spec.interval.count());
    restart->set_delay(spec.delay.count());
    restart->set_mode(spec.mode);
    if (spec.max_run_duration) group->set_max_run_duration(spec.max_run_duration->count());
    if (spec.shutdown_delay) group->set_shutdown_delay(spec.shutdown_delay->count());
    if (spec.stop_on_client_after) {
        group->mutable_disconnect()->set_stop_on_client_after(spec.stop_on_client_after->count());
    }
    if (!spec.network.empty()) {
        group->add_networks()->set_mode(spec.network);
        group->mutable_networks(0)->set_hostname("host-${NOMAD_ALLOC_INDEX}");
    }
    auto* update = group->mutable_update();
    update->set_health_check("task_states");
    update->set_min_healthy_time(Duration{seconds{10}}.count());
    update->set_healthy_deadline(Duration{minutes{5}}.count());
    for (const auto& one : spec.tasks) {
        auto* task = group->add_tasks();
        task->set_name(one.name);
        task->set_driver("mock");
        task->set_leader(one.leader);
        task->set_shutdown_delay(one.shutdown_delay.count());
        task->set_kill_signal(one.kill_signal);
        if (one.kill_timeout) task->set_kill_timeout(one.kill_timeout->count());
        if (!one.hours.first.empty()) {
            task->mutable_schedule()->mutable_cron()->set_start(one.hours.first);
            task->mutable_schedule()->mutable_cron()->set_end(one.hours.second);
        }
        if (one.hook.empty()) continue;
        task->mutable_lifecycle()->set_hook(one.hook);
        task->mutable_lifecycle()->set_sidecar(one.sidecar);
    }
    return job;
}

}  // namespace drover::client
