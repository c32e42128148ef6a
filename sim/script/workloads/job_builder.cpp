#include "sim/script/workloads/job_builder.hpp"

#include <charconv>

#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/nodes/node_templates.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view value_key = "value";

std::shared_ptr<schema::Request> envelope(const Uuid& id) {
    auto request = std::make_shared<schema::Request>();
    request->set_request_id(id.raw());
    request->set_region("global");
    request->set_namespace_("default");
    return request;
}

schema::Task* add_group_with_task(schema::Job& job, std::uint32_t count) {
    schema::TaskGroup* group = job.add_task_groups();
    group->set_name("group");
    group->set_count(static_cast<std::int32_t>(count));
    schema::Task* task = group->add_tasks();
    task->set_name("task");
    task->set_driver("mock_driver");
    return task;
}

void add_constraint(schema::Job& job, const char* left, const std::string& operand,
                    const std::string& right) {
    schema::Constraint* constraint = job.add_constraints();
    constraint->set_l_target(left);
    constraint->set_operand(operand);
    constraint->set_r_target(right);
}

void fill_constraints(schema::Job& job, const JobLoad& load) {
    job.set_node_pool(load.pool);
    job.set_priority(load.priority);
    if (!load.node_kind.empty()) add_constraint(job, "${node.class}", "=", load.node_kind);
    if (load.distinct_hosts) add_constraint(job, "", "distinct_hosts", "true");
}

void fill_disconnect(schema::TaskGroup& group, const DisconnectLoad& load) {
    schema::DisconnectStrategy& disconnect = *group.mutable_disconnect();
    if (load.lost_after) disconnect.set_lost_after(load.lost_after->count());
    if (load.stop_on_client_after) {
        disconnect.set_stop_on_client_after(load.stop_on_client_after->count());
    }
    disconnect.set_replace(load.replace);
    disconnect.set_reconcile(load.reconcile);
}

// The task's environment tells the simulated driver how it answers probes.
void fill_service(schema::TaskGroup& group, const JobLoad& job, bool broken) {
    const ServiceLoad& load = *job.service;
    schema::Task& task = *group.mutable_tasks(0);
    schema::Service& service = load.of_group ? *group.add_services() : *task.add_services();
    service.set_name(job.id);
    service.set_provider(load.is_in_consul ? "consul" : "nomad");
    if (load.is_in_consul) task.mutable_consul();  // the task gets a Consul token too
    service.set_port_label("8080");
    task.set_shutdown_delay(load.shutdown_delay.count());
    if (!load.check) return;
    schema::ServiceCheck& check = *service.add_checks();
    check.set_type("tcp");
    check.set_interval(load.check->count());
    check.set_timeout(Duration{std::chrono::seconds{1}}.count());
    if (load.restart_limit > 0) {
        check.mutable_check_restart()->set_limit(static_cast<std::int32_t>(load.restart_limit));
        check.mutable_check_restart()->set_grace((load.ready_after + *load.check).count());
    }
    set_variable(task, "SIM_READY_AFTER_NS", load.ready_after.count());
    if (broken || load.hangs_after) {
        set_variable(task, "SIM_HANGS_AFTER_NS", broken ? 0 : load.hangs_after->count());
    }
}

void add_rolling_template(schema::Task& task) {
    schema::Template& file = *task.add_templates();
    file.set_embedded_tmpl("{{ nomadVar \"settings\" }}");
    file.set_dest_path("local/settings");
    file.set_rolling(true);
}

void add_variable_template(schema::Task& task, const std::string& mode) {
    schema::Template& file = *task.add_templates();
    file.set_embedded_tmpl("{{ nomadVar \"secret/0\" }}");
    file.set_dest_path(std::string{watched_template});
    file.set_change_mode(mode);
    if (mode == "signal") file.set_change_signal("SIGHUP");
    if (mode == "script") file.mutable_change_script()->set_command("local/reload");
}

// The simulated Vault finds the role's TTLs by the job's id.
void add_vault_block(schema::Task& task, const JobLoad& load) {
    schema::Vault& block = *task.mutable_vault();
    block.set_role(load.id);
    block.set_change_mode(load.vault->change_mode);
    if (load.vault->change_mode == "signal") block.set_change_signal("SIGHUP");
}

