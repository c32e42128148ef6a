#include "tests/golden/commands.hpp"

#include <string>

#include "agent/config/release.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/placement_scores.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/state/features.hpp"
#include "engine/state/state.hpp"
#include "tests/golden/samples.hpp"

namespace drover::golden {
namespace {

constexpr std::int64_t written_at = 1'767'225'600'000'000'000;  // Unix nanoseconds

schema::Evaluation make_evaluation() {
    schema::Evaluation evaluation;
    evaluation.set_id(id_of(2).raw());
    evaluation.set_namespace_("default");
    evaluation.set_job_id("web");
    evaluation.set_type("service");
    evaluation.set_priority(50);
    evaluation.set_triggered_by("job-register");
    evaluation.set_status("pending");
    return evaluation;
}

schema::ServerInfo make_server(std::uint32_t level_max) {
    schema::ServerInfo server;
    server.set_raft_id(1);
    server.set_id(id_of(9).raw());
    server.set_name("server-1.global");
    server.set_address("10.0.0.1:4647");
    server.set_release(std::string{agent::release});
    server.set_raft_protocol(3);
    server.set_level_min(1);
    server.set_level_max(level_max);
    return server;
}

schema::Node make_node(std::uint8_t kind, const std::string& name) {
    schema::Node node;
    node.set_id(id_of(kind).raw());
    node.set_secret_id("secret");
    node.set_name(name);
    node.set_datacenter("dc1");
    node.set_status("ready");
    return node;
}

// Release 0.1.0: a server, a node, and a job that is placed, runs and is stopped.
void add_first(std::vector<schema::Entry>& log) {
    *log.emplace_back().mutable_register_server()->mutable_server() = make_server(1);
    log.emplace_back().mutable_change_feature_level()->set_level(1);
    *log.emplace_back().mutable_register_node()->mutable_node() = make_node(1, "node-1");
    auto& registration = *log.emplace_back().mutable_register_job();
    *registration.mutable_job() = make_job();
    *registration.mutable_evaluation() = make_evaluation();
    schema::Plan& plan = *log.emplace_back().mutable_apply_plan()->mutable_plan();
    plan.set_evaluation_id(id_of(2).raw());
    *plan.mutable_job() = make_job();
    schema::NodeAllocations& placed = *plan.add_placements();
    placed.set_node_id(id_of(1).raw());
    *placed.add_allocations() = make_allocation();
    schema::Allocation& report =
        *log.emplace_back().mutable_update_allocations()->add_allocations();
    report = make_allocation();
    report.set_client_status("running");
    schema::JobDeregistration& gone = *log.emplace_back().mutable_deregister_job();
    gone.set_namespace_("default");
    gone.set_job_id("web");
}

void add_names(std::vector<schema::Entry>& log) {
    schema::NodePool& pool = *log.emplace_back().mutable_change_node_pool()->mutable_pool();
    pool.set_name("edge");
    pool.set_description("near the users");
    pool.mutable_scheduler_configuration()->set_scheduler_algorithm("spread");
    log.emplace_back().mutable_change_node_pool()->mutable_pool()->set_name("empty");
    log.emplace_back().mutable_change_node_pool()->set_remove("empty");
    auto& node = *log.emplace_back().mutable_register_node();
    *node.mutable_node() = make_node(4, "node-2");
    node.mutable_node()->set_node_pool("attic");
    node.set_create_node_pool(true);
    schema::Namespace& team = *log.emplace_back().mutable_change_namespace()->mutable_namespace_();
    team.set_name("team");
    team.mutable_capabilities()->add_enabled_task_drivers("raw_exec");
    auto& scheduler =
        *log.emplace_back().mutable_change_scheduler_configuration()->mutable_configuration();
    scheduler.set_scheduler_algorithm("binpack");
    scheduler.mutable_preemption_config()->set_service_scheduler_enabled(true);
}

schema::Job make_api(int count) {
    schema::Job job = make_job();
    job.set_id("api");
    job.set_name("api");
    job.mutable_task_groups(0)->set_count(count);
    job.mutable_task_groups(0)->mutable_scaling()->set_type("horizontal");
    job.mutable_task_groups(0)->mutable_scaling()->set_max(5);
    return job;
}

void add_jobs(std::vector<schema::Entry>& log) {
    schema::JobRegistration& nightly = *log.emplace_back().mutable_register_job();
    *nightly.mutable_job() = make_job();
    nightly.mutable_job()->set_id("nightly");
    nightly.mutable_job()->set_namespace_("team");
    nightly.mutable_job()->set_type("batch");
    nightly.mutable_job()->mutable_periodic()->set_enabled(true);
    nightly.mutable_job()->mutable_periodic()->add_specs("@daily");
    nightly.set_periodic_launch_ns(written_at);
    *log.emplace_back().mutable_register_job()->mutable_job() = make_api(1);
    schema::ScalingNote note;
    note.set_namespace_("default");
    note.set_job_id("api");
    note.set_group("front");
    note.mutable_event()->set_time(written_at);
    note.mutable_event()->set_previous_count(1);
    note.mutable_event()->set_count(3);
    schema::Entry& scaled = log.emplace_back();
    scaled.set_tracked_job_versions(3);
    *scaled.mutable_register_job()->mutable_job() = make_api(3);
    *scaled.mutable_register_job()->mutable_scaling() = note;
    note.mutable_event()->clear_count();
    note.mutable_event()->set_message("enough for today");
    *log.emplace_back().mutable_note_scaling() = note;
    auto& tagging = *log.emplace_back().mutable_tag_job_version();
    tagging.set_namespace_("default");
    tagging.set_job_id("api");
    tagging.set_version(0);
    tagging.mutable_tag()->set_name("stable");
}

// Adds two placements in a batch, and one with a reserved core.
void add_placements(std::vector<schema::Entry>& log) {
    schema::Plan& plan = *log.emplace_back().mutable_apply_plan()->mutable_plan();
    *plan.mutable_job() = make_api(3);
    schema::PlacementBatch& batch = *plan.add_placement_batches();
    schema::Allocation& common = *batch.mutable_common();
    common = make_allocation();
    common.set_job_id("api");
    common.set_name("api.front");
    common.clear_id();
    common.clear_node_id();
    common.clear_client_status();
    const std::vector<std::uint32_t> best{
        schema::add_scored(batch, id_of(1).raw(), schema::NodeScores{})};
    for (const std::uint8_t number : {std::uint8_t{0}, std::uint8_t{1}}) {
        const std::string id = id_of(static_cast<std::uint8_t>(0x20 + number)).raw();
        schema::add_to_batch(batch, {id, id_of(1).raw(), "node-1", number, best, nullptr});
    }
    schema::Plan& other = *log.emplace_back().mutable_apply_plan()->mutable_plan();
    *other.mutable_job() = make_api(3);
    schema::NodeAllocations& placed = *other.add_placements();
    placed.set_node_id(id_of(4).raw());
    schema::Allocation& with_core = *placed.add_allocations();
    with_core = make_allocation();
    with_core.set_id(id_of(0x22).raw());
    with_core.set_node_id(id_of(4).raw());
    with_core.set_job_id("api");
    with_core.set_name("api.front[2]");
    auto& task = *with_core.mutable_allocated_resources()->add_tasks();
    task.set_task("server");
    task.mutable_cpu()->set_cpu_shares(1000);
    task.mutable_cpu()->add_reserved_cores(3);
}

// Release 0.2.0: entries of feature level 2.
void add_second(std::vector<schema::Entry>& log) {
    *log.emplace_back().mutable_register_server()->mutable_server() = make_server(2);
    log.emplace_back().mutable_change_feature_level()->set_level(2);
    add_names(log);
    add_jobs(log);
    add_placements(log);
    schema::Allocation& report =
        *log.emplace_back().mutable_update_allocations()->add_with_known_tasks();
    report.set_id(id_of(0x20).raw());
    report.set_client_status("running");
    auto& drain = *log.emplace_back().mutable_change_node_drain();
    drain.set_node_id(id_of(4).raw());
    drain.mutable_strategy()->set_deadline(3'600'000'000'000);
    drain.mutable_strategy()->set_started_at(written_at);
    drain.set_updated_at_ns(written_at);
    auto& over = *log.emplace_back().mutable_change_node_drain();
    over.set_node_id(id_of(4).raw());
    over.set_outcome("canceled");
    over.set_mark_eligible(true);
    over.set_updated_at_ns(written_at + 1);
    log.emplace_back().mutable_reconcile_summaries();
    schema::UnusedJob& unused = *log.emplace_back().mutable_reap()->add_jobs();
    unused.set_namespace_("default");
    unused.set_job_id("nobody");
    schema::JobDeregistration& gone = *log.emplace_back().mutable_deregister_job();
    gone.set_namespace_("team");
    gone.set_job_id("nightly");
    gone.set_no_shutdown_delay(true);
}

void add_access(std::vector<schema::Entry>& log) {
    const auto change = [&]() -> schema::AclChange& {
        return *log.emplace_back().mutable_change_acl();
    };
    schema::AclToken& first = *change().mutable_bootstrap()->mutable_token();
    first.set_accessor_id(id_of(0x30).raw());
    first.set_secret_id(id_of(0x31).text());
    first.set_type("management");
    schema::AclPolicy& policy = *change().mutable_put_policy();
    policy.set_name("readers");
    policy.set_rules(R"(namespace "default" { policy = "read" })");
    schema::AclRole& role = *change().mutable_put_role();
    role.set_id(id_of(0x32).raw());
    role.set_name("support");
    role.add_policies()->set_name("readers");
    schema::AclToken& token = *change().mutable_put_token();
    token.set_accessor_id(id_of(0x33).raw());
    token.set_secret_id(id_of(0x34).text());
    token.set_type("client");
    token.add_roles()->set_id(id_of(0x32).raw());
    schema::AclAuthMethod& method = *change().mutable_put_auth_method();
    method.set_name("company");
    method.set_type("OIDC");
    method.mutable_config()->set_oidc_client_secret("of the client");
    schema::AclBindingRule& rule = *change().mutable_put_binding_rule();
    rule.set_id(id_of(0x35).raw());
    rule.set_auth_method("company");
    rule.set_bind_type("role");
    rule.set_bind_name("support");
}

void add_variables(std::vector<schema::Entry>& log) {
    schema::RootKey& key = *log.emplace_back().mutable_change_root_key()->mutable_add();
    key.set_id(id_of(0x40).raw());
    key.set_algorithm("aes256-gcm");
    key.set_material("wrapped");
    for (const auto operation : {schema::VariableChange::SET, schema::VariableChange::ACQUIRE}) {
        schema::VariableChange& change = *log.emplace_back().mutable_change_variable();
        change.set_operation(operation);
        schema::Variable& variable = *change.mutable_variable();
        variable.set_namespace_("default");
        variable.set_path("nomad/jobs/api");
        variable.set_sealed("sealed");
        variable.set_key_id(id_of(0x40).raw());
        if (operation == schema::VariableChange::ACQUIRE) variable.mutable_lock()->set_id("holder");
    }
}

// Registers the job and places one allocation of it on the first node.
schema::Allocation& add_placed_job(std::vector<schema::Entry>& log, schema::Job job,
                                   const std::string& name, std::uint8_t id) {
    job.set_id(name);
    *log.emplace_back().mutable_register_job()->mutable_job() = job;
    schema::Plan& plan = *log.emplace_back().mutable_apply_plan()->mutable_plan();
    *plan.mutable_job() = job;
    schema::NodeAllocations& placed = *plan.add_placements();
    placed.set_node_id(id_of(1).raw());
    schema::Allocation& allocation = *placed.add_allocations();
    allocation = make_allocation();
    allocation.set_id(id_of(id).raw());
    allocation.set_job_id(name);
    allocation.set_name(name + ".front[0]");
    return allocation;
}

void add_services(std::vector<schema::Entry>& log) {
    schema::Job job = make_job();
    schema::Service& service = *job.mutable_task_groups(0)->add_services();
    service.set_name("api");
    service.set_provider("nomad");
    add_placed_job(log, job, "shop", 0x50);
    schema::Allocation& report =
        *log.emplace_back().mutable_update_allocations()->add_with_known_tasks();
    report.set_id(id_of(0x50).raw());
    report.set_client_status("running");
    report.mutable_service_report()->set_sequence(1);
    const std::string prefix = schema::instance_id_prefix(id_of(0x50));
    for (const char* id : {"api-http", "api-metrics"}) {
        schema::ServiceRegistration& instance = *report.mutable_service_report()->add_instances();
        instance.set_id(prefix + id);
        instance.set_service_name("api");
        instance.set_address("10.0.0.2");
        instance.set_port(8080);
        instance.set_health(schema::ServiceRegistration::PASSING);
    }
    schema::ServiceRemoval& removal = *log.emplace_back().mutable_remove_service();
    removal.set_namespace_("default");
    removal.set_service_name("api");
    removal.set_id(prefix + "api-metrics");
}

// Release 0.3.0: entries of feature level 3.
void add_third(std::vector<schema::Entry>& log) {
    *log.emplace_back().mutable_register_server()->mutable_server() = make_server(3);
    log.emplace_back().mutable_change_feature_level()->set_level(3);
    add_access(log);
    add_variables(log);
    add_services(log);
    log.emplace_back().mutable_change_autopilot()->mutable_configuration()->set_min_quorum(3);
    log.emplace_back().mutable_purge_node()->set_node_id(id_of(4).raw());
    schema::DepartureNote& note = *log.emplace_back().mutable_note_departure();
    note.set_raft_id(1);
    note.set_departure(schema::LEFT);
}

void add_host_volume(std::vector<schema::Entry>& log) {
    schema::Node& node = *log.emplace_back().mutable_register_node()->mutable_node();
    node = make_node(1, "node-1");
    schema::StringPair& plugin = *node.add_attributes();
    plugin.set_key(schema::volume_plugin_attribute("mkdir"));
    plugin.set_value("1");
    schema::HostVolumeChange& change = *log.emplace_back().mutable_change_host_volume();
    change.set_operation_id(id_of(0x60).raw());
    change.add_candidates(id_of(1).raw());
    schema::HostVolume& volume = *change.mutable_create();
    volume.set_id(id_of(0x61).raw());
    volume.set_namespace_("default");
    volume.set_name("cache");
    volume.set_plugin_id("mkdir");
}

void add_csi_volume(std::vector<schema::Entry>& log) {
    schema::Job job = make_job();
    auto& config = *job.mutable_task_groups(0)->mutable_tasks(0)->mutable_csi_plugin_config();
    config.set_id("disks");
    config.set_type("node");
    add_placed_job(log, job, "plugin", 0x70);
    schema::CsiReport& report = *log.emplace_back().mutable_change_csi()->mutable_report();
    report.set_node_id(id_of(1).raw());
    report.set_replaces_plugins(true);
    schema::CsiInfo& plugin = *report.add_plugins();
    plugin.set_plugin_id("disks");
    plugin.set_alloc_id(id_of(0x70).raw());
    plugin.set_healthy(true);
    plugin.mutable_node_info()->set_id("machine-1");
    schema::CsiOperation& operation = *log.emplace_back().mutable_change_csi()->mutable_start();
    operation.set_id(id_of(0x71).raw());
    operation.mutable_request()->set_kind(schema::CsiRequest::REGISTER);
    schema::CsiVolume& volume = *operation.mutable_request()->mutable_volume();
    volume.set_namespace_("default");
    volume.set_id("data");
    volume.set_plugin_id("disks");
}

// Adds a running allocation that claims both volumes, and restarts its job.
void add_volume_user(std::vector<schema::Entry>& log) {
    schema::Allocation& user = add_placed_job(log, make_job(), "db", 0x80);
    auto& shared = *user.mutable_allocated_resources()->mutable_shared();
    schema::VolumeBinding& host = *shared.add_volumes();
    host.set_volume_id(id_of(0x61).raw());
    host.set_is_sticky(true);
    host.set_claim_id(id_of(0x81).raw());
    schema::VolumeBinding& csi = *shared.add_volumes();
    csi.set_volume_id(id_of(0x71).raw());
    csi.mutable_csi()->set_volume_id("data");
    csi.mutable_csi()->set_plugin_id("disks");
    csi.mutable_csi()->mutable_usage()->set_access_mode("single-node-writer");
    csi.mutable_csi()->mutable_usage()->set_writes(true);
    schema::Allocation& report =
        *log.emplace_back().mutable_update_allocations()->add_with_known_tasks();
    report.set_id(id_of(0x80).raw());
    report.set_client_status("running");
    report.set_report_sequence(7);
    schema::JobRestart& restart = *log.emplace_back().mutable_restart_job();
    restart.set_namespace_("default");
    restart.set_job_id("db");
}

// Release 0.4.0: entries of feature level 4.
void add_fourth(std::vector<schema::Entry>& log) {
    *log.emplace_back().mutable_register_server()->mutable_server() = make_server(4);
    log.emplace_back().mutable_change_feature_level()->set_level(4);
    add_host_volume(log);
    add_csi_volume(log);
    add_volume_user(log);
    schema::RootKey& key = *log.emplace_back().mutable_change_root_key()->mutable_add();
    key.set_id(id_of(0x41).raw());
    key.set_algorithm("aes256-gcm");
    key.set_material("wrapped");
    schema::RootKey& older = *log.emplace_back().mutable_change_root_key()->mutable_rewrap();
    older.set_id(id_of(0x40).raw());
    older.set_material("wrapped again");
    schema::RegionChange& change = *log.emplace_back().mutable_change_region();
    change.mutable_region()->set_name("global");
    change.mutable_region()->set_cluster_id(id_of(0x90).raw());
    change.mutable_region()->mutable_authority()->set_region("europe");
    change.mutable_rows()->add_namespaces()->set_name("replicated");
}

schema::Entry sealed(schema::Entry entry) {
    entry.set_type(static_cast<std::uint32_t>(entry.body_case()));
    entry.set_level(state::level_of_contents(entry));
    entry.set_wall_ns(written_at);
    entry.set_request_id(id_of(7).raw());
    entry.mutable_actor()->set_kind(schema::Actor::SERVER);
    return entry;
}

state::State state_after(const std::vector<schema::Entry>& log) {
    state::State state;
    std::uint64_t index = first_index;
    for (const schema::Entry& entry : log) state.apply(index++, sealed(entry));
    return state;
}

// The region replicates a quota and becomes the authority, so that it may write its own.
void add_authority(std::vector<schema::Entry>& log) {
    const schema::Region region =
        *state_after(log).view().find<state::OwnRegion>(state::OnlyRow::only);
    schema::RegionChange& change = *log.emplace_back().mutable_change_region();
    *change.mutable_region() = region;
    change.mutable_region()->mutable_authority()->set_region("global");
    change.mutable_region()->mutable_authority()->set_epoch(1);
    change.mutable_rows()->add_quotas()->set_name("replicated");
}

// Adds a quota, and an allocation that uses it and has its port in a batch.
void add_quota(std::vector<schema::Entry>& log) {
    schema::QuotaSpec& quota = *log.emplace_back().mutable_change_quota()->mutable_quota();
    quota.set_name("small");
    quota.add_limits()->set_region("global");
    quota.mutable_limits(0)->mutable_region_limit()->set_memory_mb(1024);
    log.emplace_back().mutable_change_quota()->mutable_quota()->set_name("unused");
    log.emplace_back().mutable_change_quota()->set_remove("unused");
    schema::Namespace& team = *log.emplace_back().mutable_change_namespace()->mutable_namespace_();
    team.set_name("team");
    team.set_quota("small");
    team.mutable_node_pool_configuration()->add_denied("edge");
    schema::Job job = make_job();
    job.set_namespace_("team");
    *log.emplace_back().mutable_register_job()->mutable_job() = job;
    schema::Plan& plan = *log.emplace_back().mutable_apply_plan()->mutable_plan();
    *plan.mutable_job() = job;
    schema::PlacementBatch& batch = *plan.add_placement_batches();
    schema::Allocation& common = *batch.mutable_common();
    common.set_namespace_("team");
    common.set_job_id("web");
    common.set_task_group("front");
    common.set_name("web.front");
    common.set_desired_status("run");
    auto& resources = *common.mutable_allocated_resources();
    resources.add_tasks()->set_task("server");
    resources.mutable_tasks(0)->mutable_memory()->set_memory_mb(256);
    resources.mutable_shared()->add_networks()->add_dynamic_ports()->set_label("http");
    resources.mutable_shared()->add_ports()->set_label("http");
    const std::vector<std::int32_t> ports{20'000};
    schema::add_to_batch(
        batch, {id_of(0xa0).raw(), id_of(1).raw(), "node-1", 0, {}, nullptr, ports, "10.0.0.2"});
}

// A rebalance moves two allocations. One surge takes its name over, and the other still waits.
void add_moves(std::vector<schema::Entry>& log) {
    *log.emplace_back().mutable_register_node()->mutable_node() = make_node(5, "node-3");
    schema::Job job = make_job();
    job.mutable_task_groups(0)->mutable_migrate()->set_max_surge(1);
    schema::RebalanceChange start, progress;
    start.set_kind(schema::RebalanceChange::START);
    std::vector<schema::Entry> surges;
    for (const std::uint8_t id : {std::uint8_t{0xb0}, std::uint8_t{0xb2}}) {
        schema::Allocation surge = add_placed_job(log, job, "mover-" + std::to_string(id), id);
        schema::Move& move = *start.add_moves();
        move.set_id(surge.id());
        move.set_namespace_("default");
        move.set_job_id(surge.job_id());
        move.set_from_node_id(id_of(1).raw());
        move.set_to_node_id(id_of(5).raw());
        move.set_status("pending");
        *progress.add_moves() = move;
        progress.mutable_moves()->rbegin()->set_status("moving");
        auto& marked = *progress.mutable_allocations()->add_transitions();
        marked.set_allocation_id(surge.id());
        marked.mutable_transition()->set_move_to(id_of(5).raw());
        surge.set_surge_for(surge.id());
        surge.set_id(id_of(static_cast<std::uint8_t>(id + 1)).raw());
        surge.set_node_id(id_of(5).raw());
        auto& placed = *surges.emplace_back(log.back()).mutable_apply_plan()->mutable_plan();
        placed.mutable_placements(0)->set_node_id(id_of(5).raw());
        *placed.mutable_placements(0)->mutable_allocations(0) = surge;
    }
    *log.emplace_back().mutable_change_rebalance() = start;
    *log.emplace_back().mutable_change_rebalance() = progress;
    log.insert(log.end(), surges.begin(), surges.end());
    schema::Plan& takeover = *log.emplace_back(surges.front()).mutable_apply_plan()->mutable_plan();
    takeover.clear_placements();
    takeover.add_takeovers(id_of(0xb1).raw());
}

// A restore drops an allocation on each of two nodes. One node is fenced, and so is an allocation.
void add_restore(std::vector<schema::Entry>& log) {
    schema::StateRestoration restoration;
    for (const auto& section : state::write_snapshot(state_after(log).view())) {
        auto& saved = *restoration.add_sections();
        saved.set_name(section.name);
        for (const std::string& record : section.records) saved.add_records(record);
    }
    add_placed_job(log, make_job(), "late", 0xc0);
    add_placed_job(log, make_job(), "later", 0xc1).set_node_id(id_of(5).raw());
    auto& placed = *log.back().mutable_apply_plan()->mutable_plan()->mutable_placements(0);
    placed.set_node_id(id_of(5).raw());
    const std::uint64_t restore_index = first_index + log.size();
    *log.emplace_back().mutable_restore_state() = restoration;
    schema::NodeFence& fence = *log.emplace_back().mutable_fence_node();
    fence.set_node_id(id_of(5).raw());
    fence.set_evidence(schema::NodeFence::POWERED_OFF);
    fence.set_restore_index(restore_index);
    auto& fenced = *fence.mutable_allocations()->add_transitions();
    fenced.set_allocation_id(id_of(0xb3).raw());
    fenced.mutable_transition()->set_fenced(true);
}

// Release 0.5.0: entries of feature level 5.
void add_fifth(std::vector<schema::Entry>& log) {
    *log.emplace_back().mutable_register_server()->mutable_server() = make_server(5);
    log.emplace_back().mutable_change_feature_level()->set_level(5);
    add_authority(log);
    add_quota(log);
    add_moves(log);
    schema::CsiVolume volume =
        *state_after(log).view().find<state::CsiVolumes>({"default", "data"});
    volume.add_sealed_secrets()->set_key_id(id_of(0x41).raw());
    volume.mutable_sealed_secrets(0)->set_sealed("sealed");
    *log.emplace_back().mutable_change_csi()->mutable_reseal() = volume;
    add_restore(log);
    auto& scheduler =
        *log.emplace_back().mutable_change_scheduler_configuration()->mutable_configuration();
    scheduler.set_scheduler_algorithm("binpack");
    scheduler.set_held(true);
}

}  // namespace

Uuid id_of(std::uint8_t kind) {
    Uuid id;
    id.bytes.fill(kind);
    return id;
}

schema::Job make_job() {
    schema::Job job;
    job.set_id("web");
    job.set_name("web");
    job.set_namespace_("default");
    job.set_type("service");
    job.set_priority(50);
    schema::TaskGroup& group = *job.add_task_groups();
    group.set_name("front");
    group.set_count(1);
    schema::Task& task = *group.add_tasks();
    task.set_name("server");
    task.set_driver("raw_exec");
    return job;
}

schema::Allocation make_allocation() {
    schema::Allocation allocation;
    allocation.set_id(id_of(3).raw());
    allocation.set_node_id(id_of(1).raw());
    allocation.set_eval_id(id_of(2).raw());
    allocation.set_namespace_("default");
    allocation.set_job_id("web");
    allocation.set_task_group("front");
    allocation.set_name("web.front[0]");
    allocation.set_desired_status("run");
    allocation.set_client_status("pending");
    return allocation;
}

std::vector<schema::Entry> make_commands() {
    std::vector<schema::Entry> log;
    add_first(log);
    add_second(log);
    add_third(log);
    add_fourth(log);
    add_fifth(log);
    for (schema::Entry& entry : log) entry = sealed(entry);
    return log;
}

}  // namespace drover::golden
