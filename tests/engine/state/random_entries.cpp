#include "tests/engine/state/random_entries.hpp"

#include <array>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/objects/declarations.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/scaling.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "tests/engine/state/fixture.hpp"

namespace drover::state::testing {

namespace {

// Adds a placement batch. Some of its allocations may already exist.
void add_batch(Dice& dice, schema::Plan& plan, const std::string& job_id) {
    schema::PlacementBatch& batch = *plan.add_placement_batches();
    schema::Allocation& common = *batch.mutable_common();
    common = make_allocation(0, job_id, 0);
    common.clear_id();
    common.clear_node_id();
    if (dice.below(2) == 0) common.set_deployment_id(deployment_id(dice.below(3)).raw());
    const bool with_ports = dice.below(2) == 0;
    for (std::uint32_t number = 0; number < 12; ++number) {
        if (dice.below(3) != 0) continue;
        schema::AllocatedResources resources = common.allocated_resources();
        resources.mutable_shared()->add_ports()->set_value(static_cast<std::int32_t>(number));
        const std::string id = allocation_id(number).raw();
        const std::string node = node_id(dice.below(3)).raw();
        schema::add_to_batch(batch, {id, node, "n", number, {}, with_ports ? &resources : nullptr});
    }
}

schema::AclChange random_acl_change(Dice& dice) {
    schema::AclChange change;
    const std::string name = dice.one_of({"x", "y"});
    const Uuid id = node_id(dice.below(3));
    switch (dice.below(10)) {
        case 0:
            change.mutable_put_policy()->set_name(name);
            break;
        case 1:
            change.set_remove_policy(name);
            break;
        case 2:
            change.mutable_put_role()->set_id(id.raw());
            change.mutable_put_role()->set_name(name);
            break;
        case 3:
            change.set_remove_role(id.raw());
            break;
        case 4:
            change.mutable_put_token()->set_accessor_id(id.raw());
            change.mutable_put_token()->set_secret_id(id.text());
            change.mutable_put_token()->add_roles()->set_id(node_id(dice.below(3)).raw());
            break;
        case 5:
            change.set_remove_token(id.raw());
            break;
        case 6:
            change.mutable_put_auth_method()->set_name(name);
            break;
        case 7:
            change.set_remove_auth_method(name);
            break;
        case 8:
            change.mutable_put_binding_rule()->set_id(id.raw());
            change.mutable_put_binding_rule()->set_auth_method(name);
            break;
        default:
            change.set_remove_binding_rule(id.raw());
    }
    return change;
}

schema::VariableChange random_variable_change(Dice& dice) {
    using Change = schema::VariableChange;
    constexpr std::array operations{Change::SET,     Change::SET,     Change::REMOVE,
                                    Change::ACQUIRE, Change::RELEASE, Change::REKEY};
    Change change;
    change.set_operation(operations.at(dice.below(operations.size())));
    schema::Variable& variable = *change.mutable_variable();
    variable.set_namespace_("default");
    variable.set_path(dice.job());
    variable.set_key_id(node_id(dice.below(2)).raw());
    if (change.operation() == Change::ACQUIRE || change.operation() == Change::RELEASE)
        variable.mutable_lock()->set_id(dice.one_of({"x", "y"}));
    return change;
}

schema::RootKeyChange random_root_key_change(Dice& dice) {
    schema::RootKeyChange change;
    const std::string id = node_id(dice.below(2)).raw();
    switch (dice.below(5)) {
        case 0:
            change.set_activate(id);
            break;
        case 1:
            change.set_retire(id);
            break;
        case 2:
            change.set_remove(id);
            break;
        default:
            change.mutable_add()->set_id(id);
            change.set_full(dice.below(2) == 0);
    }
    return change;
}

schema::Entry random_plan(Dice& dice, const State& state) {
    schema::Entry entry;
    schema::Plan& plan = *entry.mutable_apply_plan()->mutable_plan();
    std::string job_id = dice.job();
    if (JobPtr job = state.view().job(job_key(job_id))) *plan.mutable_job() = *job;
    plan.set_evaluation_id(evaluation_id(dice.below(8)).raw());
    for (std::uint32_t i = dice.below(4); i > 0; --i) {
        schema::NodeAllocations& node = *plan.add_placements();
        schema::Allocation allocation = make_allocation(dice.below(12), job_id, dice.below(3));
        if (dice.below(2) == 0) allocation.set_deployment_id(deployment_id(dice.below(3)).raw());
        if (dice.below(3) == 0) {
            allocation.set_previous_allocation(allocation_id(dice.below(12)).raw());
        }
        AllocationPtr stored = state.view().allocation(to_uuid(allocation.id()));
        if (stored) allocation.set_job_id(std::string{stored->body.job_id()});
        *node.add_allocations() = allocation;
    }
    if (dice.below(3) == 0) add_batch(dice, plan, job_id);
    for (std::uint32_t i = dice.below(2); i > 0; --i) {
        schema::Allocation& stop = *plan.add_stops()->add_allocations();
        stop.set_id(allocation_id(dice.below(12)).raw());
        stop.set_client_status(dice.one_of({"", "lost", "unknown"}));
    }
    if (dice.below(3) == 0) {
        schema::Deployment& deployment = *plan.mutable_deployment();
        deployment.set_id(deployment_id(dice.below(3)).raw());
        deployment.set_namespace_("default");
        const DeploymentPtr stored = state.view().deployment(to_uuid(deployment.id()));
        deployment.set_job_id(stored ? stored->job_id() : job_id);
        deployment.set_status("running");
        deployment.add_task_groups()->set_group("web");
    }
    return entry;
}

// Often names a job that was registered again or is still running.
schema::Entry reaping_of_a_job(Dice& dice, const State& state) {
    schema::Entry entry;
    const std::string id = dice.one_of({"a", "b", "a/1", "a/2", "a/3"});
    schema::UnusedJob& unused = *entry.mutable_reap()->add_jobs();
    unused.set_namespace_("default");
    unused.set_job_id(id);
    const JobPtr job = state.view().job(job_key(id));
    if (job) unused.set_job_modify_index(job->job_modify_index() - dice.below(2));
    return entry;
}

std::string instance_id(std::uint32_t allocation) {
    return schema::instance_id_prefix(allocation_id(allocation)) + "1";
}

schema::Entry random_csi_report(Dice& dice) {
    schema::Entry entry;
    entry.mutable_change_csi()->mutable_report()->set_node_id(node_id(dice.below(3)).raw());
    entry.mutable_change_csi()->mutable_report()->set_replaces_plugins(true);
    return entry;
}

schema::Entry random_volume_change(Dice& dice, const State& state) {
    schema::Entry entry;
    schema::HostVolumeChange& change = *entry.mutable_change_host_volume();
    const StateView view = state.view();
    const Uuid id = allocation_id(dice.below(2));
    const auto stored = view.find<HostVolumes>(id);
    if (!stored) {
        change.mutable_create()->set_id(id.raw());
        change.mutable_create()->set_namespace_("default");
        change.mutable_create()->set_name(dice.one_of({"x", "y"}));
        for (const auto& node : view.nodes()) change.add_candidates(node->id());
    } else if (dice.below(3) == 0) {
        change.mutable_remove()->set_volume_id(id.raw());
        change.mutable_remove()->set_force(dice.below(2) == 0);
    } else {
        change.mutable_report()->set_node_id(stored->node_id());
        schema::HostVolumeReport& report = *change.mutable_report()->add_reports();
        report.set_volume_id(id.raw());
        report.set_modify_index(stored->modify_index());
        report.set_error(dice.one_of({"", "", "broken"}));
        report.set_is_ready(report.error().empty());
    }
    return entry;
}

// Prefers an allocation that exists.
schema::Entry random_service_report(Dice& dice, const State& state) {
    std::uint32_t number = dice.below(12);
    for (int i = 0; i < 12 && !state.view().allocation(allocation_id(number)); ++i)
        number = (number + 1) % 12;
    schema::Entry entry;
    auto& report = *entry.mutable_update_allocations()->add_allocations();
    report.set_id(allocation_id(number).raw());
    report.set_client_status("running");
    schema::ServiceReport& services = *report.mutable_service_report();
    services.set_sequence(state.view().applied_index() + dice.below(9));
    services.set_restart_wish(dice.below(3));
    if (dice.below(4) == 0) return entry;
    schema::ServiceRegistration& instance = *services.add_instances();
    instance.set_id(instance_id(number));
    instance.set_service_name(dice.one_of({"x", "y"}));
    instance.set_health(static_cast<schema::ServiceRegistration::Health>(dice.below(5)));
    return entry;
}

// Adds scaling policies to the job's group and task, and a scaling event.
void scale(Dice& dice, schema::JobRegistration& registration) {
    schema::TaskGroup& group = *registration.mutable_job()->mutable_task_groups(0);
    group.mutable_scaling()->set_type("horizontal");
    group.mutable_scaling()->set_max(dice.below(5));
    if (dice.below(2) == 0)
        group.mutable_tasks(0)->add_scaling_policies()->set_type("vertical_cpu");
    registration.mutable_scaling()->set_group("web");
    registration.mutable_scaling()->mutable_event()->set_count(group.count());
}

schema::Entry random_fence(Dice& dice) {
    schema::Entry entry;
    schema::NodeFence& fence = *entry.mutable_fence_node();
    fence.set_node_id(node_id(dice.below(3)).raw());
    fence.set_evidence(static_cast<schema::NodeFence::Evidence>(dice.below(3)));
    auto& one = *fence.mutable_allocations()->add_transitions();
    one.set_allocation_id(allocation_id(dice.below(12)).raw());
    one.mutable_transition()->set_fenced(true);
    return entry;
}

// Returns the entries up to `level` whose body is a row with a name, and the name of one to remove.
schema::OneofFields changes_by_name(std::uint32_t level) {
    schema::OneofFields entries = schema::entry_fields();
    std::erase_if(entries, [&](const auto* entry) {
        const auto& body = *entry->message_type();
        const auto* const row = body.field_count() == 2 ? body.field(0)->message_type() : nullptr;
        return row == nullptr || row->FindFieldByName("name") == nullptr ||
               body.field(1)->name() != "remove" ||
               body.field(1)->type() != google::protobuf::FieldDescriptor::TYPE_STRING ||
               level_of_entry_type(static_cast<std::uint32_t>(entry->number())) > level;
    });
    return entries;
}

schema::Entry random_move(Dice& dice) {
    schema::Entry entry;
    schema::RebalanceChange& change = *entry.mutable_change_rebalance();
    change.set_kind(static_cast<schema::RebalanceChange::Kind>(dice.below(3)));
    schema::Move& move = *change.add_moves();
    move.set_id(allocation_id(dice.below(12)).raw());
    move.set_status(dice.below(2) == 0 ? "moving" : "complete");
    return entry;
}

}  // namespace

schema::Entry random_name(Dice& dice, std::uint32_t level) {
    const schema::OneofFields kinds = changes_by_name(level);
    const auto* const kind = kinds.at(dice.below(static_cast<std::uint32_t>(kinds.size())));
    schema::Entry entry;
    google::protobuf::Message* holder =
        schema::Entry::GetReflection()->MutableMessage(&entry, kind);
    const auto* field = kind->message_type()->field(static_cast<int>(dice.below(2)));
    if (field->message_type() != nullptr) {
        holder = holder->GetReflection()->MutableMessage(holder, field);
        field = field->message_type()->FindFieldByName("name");
    }
    holder->GetReflection()->SetString(holder, field, dice.one_of({"x", "y"}));
    return entry;
}

schema::Entry random_entry(Dice& dice, const State& state) {
    schema::Entry entry;
    switch (dice.below(19)) {
        case 0:
            *entry.mutable_register_job()->mutable_job() =
                make_job(dice.job(), static_cast<int>(dice.below(4)));
            entry.mutable_register_job()
                ->mutable_job()
                ->mutable_task_groups(0)
                ->add_services()
                ->set_provider("nomad");
            // A child job that is registered again keeps its parent, as real drafts ensure.
            if (entry.register_job().job().id().starts_with("a/")) {
                entry.mutable_register_job()->mutable_job()->set_parent_id("a");
            }
            if (dice.below(2) == 0) {
                entry.mutable_register_job()->set_periodic_launch_ns(1 + dice.below(99));
            }
            if (dice.below(2) == 0) scale(dice, *entry.mutable_register_job());
            if (dice.below(2) == 0) {
                entry.mutable_register_job()->mutable_submission()->set_source("job {}");
            }
            break;
        case 10: {
            auto& change = *entry.mutable_change_node_drain();
            change.set_node_id(node_id(dice.below(3)).raw());
            change.set_updated_at_ns(1 + dice.below(99));
            change.set_mark_eligible(dice.below(2) == 0);
            if (dice.below(2) == 0) {
                change.mutable_strategy()->set_deadline(dice.below(99));
            } else {
                change.set_outcome(dice.one_of({"complete", "canceled"}));
            }
            break;
        }
        case 11:
            entry.mutable_change_scheduler_configuration()
                ->mutable_configuration()
                ->set_scheduler_algorithm(dice.one_of({"binpack", "spread"}));
            break;
        case 12: {
            schema::Job child = make_job("a/" + dice.one_of({"1", "2", "3"}));
            child.set_parent_id("a");
            child.set_dispatched(dice.below(2) == 0);
            child.set_dispatch_idempotency_token(dice.one_of({"", "x", "y"}));
            *entry.mutable_register_job()->mutable_job() = child;
            break;
        }
        case 13: {
            auto& tagging = *entry.mutable_tag_job_version();
            tagging.set_namespace_("default");
            tagging.set_job_id(dice.job());
            tagging.set_version(dice.below(3));
            if (dice.below(3) == 0) {
                tagging.set_remove(dice.one_of({"x", "y"}));
            } else {
                tagging.mutable_tag()->set_name(dice.one_of({"x", "y"}));
            }
            break;
        }
        case 14:
            entry.mutable_reconcile_summaries();
            break;
        case 15:
            entry = reaping_of_a_job(dice, state);
            break;
        case 16:
            return random_name(dice);
        case 18:
            entry.mutable_note_scaling()->set_namespace_("default");
            entry.mutable_note_scaling()->set_job_id(dice.job());
            entry.mutable_note_scaling()->set_group(dice.one_of({"web", "nobody"}));
            entry.mutable_note_scaling()->mutable_event()->set_message("noted");
            break;
        case 1:
            entry.mutable_deregister_job()->set_namespace_("default");
            entry.mutable_deregister_job()->set_job_id(dice.job());
            entry.mutable_deregister_job()->set_purge(dice.below(2) == 0);
            break;
        case 2:
            entry.mutable_register_node()->mutable_node()->set_id(node_id(dice.below(3)).raw());
            schema::set_attributes(*entry.mutable_register_node()->mutable_node(),
                                   {{schema::volume_plugin_attribute("mkdir"), "1"}});
            break;
        case 3: {
            auto& change = *entry.mutable_change_node_status();
            change.set_node_id(node_id(dice.below(3)).raw());
            change.set_status(dice.one_of({"ready", "down", "disconnected", "initializing"}));
            break;
        }
        case 4: {
            schema::Evaluation& evaluation = *entry.mutable_upsert_evaluations()->add_evaluations();
            evaluation = make_evaluation(dice.below(8), dice.job(),
                                         dice.one_of({"pending", "blocked", "complete", "failed"}));
            const EvaluationPtr stored = state.view().evaluation(to_uuid(evaluation.id()));
            if (stored) evaluation.set_job_id(stored->job_id());
            break;
        }
        case 5: {
            auto& reap = *entry.mutable_reap();
            reap.add_evaluation_ids(evaluation_id(dice.below(8)).raw());
            reap.add_allocation_ids(allocation_id(dice.below(12)).raw());
            reap.add_deployment_ids(deployment_id(dice.below(3)).raw());
            break;
        }
        case 6: {
            auto& status = *entry.mutable_change_deployment()->mutable_status();
            status.set_deployment_id(deployment_id(dice.below(3)).raw());
            status.set_status(dice.one_of({"running", "paused", "failed", "successful"}));
            break;
        }
        case 7: {
            auto& report = *entry.mutable_update_allocations()->add_allocations();
            report.set_id(allocation_id(dice.below(12)).raw());
            report.set_client_status(dice.one_of({"running", "complete", "failed", "pending"}));
            if (dice.below(2) == 0) {
                report.mutable_deployment_status()->set_healthy(dice.below(2) == 0);
            }
            break;
        }
        default:
            return random_plan(dice, state);
    }
    return entry;
}

schema::Entry entry_of_any_kind(Dice& dice, const State& state) {
    schema::Entry entry;
    switch (dice.below(38)) {
        case 0: {
            auto& change = *entry.mutable_change_node_eligibility();
            change.set_node_id(node_id(dice.below(3)).raw());
            change.set_eligibility(dice.one_of({"eligible", "ineligible"}));
            return entry;
        }
        case 1: {
            auto& one = *entry.mutable_transition_allocations()->add_transitions();
            one.set_allocation_id(allocation_id(dice.below(12)).raw());
            one.mutable_transition()->set_migrate(true);
            return entry;
        }
        case 2:
            entry.mutable_register_server()->mutable_server()->set_raft_id(1 + dice.below(3));
            entry.mutable_register_server()->set_remove(dice.below(3) == 0);
            return entry;
        case 3: {
            auto& change = *entry.mutable_change_job_stability();
            change.set_namespace_("default");
            change.set_job_id(dice.job());
            change.set_version(dice.below(3));
            change.set_stable(dice.below(2) == 0);
            return entry;
        }
        case 4:
            entry.mutable_rehearse();
            return entry;
        case 5:
            entry.mutable_note_departure()->set_raft_id(1 + dice.below(3));
            entry.mutable_note_departure()->set_departure(schema::LEFT);
            return entry;
        case 6:
            entry.mutable_change_feature_level()->set_level(1 + dice.below(3));
            return entry;
        case 7:
            entry.mutable_stage_restoration()->set_number(dice.below(2));
            entry.mutable_stage_restoration()->mutable_part()->add_sections()->set_name("jobs");
            return entry;
        case 8:
        case 9:
        case 10:
            *entry.mutable_change_acl() = random_acl_change(dice);
            return entry;
        case 11:
        case 12:
            *entry.mutable_change_variable() = random_variable_change(dice);
            return entry;
        case 13:
            *entry.mutable_change_root_key() = random_root_key_change(dice);
            return entry;
        case 14:
            entry.mutable_remove_service()->set_namespace_("default");
            entry.mutable_remove_service()->set_service_name(dice.one_of({"x", "y"}));
            entry.mutable_remove_service()->set_id(instance_id(dice.below(12)));
            return entry;
        case 19:
            entry.mutable_purge_node()->set_node_id(node_id(dice.below(3)).raw());
            return entry;
        case 20:
            if (dice.below(2) == 0) return random_fence(dice);
            entry.mutable_change_autopilot()->set_enforce_index(dice.below(2) == 0);
            return entry;
        case 21:
            entry.mutable_restart_job()->set_namespace_("default");
            entry.mutable_restart_job()->set_job_id(dice.job());
            entry.mutable_restart_job()->set_cancel(dice.below(3) == 0);
            return entry;
        case 22:
            if (dice.below(5) == 0) return random_csi_report(dice);
            if (dice.below(4) != 0) return random_volume_change(dice, state);
            entry.mutable_change_region()->mutable_rows()->add_policies()->set_name(dice.job());
            return entry;
        case 15:
        case 16:
        case 17:
        case 18:
            return random_service_report(dice, state);
        default:
            if (dice.below(8) != 0) return random_entry(dice, state);
            return dice.below(2) == 0 ? random_move(dice) : random_name(dice, newest_level);
    }
}

}  // namespace drover::state::testing