void fill_setup(schema::Task& task, const JobLoad& load) {
    if (load.vault) add_vault_block(task, load);
    if (load.rolls) add_rolling_template(task);
    if (!load.template_mode.empty()) add_variable_template(task, load.template_mode);
    if (load.has_artifact) task.add_artifacts()->set_getter_source("https://example.com/app.tgz");
    if (!load.identity_ttl) return;
    schema::WorkloadIdentity& identity = *task.add_identities();
    identity.set_name("api");
    identity.add_audience("example.com");
    identity.set_file(true);
    identity.set_ttl(load.identity_ttl->count());
    identity.set_change_mode(load.identity_change);
    if (load.identity_change == "signal") identity.set_change_signal("SIGHUP");
}

void fill_policies(schema::Job& job, const JobLoad& load) {
    schema::TaskGroup& group = *job.mutable_task_groups(0);
    if (load.disconnect) fill_disconnect(group, *load.disconnect);
    if (load.restart_attempts) {
        schema::RestartPolicy* restart = group.mutable_restart_policy();
        restart->set_attempts(static_cast<std::int32_t>(*load.restart_attempts));
        restart->set_delay(Duration{std::chrono::seconds{1}}.count());
        restart->set_interval(Duration{std::chrono::minutes{1}}.count());
        restart->set_mode("fail");
    }
    if (load.type == "batch" && !load.reschedules)
        group.mutable_reschedule_policy()->set_attempts(0);
    if (load.type != "service" && load.type != "system") return;
    schema::UpdateStrategy* update = job.mutable_update();
    update->set_max_parallel(static_cast<std::int32_t>(load.max_parallel));
    if (load.max_parallel == 0) return;  // no deployment watches over it
    update->set_stagger(Duration{std::chrono::seconds{3}}.count());
    update->set_min_healthy_time(load.min_healthy_time.count());
    update->set_healthy_deadline(load.healthy_deadline.count());
    update->set_progress_deadline(load.progress_deadline.count());
    update->set_canary(static_cast<std::int32_t>(load.canary));
    update->set_auto_promote(load.auto_promote);
    update->set_auto_revert(load.auto_revert);
    if (load.judged_by_hand) update->set_health_check("manual");
    if (load.type == "system") return;
    // A failed allocation is placed anew soon: the scenario's time is short.
    schema::ReschedulePolicy* reschedule = group.mutable_reschedule_policy();
    reschedule->set_unlimited(load.reschedules);
    if (!load.reschedules) {
        reschedule->set_attempts(0);
        return;
    }
    reschedule->set_delay(Duration{std::chrono::seconds{5}}.count());
    reschedule->set_delay_function("constant");
}

void break_task(schema::Task& task) {
    set_variable(task, "SIM_EXIT_CODE", 1);
    set_variable(task, "SIM_RUN_FOR_NS", Duration{std::chrono::milliseconds{200}}.count());
}

