// The rules: one row each, as a change to a job that is right, and the words of the complaint.
#include <gtest/gtest.h>

#include <functional>

#include "engine/jobspec/jobspec.hpp"
#include "tests/engine/jobspec/samples.hpp"

namespace drover::jobspec {
namespace {

using Change = std::function<void(schema::Job&)>;

TEST(Validate, the_samples_are_right) {
    for (const std::string_view text : {samples::raw_exec_service, samples::docker_web,
                                        samples::periodic_batch, samples::parameterized_batch}) {
        const Validation validation = validate(canonical(text));
        EXPECT_EQ(error_text(validation.errors), "") << text;
        EXPECT_EQ(warning_text(validation.warnings), "") << text;
    }
}

TEST(Validate, an_identity_that_would_not_reach_or_outlast_its_task_is_warned_of) {
    schema::Job job = canonical(samples::docker_web);
    auto& identity = *job.mutable_task_groups(0)->mutable_tasks(0)->mutable_identities(0);
    identity.set_file(false);
    EXPECT_NE(warning_text(validate(job).warnings).find("set env or file"), std::string::npos);
    identity.set_env(true);
    EXPECT_NE(warning_text(validate(job).warnings).find("to restart"), std::string::npos);
    identity.set_change_mode("restart");
    EXPECT_EQ(warning_text(validate(job).warnings), "");
}

TEST(Validate, an_empty_dispatch_payload_hurts_only_where_jobs_are_dispatched) {
    schema::Job job = canonical(samples::periodic_batch);
    job.mutable_task_groups(0)->mutable_tasks(0)->mutable_dispatch_payload();
    EXPECT_EQ(error_text(validate(job).errors), "");
    job.clear_periodic();
    job.mutable_parameterized_job()->set_payload("optional");
    EXPECT_NE(error_text(validate(job).errors).find("dispatch_payload: file is missing"),
              std::string::npos);
}

TEST(Validate, files_may_lie_in_the_folder_that_tasks_share) {
    schema::Job job = canonical(samples::docker_web);
    schema::Task& task = *job.mutable_task_groups(0)->mutable_tasks(0);
    task.mutable_templates(0)->set_dest_path("../alloc/web.conf");
    schema::TaskArtifact& artifact = *task.add_artifacts();
    artifact.set_getter_source("https://example.com/a");
    artifact.set_getter_mode("file");
    artifact.set_relative_dest("../alloc/a");
    EXPECT_EQ(error_text(validate(job).errors), "");
}

TEST(Validate, a_gateway_needs_a_kind_but_no_task) {
    schema::Job job = canonical(samples::raw_exec_service);
    schema::TaskGroup& group = *job.mutable_task_groups(0);
    group.clear_tasks();
    schema::Service& service = *group.add_services();
    service.set_name("front");
    service.set_provider("consul");
    service.set_address_mode("auto");
    service.mutable_connect()->mutable_gateway();
    const Validation validation = validate(job);
    EXPECT_EQ(error_text(validation.errors).find("has no task"), std::string::npos);
    EXPECT_NE(error_text(validation.errors).find("one of ingress"), std::string::npos);
}

schema::TaskGroup& group(schema::Job& job) { return *job.mutable_task_groups(0); }
schema::Task& task(schema::Job& job) { return *group(job).mutable_tasks(0); }

// Attempts within seconds, with a delay that grows to four minutes at most.
void set_attempts(schema::Job& job, std::int32_t attempts, const char* function, std::int64_t delay,
                  std::int64_t interval) {
    constexpr std::int64_t second = 1'000'000'000;
    schema::ReschedulePolicy& policy = *group(job).mutable_reschedule_policy();
    policy.set_unlimited(false);
    policy.set_attempts(attempts);
    policy.set_delay_function(function);
    policy.set_delay(delay * second);
    policy.set_max_delay(240 * second);
    policy.set_interval(interval * second);
}

struct Row {
    Change change;
    const char* error;
};

void expect_only(std::string_view sample, const Row& row) {
    schema::Job job = canonical(sample);
    row.change(job);
    const Validation validation = validate(job);
    ASSERT_EQ(validation.errors.size(), 1U) << row.error << "\n" << error_text(validation.errors);
    EXPECT_EQ(validation.errors[0], row.error);
}

TEST(Validate, rules_of_jobs) {
    const Row rows[]{
        {[](auto& job) { job.set_id("a b"); },
         "id \"a b\" must contain neither blanks nor NUL bytes"},
        {[](auto& job) { job.clear_datacenters(); }, "datacenters is empty: use [\"*\"] for all"},
        {[](auto& job) { job.set_priority(101); }, "priority 101 must be between 1 and 100"},
        {[](auto& job) { job.set_priority(0); }, "priority 0 must be between 1 and 100"},
        {[](auto& job) { job.clear_task_groups(); }, "the job has no group"},
        {[](auto& job) { group(job).set_count(50'001); },
         "the groups ask for 50001 allocations, at most 50000 are allowed"},
        {[](auto& job) { job.mutable_ui()->set_description(std::string(1001, 'x')); },
         "ui.description is longer than 1000 bytes"},
        {[](auto& job) { job.mutable_parameterized_job()->set_payload("optional"); },
         "parameterized is for batch and sysbatch jobs only"},
        {[](auto& job) { *job.add_task_groups() = group(job); },
         "group \"main\": another group has the same name: names must be unique"},
        {[](auto& job) { job.mutable_update()->set_health_check("x"); },
         "update: health_check \"x\" is not known: it must be checks, task_states or manual"},
        {[](auto& job) { job.add_constraints()->set_operand("~"); },
         "constraint 1: operator \"~\" is not known"},
        {[](auto& job) {
             auto* one = job.add_constraints();
             one->set_l_target("${attr.x}");
             one->set_operand("regexp");
             one->set_r_target("(");
         },
         "constraint 1: value \"(\" is no regular expression: missing ): ("},
        {[](auto& job) {
             job.add_affinities()->set_weight(5);
             job.mutable_affinities(0)->set_operand("=");
         },
         "affinity 1: attribute is missing"},
    };
    for (const Row& row : rows) expect_only(samples::raw_exec_service, row);
}

TEST(Validate, rules_of_groups) {
    const Row rows[]{
        {[](auto& job) { group(job).set_count(-1); },
         "group \"main\": count -1 must not be negative"},
        {[](auto& job) { group(job).clear_tasks(); }, "group \"main\": the group has no task"},
        {[](auto& job) { group(job).set_max_run_duration(1); },
         "group \"main\": max_run_duration is for batch and sysbatch jobs only"},
        {[](auto& job) { group(job).clear_reschedule_policy(); },
         "group \"main\": reschedule is missing"},
        {[](auto& job) {
             group(job).mutable_reschedule_policy()->set_attempts(1);
             group(job).mutable_reschedule_policy()->set_interval(60'000'000'000);
         },
         "group \"main\", reschedule: attempts and unlimited exclude each other"},
        {[](auto& job) { group(job).mutable_restart_policy()->set_mode("again"); },
         "group \"main\", restart: mode \"again\" is not known: it must be fail or delay"},
        {[](auto& job) { group(job).mutable_restart_policy()->set_attempts(1000); },
         "group \"main\", restart: 1000 attempts with a delay of 15s do not fit in the interval of "
         "30m0s"},
        {[](auto& job) { group(job).mutable_restart_policy()->set_interval(0); },
         "group \"main\", restart: interval 0s must be at least 5s"},
        {[](auto& job) { set_attempts(job, 10, "constant", 60, 300); },
         "group \"main\", reschedule: 10 attempts with a delay of 1m0s (constant) need an interval "
         "of at least 10m0s, and 5m0s has room for 5"},
        {[](auto& job) { set_attempts(job, 5, "exponential", 30, 300); },
         "group \"main\", reschedule: 5 attempts with a delay of 30s (exponential) need an "
         "interval of at least 8m0s, and 5m0s has room for 4"},
        {[](auto& job) { set_attempts(job, 6, "fibonacci", 30, 200); },
         "group \"main\", reschedule: 6 attempts with a delay of 30s (fibonacci) need an "
         "interval of at least 4m0s, and 3m20s has room for 5"},
        {[](auto& job) { group(job).mutable_update()->set_healthy_deadline(5'000'000'000); },
         "group \"main\", update: min_healthy_time 10s must be less than healthy_deadline 5s"},
        {[](auto& job) { group(job).mutable_ephemeral_disk()->set_size_mb(100); },
         "group \"main\", task \"server\", logs: 100 MB of logs do not fit in the ephemeral_disk "
         "of 100 MB"},
        {[](auto& job) {
             auto* volume = group(job).add_volumes();
             volume->set_name("v");
             volume->set_type("host");
         },
         "group \"main\", volume \"v\": source is missing"},
    };
    for (const Row& row : rows) expect_only(samples::raw_exec_service, row);
}

TEST(Validate, rules_of_ports) {
    const Row rows[]{
        {[](auto& job) { group(job).mutable_networks(0)->mutable_dynamic_ports(0)->set_to(70000); },
         "group \"front\", network, port \"http\": to 70000 must be between -1 and 65535"},
        {[](auto& job) {
             group(job).mutable_networks(0)->mutable_reserved_ports(0)->set_value(65536);
         },
         "group \"front\", network, port \"admin\": static 65536 must be between 1 and 65535"},
        {[](auto& job) {
             group(job).mutable_networks(0)->mutable_dynamic_ports(0)->set_label("metrics");
             group(job).mutable_services(0)->clear_port_label();
             group(job).mutable_services(0)->mutable_checks(0)->set_port_label("metrics");
         },
         "group \"front\", network, port \"metrics\": another port of the group has the same "
         "label"},
        {[](auto& job) { group(job).mutable_networks(0)->set_mode("bridged"); },
         "group \"front\", network: mode \"bridged\" is not known: it must be host, bridge, none "
         "or cni/NAME"},
        {[](auto& job) { group(job).mutable_services(0)->set_port_label("nope"); },
         "group \"front\", service \"web\": port \"nope\" is no port of the group's network"},
    };
    for (const Row& row : rows) expect_only(samples::docker_web, row);
}

TEST(Validate, rules_of_tasks) {
    const Row rows[]{
        {[](auto& job) { task(job).clear_driver(); },
         "group \"main\", task \"server\": driver is missing"},
        {[](auto& job) { task(job).set_name("a/b"); },
         "group \"main\", task \"a/b\": a name contains neither \"/\" nor NUL bytes"},
        {[](auto& job) { task(job).set_name("alloc"); },
         "group \"main\", task \"alloc\": the name alloc is reserved"},
        {[](auto& job) { task(job).mutable_resources()->set_memory_mb(5); },
         "group \"main\", task \"server\", resources: memory 5 must be at least 10 MB"},
        {[](auto& job) { task(job).mutable_resources()->set_cores(1); },
         "group \"main\", task \"server\", resources: cpu and cores exclude each other"},
        {[](auto& job) { task(job).mutable_resources()->set_memory_max_mb(20); },
         "group \"main\", task \"server\", resources: memory_max 20 is less than memory 64"},
        {[](auto& job) { task(job).add_constraints()->set_operand("distinct_hosts"); },
         "group \"main\", task \"server\", constraint 1: distinct_hosts is not allowed in a task: "
         "put it in the "
         "group"},
        {[](auto& job) { task(job).set_kill_timeout(-1); },
         "group \"main\", task \"server\": kill_timeout must not be negative"},
        {[](auto& job) { task(job).mutable_dispatch_payload()->set_file("../x"); },
         "group \"main\", task \"server\", dispatch_payload: file \"../x\" leaves the task's "
         "directory"},
        {[](auto& job) {
             auto* mount = task(job).add_volume_mounts();
             mount->set_volume("v");
             mount->set_destination("/v");
             mount->set_propagation_mode("private");
         },
         "group \"main\", task \"server\", volume_mount \"v\": the group has no volume of this "
         "name"},
    };
    for (const Row& row : rows) expect_only(samples::raw_exec_service, row);
}

schema::RequestedDevice& device(schema::Job& job, const std::string& name, std::uint64_t count) {
    auto& one = *task(job).mutable_resources()->add_devices();
    one.set_name(name);
    one.set_count(count);
    return one;
}

TEST(Validate, rules_of_devices) {
    const Row rows[]{
        {[](auto& job) { device(job, "", 1); },
         "group \"main\", task \"server\", resources, device \"\": the name is missing"},
        {[](auto& job) { device(job, "acme/", 1); },
         "group \"main\", task \"server\", resources, device \"acme/\": the name must be a type, "
         "vendor/type "
         "or vendor/type/name, without empty parts"},
        {[](auto& job) { device(job, "acme//x", 1); },
         "group \"main\", task \"server\", resources, device \"acme//x\": the name must be a type, "
         "vendor/type or vendor/type/name, without empty parts"},
        {[](auto& job) { device(job, "gpu", 0); },
         "group \"main\", task \"server\", resources, device \"gpu\": count must be at least 1"},
        {[](auto& job) { device(job, "gpu", 1).add_constraints()->set_operand("distinct_hosts"); },
         "group \"main\", task \"server\", resources, device \"gpu\": operator \"distinct_hosts\" "
         "is not "
         "allowed here"},
        {[](auto& job) {
             auto& liked = *device(job, "gpu", 1).add_affinities();
             liked.set_l_target("${device.model}");
             liked.set_operand("=");
             liked.set_r_target("x");
             liked.set_weight(101);
         },
         "group \"main\", task \"server\", resources, device \"gpu\", affinity 1: weight 101 must "
         "be between "
         "-100 and 100, and not 0"},
    };
    for (const Row& row : rows) expect_only(samples::raw_exec_service, row);
}

TEST(Validate, what_no_device_has_is_warned_about) {
    schema::Job job = canonical(samples::raw_exec_service);
    auto& constraint = *device(job, "acme/gpu/x/1", 2).add_constraints();
    constraint.set_l_target("${attr.kernel.name}");
    constraint.set_operand("=");
    constraint.set_r_target("${device.attr.os}");
    const Validation validation = validate(job);
    EXPECT_TRUE(validation.errors.empty()) << error_text(validation.errors);
    EXPECT_EQ(
        warning_text(validation.warnings),
        "1 warning(s):\n\n* group \"main\", task \"server\", resources, device \"acme/gpu/x/1\": "
        "\"${attr.kernel.name}\" is not known of a device: there are ${device.vendor}, "
        "${device.type}, ${device.model}, ${device.ids} and ${device.attr.<name>}");
}

TEST(Validate, a_memory_node_without_cores_is_warned_about) {
    schema::Job job = canonical(samples::raw_exec_service);
    auto& resources = *task(job).mutable_resources();
    resources.mutable_numa()->set_affinity("require");
    EXPECT_EQ(warning_text(validate(job).warnings),
              "1 warning(s):\n\n* group \"main\", task \"server\", resources, numa: has no effect "
              "without cores: only cores of a task's own are placed by it");
    resources.set_cpu(0);
    resources.set_cores(1);
    const Validation validation = validate(job);
    EXPECT_TRUE(validation.errors.empty()) << error_text(validation.errors);
    EXPECT_TRUE(validation.warnings.empty()) << warning_text(validation.warnings);
}

TEST(Validate, rules_of_services_and_templates) {
    const Row rows[]{
        {[](auto& job) { group(job).mutable_services(0)->set_name("a_b"); },
         "group \"front\", service \"a_b\": a name has letters, digits and dashes, at most 63, and "
         "no dash at its ends"},
        {[](auto& job) { group(job).mutable_services(0)->mutable_checks(0)->set_interval(1); },
         "group \"front\", service \"web\", check \"service: \"web\" check\": interval 1ns must be "
         "at least 1s"},
        {[](auto& job) { group(job).mutable_services(0)->set_task_name("other"); },
         "group \"front\", service \"web\": task \"other\" is no task of the group"},
        {[](auto& job) {
             task(job).mutable_templates(0)->set_rolling(true);
             task(job).mutable_templates(0)->set_change_mode("noop");
         },
         "group \"front\", task \"server\", template \"local/web.conf\": rolling needs change_mode "
         "restart, not \"noop\""},
        {[](auto& job) { task(job).mutable_templates(0)->set_source_path("x"); },
         "group \"front\", task \"server\", template \"local/web.conf\": give either source or "
         "data"},
        {[](auto& job) { task(job).mutable_templates(0)->set_dest_path("a/../../../b"); },
         "group \"front\", task \"server\", template \"a/../../../b\": destination leaves the "
         "allocation's directory"},
        {[](auto& job) { *task(job).add_templates() = task(job).templates(0); },
         "group \"front\", task \"server\", template \"local/web.conf\": another template has the "
         "same destination"},
        {[](auto& job) { task(job).mutable_identities(0)->set_name("a b"); },
         "group \"front\", task \"server\", identity \"a b\": a name has letters, digits, - and _ "
         "only, at most 128 of "
         "them"},
    };
    for (const Row& row : rows) expect_only(samples::docker_web, row);
}

TEST(Validate, system_jobs_have_rules_of_their_own) {
    schema::Job job = canonical(
        "job \"s\" {\n type = \"system\"\n group \"g\" {\n  count = 2\n  task \"t\" { driver = "
        "\"d\" }\n }\n}");
    EXPECT_EQ(error_text(validate(job).errors),
              "1 error occurred:\n\t* group \"g\": count 2: a system job runs once on each node, "
              "so it can be 0 or 1 "
              "only\n\n");
    group(job).set_count(1);
    group(job).mutable_update()->set_max_parallel(20);  // nodes
    group(job).mutable_update()->set_canary(101);
    EXPECT_EQ(error_text(validate(job).errors),
              "1 error occurred:\n\t* group \"g\", update: canary 101: of a system job it is a "
              "percentage of the nodes, so it can be 0 to 100\n\n");
    group(job).mutable_update()->set_canary(100);
    EXPECT_TRUE(validate(job).errors.empty());
    EXPECT_TRUE(validate(job).warnings.empty());
    job.add_spreads()->set_attribute("${node.datacenter}");
    job.mutable_spreads(0)->set_weight(1);
    group(job).mutable_reschedule_policy();
    EXPECT_EQ(error_text(validate(job).errors),
              "2 errors occurred:\n\t* system jobs cannot have spreads\n\t* group \"g\": system "
              "jobs cannot have a "
              "reschedule policy\n\n");
}

TEST(Validate, endless_complaints_are_cut) {
    schema::Job job = canonical(samples::raw_exec_service);
    for (int i = 0; i < 500; ++i) job.add_task_groups()->set_name("g" + std::to_string(i));
    const Validation validation = validate(job);
    ASSERT_EQ(validation.errors.size(), 101U);
    EXPECT_EQ(validation.errors.back(), "more follow, which are left out");
}

TEST(Validate, likely_mistakes_that_nomad_accepts_are_warnings) {
    const Row rows[]{
        {[](auto& job) { task(job).mutable_lifecycle()->set_hook("prestart"); },
         "there is no main task"},
        {[](auto& job) { task(job).mutable_restart_policy()->set_attempts(1000); },
         "do not fit in the interval of 30m0s; the task may restart without end"},
        {[](auto& job) { task(job).mutable_restart_policy()->set_interval(1); }, "at least 5s"},
        {[](auto& job) { task(job).mutable_restart_policy()->set_mode("again"); }, "as fail"}};
    for (const Row& row : rows) {
        schema::Job job = canonical(samples::raw_exec_service);
        row.change(job);
        const Validation validation = validate(job);
        EXPECT_EQ(error_text(validation.errors), "");
        EXPECT_NE(warning_text(validation.warnings).find(row.error), std::string::npos)
            << row.error;
    }
}

TEST(Validate, old_ways_are_warned_about) {
    schema::Job job = canonical(samples::raw_exec_service);
    group(job).mutable_update()->set_max_parallel(3);
    group(job).set_max_client_disconnect(1);
    task(job).mutable_resources()->add_networks()->set_mode("host");
    const Validation validation = validate(job);
    EXPECT_TRUE(validation.errors.empty()) << error_text(validation.errors);
    EXPECT_EQ(
        warning_text(validation.warnings),
        "3 warning(s):\n\n* group \"main\": update.max_parallel 3 is more than the count of 2\n"
        "* group \"main\": max_client_disconnect is deprecated: use disconnect.lost_after\n"
        "* group \"main\", task \"server\", network: networks of tasks are deprecated: put network "
        "in the group");
}

TEST(Validate, a_policy_that_has_just_enough_time_is_right) {
    schema::Job job = canonical(samples::raw_exec_service);
    set_attempts(job, 10, "constant", 60, 600);
    EXPECT_EQ(error_text(validate(job).errors), "");
    set_attempts(job, 5, "exponential", 30, 480);
    EXPECT_EQ(error_text(validate(job).errors), "");
}

TEST(Validate, two_tasks_may_use_the_same_label_for_their_ports) {
    schema::Job job = canonical(samples::raw_exec_service);
    *group(job).add_tasks() = task(job);
    group(job).mutable_tasks(1)->set_name("other");
    for (schema::Task& one : *group(job).mutable_tasks()) {
        one.mutable_resources()->add_networks()->add_dynamic_ports()->set_label("http");
    }
    canonicalise(job);
    const Validation validation = validate(job);
    EXPECT_EQ(error_text(validation.errors), "");
    ASSERT_EQ(validation.warnings.size(), 2U);
    EXPECT_NE(validation.warnings[0].find("networks of tasks are deprecated"), std::string::npos);
    task(job).mutable_resources()->mutable_networks(0)->add_dynamic_ports()->set_label("http");
    ASSERT_EQ(validate(job).errors.size(), 1U);
    EXPECT_NE(validate(job).errors[0].find("another port of the task has the same label"),
              std::string::npos);
}

TEST(Validate, a_time_zone_that_servers_do_not_know_is_refused_before_they_see_it) {
    schema::Job job = canonical(samples::periodic_batch);
    const TimeZones zones{{job.periodic().time_zone(), {{0, 0}}}};
    EXPECT_EQ(error_text(validate(job, {.time_zones = &zones}).errors), "");
    job.mutable_periodic()->set_time_zone("America/Nowhere");
    EXPECT_TRUE(validate(job).errors.empty());
    const Validation validation = validate(job, {.time_zones = &zones});
    ASSERT_EQ(validation.errors.size(), 1U);
    EXPECT_NE(validation.errors[0].find("time_zone \"America/Nowhere\""), std::string::npos);
}

TEST(Validate, the_time_zone_of_a_schedule_is_looked_at_as_well) {
    schema::Job job = canonical(samples::raw_exec_service);
    auto& cron = *task(job).mutable_schedule()->mutable_cron();
    cron.set_start("0 8 * * *");
    cron.set_end("0 18 * * *");
    const TimeZones zones{{"Europe/Berlin", {{0, 0}}}};
    cron.set_timezone("Europe/Berlin");
    EXPECT_EQ(error_text(validate(job, {.time_zones = &zones}).errors), "");
    cron.set_timezone("America/Nowhere");
    const Validation validation = validate(job, {.time_zones = &zones});
    ASSERT_EQ(validation.errors.size(), 1U);
    EXPECT_NE(validation.errors[0].find("schedule"), std::string::npos) << validation.errors[0];
    EXPECT_NE(validation.errors[0].find("America/Nowhere"), std::string::npos);
}

}  // namespace
}  // namespace drover::jobspec