void fill_from_keys(schema::Job& job, const JobLoad& load, std::uint32_t count,
                    std::uint64_t revision, bool broken) {
    job.set_id(load.id);
    job.set_type(load.type);
    schema::Task* task = add_group_with_task(job, count);
    task->mutable_resources()->set_cpu(static_cast<std::int32_t>(load.cpu_mhz));
    task->mutable_resources()->set_memory_mb(static_cast<std::int32_t>(load.memory_mib));
    if (load.devices > 0) {
        schema::RequestedDevice* device = task->mutable_resources()->add_devices();
        device->set_name(load.device);
        device->set_count(load.devices);
    }
    if (load.cores > 0) {
        schema::Resources& resources = *task->mutable_resources();
        resources.clear_cpu();
        resources.set_cores(static_cast<std::int32_t>(load.cores));
        resources.mutable_numa()->set_affinity(load.numa);
        if (load.devices > 0) resources.mutable_numa()->add_devices(load.device);
    }
    if (load.network != "host") {
        job.mutable_task_groups(0)->add_networks()->set_mode(load.network);
        set_variable(*task, "SIM_BRIDGE", 1);
    }
    // Another revision is another job version; an operator's retry of one revision is not.
    set_variable(*task, std::string{revision_key}, static_cast<std::int64_t>(revision));
    if (load.service) fill_service(*job.mutable_task_groups(0), load, broken);
    fill_setup(*task, load);
    if (broken && !(load.service && load.service->check)) {
        break_task(*task);
    } else if (load.run_for || load.type == "batch" || load.type == "sysbatch") {
        set_variable(*task, "SIM_EXIT_CODE", load.exit_code);
        set_variable(*task, "SIM_RUN_FOR_NS",
                     load.run_for.value_or(std::chrono::seconds{2}).count());
    }
    if (load.migrates) {
        job.mutable_task_groups(0)->mutable_ephemeral_disk()->set_sticky(true);
        job.mutable_task_groups(0)->mutable_ephemeral_disk()->set_migrate(true);
        set_variable(*task, "SIM_KEEPS_DATA", 1);
    }
    if (load.disk_mib) {
        job.mutable_task_groups(0)->mutable_ephemeral_disk()->set_size_mb(
            static_cast<std::int32_t>(*load.disk_mib));
        // They have to fit.
        task->mutable_log_config()->set_max_files(1);
        task->mutable_log_config()->set_max_file_size_mb(1);
    }
    fill_constraints(job, load);
    fill_policies(job, load);
    for (std::uint32_t number = 2; number <= load.groups; ++number) {
        schema::TaskGroup& group = *job.add_task_groups();
        group = job.task_groups(0);
        group.set_name("group-" + std::to_string(number));
    }
    if (!load.cron.empty()) {
        job.mutable_periodic()->add_specs(load.cron);
        job.mutable_periodic()->set_prohibit_overlap(load.prohibit_overlap);
    }
    if (load.parameterized) job.mutable_parameterized_job()->set_payload("optional");
}

void fill_from_file(schema::Job& job, const JobLoad& load, std::uint32_t count,
                    std::uint64_t revision, bool broken) {
    job = *load.spec;
    if (job.name() == job.id()) job.set_name(load.id);
    job.set_id(load.id);
    job.set_node_pool(load.pool);
    job.mutable_task_groups(0)->set_count(static_cast<std::int32_t>(count));
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        for (schema::Task& task : *group.mutable_tasks()) {
            if (revision > 0 || !load.is_imported)
                set_variable(task, revision_key, static_cast<std::int64_t>(revision));
            if (task.has_vault()) task.mutable_vault()->set_role(load.id);
            if (broken && !task.has_lifecycle()) break_task(task);
        }
    }
}

}  // namespace

server::RequestPtr register_request(const Uuid& id, const JobLoad& load, std::uint32_t count,
                                    std::uint64_t revision, bool broken) {
    auto request = envelope(id);
    schema::Job& job = *request->mutable_register_job()->mutable_job();
    request->set_namespace_(load.namespace_);
    (load.spec ? fill_from_file : fill_from_keys)(job, load, count, revision, broken);
    return request;
}

server::RequestPtr changed_in_place(server::RequestPtr registration, std::uint64_t changes) {
    if (changes == 0) return registration;
    auto request = std::make_shared<schema::Request>(*registration);
    add_constraint(*request->mutable_register_job()->mutable_job(), "${attr.kernel.name}", "!=",
                   "change-" + std::to_string(changes));
    return request;
}

server::RequestPtr deregister_request(const Uuid& id, const state::JobKey& job, bool purge) {
    auto request = envelope(id);
    request->set_namespace_(job.namespace_);
    request->mutable_deregister_job()->set_job_id(job.id);
    request->mutable_deregister_job()->set_purge(purge);
    return request;
}

server::RequestPtr finalize_request() {
    auto request = std::make_shared<schema::Request>();
    request->mutable_finalize_upgrade();
    return request;
}

server::RequestPtr rehearse_request(const Scenario& scenario) {
    auto request = std::make_shared<schema::Request>();
    request->mutable_rehearse();
    // A scenario of an earlier release calls a level "the next" that is a real one by now.
    std::uint32_t highest = 0;
    for (const Step& step : scenario.timeline)
        highest = std::max(highest, step[level_key].value_or(0));
    const std::uint32_t first = scenario.cluster.level;
    if (first != 0 && highest > first) request->set_rehearsed_level(highest);
    return request;
}

server::RequestPtr deployment_request(const Uuid& deployment,
                                      schema::UpdateDeploymentRequest::Action action) {
    auto request = envelope({});
    request->mutable_update_deployment()->set_deployment_id(deployment.raw());
    request->mutable_update_deployment()->set_action(action);
    return request;
}

server::RequestPtr promote_request(const Uuid& deployment, const std::string& group) {
    auto request = envelope({});
    auto& update = *request->mutable_update_deployment();
    update.set_deployment_id(deployment.raw());
    update.set_action(schema::UpdateDeploymentRequest::PROMOTE);
    if (!group.empty()) update.add_groups(group);
    return request;
}

server::RequestPtr health_request(const Uuid& deployment, const std::vector<Uuid>& allocations,
                                  bool healthy) {
    auto request = envelope({});
    auto& update = *request->mutable_update_deployment();
    update.set_deployment_id(deployment.raw());
    update.set_action(schema::UpdateDeploymentRequest::SET_HEALTH);
    auto& ids = healthy ? *update.mutable_healthy_allocation_ids()
                        : *update.mutable_unhealthy_allocation_ids();
    for (const Uuid& id : allocations) *ids.Add() = id.raw();
    return request;
}

server::RequestPtr eligibility_request(const Uuid& node, bool eligible) {
    auto request = envelope({});
    request->mutable_update_node_eligibility()->set_node_id(node.raw());
    request->mutable_update_node_eligibility()->set_eligibility(eligible ? "eligible"
                                                                         : "ineligible");
    return request;
}

server::RequestPtr delete_evaluations_request(const std::vector<Uuid>& evaluations) {
    auto request = envelope({});
    auto& deletion = *request->mutable_delete_evaluations();
    for (const Uuid& id : evaluations) deletion.add_evaluation_ids(id.raw());
    deletion.set_skip_needed(true);
    return request;
}

server::RequestPtr revert_request(const std::string& job, std::uint64_t version,
                                  std::uint64_t prior) {
    auto request = envelope({});
    schema::RevertJobRequest& revert = *request->mutable_revert_job();
    revert.set_job_id(job);
    revert.set_version(version);
    revert.set_enforce_prior_version(true);
    revert.set_prior_version(prior);
    return request;
}

server::RequestPtr scale_request(const schema::Job& job, std::uint32_t count) {
    auto request = envelope({});
    schema::ScaleJobRequest& scale = *request->mutable_scale_job();
    scale.set_job_id(job.id());
    scale.set_group(job.task_groups(0).name());
    scale.set_count(count);
    return request;
}

server::RequestPtr note_scaling_request(const schema::Job& job) {
    auto request = envelope({});
    schema::ScaleJobRequest& scale = *request->mutable_scale_job();
    scale.set_job_id(job.id());
    scale.set_group(job.task_groups(0).name());
    scale.set_only_note(true);
    scale.set_error(true);
    scale.set_message("no metrics");
    return request;
}

server::RequestPtr dispatch_request(const JobLoad& job, const std::string& token) {
    auto request = envelope({});
    request->mutable_dispatch_job()->set_job_id(job.id);
    request->mutable_dispatch_job()->set_idempotency_token(token);
    if (!job.spec) return request;
    const auto& parameters = job.spec->parameterized_job();
    if (parameters.payload() == "required") request->mutable_dispatch_job()->set_payload("input");
    for (const std::string& key : parameters.meta_required()) {
        schema::StringPair& pair = *request->mutable_dispatch_job()->add_meta();
        pair.set_key(key);
        pair.set_value("1");
    }
    return request;
}

server::RequestPtr restart_request(const std::string& job, bool cancel) {
    auto request = envelope({});
    request->mutable_restart_job()->set_job_id(job);
    request->mutable_restart_job()->set_cancel(cancel);
    return request;
}

server::RequestPtr force_launch_request(const std::string& job) {
    auto request = envelope({});
    request->mutable_force_periodic_job()->set_job_id(job);
    return request;
}

server::RequestPtr pool_request(const std::string& name, bool creates) {
    auto request = envelope({});
    if (creates) request->mutable_upsert_node_pool()->set_name(name);
    if (!creates) request->set_delete_node_pool(name);
    return request;
}

server::RequestPtr namespace_request(const std::string& name, bool creates) {
    auto request = envelope({});
    if (creates) request->mutable_upsert_namespace()->set_name(name);
    if (!creates) request->set_delete_namespace(name);
    return request;
}

server::RequestPtr collect_garbage_request() {
    auto request = envelope({});
    request->mutable_collect_garbage();
    return request;
}

server::RequestPtr reject_request(bool rejects) {
    auto request = envelope({});
    auto& configuration = *request->mutable_set_scheduler_configuration()->mutable_configuration();
    configuration.set_reject_job_registration(rejects);
    configuration.mutable_preemption_config()->set_system_scheduler_enabled(true);
    return request;
}

server::RequestPtr hold_request(bool holds) {
    auto request = std::make_shared<schema::Request>(*reject_request(false));
    request->mutable_set_scheduler_configuration()->mutable_configuration()->set_held(holds);
    return request;
}

// All else by default.
server::RequestPtr pause_request(bool paused) {
    auto request = std::make_shared<schema::Request>();
    auto& configuration = *request->mutable_set_scheduler_configuration()->mutable_configuration();
    configuration.set_pause_eval_broker(paused);
    configuration.mutable_preemption_config()->set_system_scheduler_enabled(true);
    return request;
}

server::RequestPtr step_aside_request() {
    auto request = std::make_shared<schema::Request>();
    request->mutable_transfer_leadership();
    return request;
}

server::RequestPtr remove_peer_request(const Uuid& id, const schema::ServerInfo& server) {
    auto request = envelope(id);
    if (server.raft_protocol() >= 3) {
        request->mutable_remove_peer()->set_id(state::to_uuid(server.id()).text());
    } else {
        request->mutable_remove_peer()->set_address(server.address());
    }
    return request;
}

server::RequestPtr drain_request(const Uuid& id, const Uuid& node, const DrainWish& wish) {
    auto request = envelope(id);
    schema::UpdateNodeDrainRequest& body = *request->mutable_update_node_drain();
    body.set_node_id(node.raw());
    body.set_mark_eligible(!wish.drains);
    if (!wish.drains) return request;
    body.mutable_spec()->set_deadline(wish.deadline.count());
    body.mutable_spec()->set_ignore_system_jobs(wish.ignore_system);
    return request;
}

server::RequestPtr register_server_request(const Uuid& id, const schema::ServerInfo& server) {
    auto request = envelope(id);
    *request->mutable_register_server()->mutable_server() = server;
    return request;
}

server::RequestPtr compare_and_set_request(const Uuid& id, const std::string& job,
                                           std::uint64_t value, std::uint64_t modify_index) {
    auto request = envelope(id);
    schema::RegisterJobRequest& body = *request->mutable_register_job();
    body.set_enforce_index(true);
    body.set_job_modify_index(modify_index);
    body.mutable_job()->set_id(job);
    body.mutable_job()->set_type("batch");
    add_group_with_task(*body.mutable_job(), 0);
    schema::StringPair* pair = body.mutable_job()->add_meta();
    pair->set_key(std::string{value_key});
    pair->set_value(std::to_string(value));
    return request;
}

server::RequestPtr read_job_request(const Uuid& id, const std::string& job) {
    auto request = envelope(id);
    request->mutable_query()->set_job(job);
    return request;
}

std::uint64_t register_value(const schema::Response& response) {
    for (const auto& pair : response.job().meta()) {
        if (pair.key() != value_key) continue;
        std::uint64_t value = 0;
        const std::string& text = pair.value();
        std::from_chars(text.data(), text.data() + text.size(), value);
        return value;
    }
    return 0;
}

}  // namespace drover::sim
