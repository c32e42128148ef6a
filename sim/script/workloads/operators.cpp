#include "sim/script/workloads/operators.hpp"

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration operator_timeout = std::chrono::seconds{8};

// What a request is about: an allocation of the cluster, and its job.
struct Subject {
    std::shared_ptr<const schema::Job> job;
    const schema::Allocation* allocation;
};

std::string id_for(const std::string& field, const schema::Allocation& allocation) {
    if (field.starts_with("node")) return allocation.node_id();
    if (field.starts_with("evaluation")) return allocation.eval_id();
    const bool is_deployed = !allocation.deployment_id().empty();
    return field.starts_with("deployment") && is_deployed ? allocation.deployment_id()
                                                          : allocation.id();
}

// Fills the query by reflection, so that a new kind of query is asked without a change here.
void fill_query(schema::Query& query, int turn, const Subject& subject) {
    using Field = google::protobuf::FieldDescriptor;
    const auto& kinds = *schema::Query::descriptor()->FindOneofByName("kind");
    const Field& field = *kinds.field(turn % kinds.field_count());
    const google::protobuf::Reflection& reflection = *schema::Query::GetReflection();
    if (field.type() == Field::TYPE_BYTES)
        return reflection.SetString(&query, &field, id_for(field.name(), *subject.allocation));
    if (field.type() == Field::TYPE_STRING)
        return reflection.SetString(&query, &field, subject.job->id());
    google::protobuf::Message& body = *reflection.MutableMessage(&query, &field);
    if (const Field* const job = body.GetDescriptor()->FindFieldByName("job_id"))
        body.GetReflection()->SetString(&body, job, subject.job->id());
}

using FillRequest = void (*)(schema::Request&, const Subject&);
constexpr std::array<FillRequest, 10> maintenance_requests{
    [](schema::Request& request, const Subject& subject) {
        request.mutable_evaluate_job()->set_job_id(subject.job->id());
    },
    [](schema::Request& request, const Subject& subject) {
        request.set_evaluate_node(subject.allocation->node_id());
    },
    [](schema::Request& request, const Subject& subject) {
        *request.mutable_plan_job()->mutable_job() = *subject.job;
        request.mutable_plan_job()->set_diff(true);
    },
    [](schema::Request& request, const Subject& subject) {
        request.mutable_stop_allocation()->set_allocation_id(subject.allocation->id());
    },
    [](schema::Request& request, const Subject& subject) {
        request.mutable_set_job_stability()->set_job_id(subject.job->id());
        request.mutable_set_job_stability()->set_version(subject.job->version());
        request.mutable_set_job_stability()->set_stable(true);
    },
    [](schema::Request& request, const Subject& subject) {
        request.mutable_tag_job_version()->set_job_id(subject.job->id());
        request.mutable_tag_job_version()->set_name("v" + std::to_string(subject.job->version()));
    },
    [](schema::Request& request, const Subject& subject) {
        request.set_purge_node(subject.allocation->node_id());
    },
    [](schema::Request& request, const Subject&) { request.mutable_reconcile_summaries(); },
    [](schema::Request& request, const Subject&) { request.mutable_autopilot_health(); },
    [](schema::Request& request, const Subject& subject) {
        request.mutable_remove_service()->set_service_name(subject.job->id());
        request.mutable_remove_service()->set_id("unknown");
    },
};

// An administrator changes the cluster's settings, and overrides the scheduler.
void fill_administration(schema::Request& request, const Subject& subject, Prng& prng) {
    const auto coin = [&] { return prng.chance(1, 2); };
    switch (prng.below(7)) {
        case 0: {
            auto& scheduler =
                *request.mutable_set_scheduler_configuration()->mutable_configuration();
            scheduler.set_scheduler_algorithm(coin() ? "binpack" : "spread");
            scheduler.set_memory_oversubscription_enabled(coin());
            auto& preemption = *scheduler.mutable_preemption_config();
            preemption.set_system_scheduler_enabled(true);
            preemption.set_sys_batch_scheduler_enabled(coin());
            preemption.set_service_scheduler_enabled(coin());
            return preemption.set_batch_scheduler_enabled(coin());
        }
        case 1: {
            auto& autopilot = *request.mutable_change_autopilot()->mutable_configuration();
            autopilot.set_cleanup_dead_servers(coin());
            autopilot.set_last_contact_threshold_ns(Duration{std::chrono::seconds{2}}.count());
            return autopilot.set_max_trailing_logs(prng.between(100, 500));
        }
        case 2:
            request.mutable_evaluate_job()->set_job_id(subject.job->id());
            return request.mutable_evaluate_job()->set_force_reschedule(true);
        case 3:
            request.mutable_stop_allocation()->set_allocation_id(subject.allocation->id());
            return request.mutable_stop_allocation()->set_no_shutdown_delay(coin());
        case 4:
            return request.mutable_transfer_leadership()->set_raft_id(prng.below(4));
        case 5:
            request.mutable_restart_job()->set_job_id(subject.job->id());
            return request.mutable_restart_job()->set_cancel(prng.chance(1, 4));
        default:
            return maintenance_requests.at(prng.below(maintenance_requests.size()))(request,
                                                                                    subject);
    }
}

state::AllocationPtr random_allocation(const World& world, Prng& prng) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return nullptr;
    std::vector<state::AllocationPtr> rows;
    for (const auto& row : server->view().tables().of<state::Allocations>().all()) {
        if (row->job) rows.push_back(row);
    }
    return rows.empty() ? nullptr : rows[prng.below(rows.size())];
}

}  // namespace

Operators::Operators(const Scenario& scenario, const Prng& root) : prng_{root.stream("operators")} {
    for (const ClientLoad& load : scenario.clients) {
        const Client client{load.interval, load.kind == "administrator"};
        if (client.is_administrator || load.kind == "operator")
            clients_.insert(clients_.end(), load.count, client);
    }
}

void Operators::start(World& world) {
    for (const Client client : clients_) act_later(world, client);
}

void Operators::act_later(World& world, Client client) {
    world.after(prng_.between(client.interval / 2, client.interval * 3 / 2),
                [client](World& later) { later.part<Operators>().act(later, client); });
}

void Operators::act(World& world, Client client) {
    if (world.part<Workload>().stopped()) return;
    act_later(world, client);
    const state::AllocationPtr row = random_allocation(world, prng_);
    if (!row || world.part<Workload>().resting()) return;
    const schema::Allocation allocation = row->body.unpack();
    const Subject subject{row->job, &allocation};
    auto request = std::make_shared<schema::Request>();
    request->set_request_id(Uuid::mint(world.wall(), prng_).raw());
    request->set_namespace_(subject.job->namespace_());
    if (client.is_administrator) {
        fill_administration(*request, subject, prng_);
    } else if (prng_.chance(1, 8)) {
        const auto turn = static_cast<std::size_t>(requests_++) % maintenance_requests.size();
        maintenance_requests.at(turn)(*request, subject);
    } else {
        fill_query(*request->mutable_query(), queries_++, subject);
    }
    const auto server = static_cast<std::uint32_t>(prng_.below(world.servers.size()));
    world.requests.ask(world, std::nullopt, server, std::move(request), operator_timeout,
                       [](World& later, const Answer& answer) {
                           if (!answer.response) return;
                           later.marks.add_decision("operator.asked",
                                                    answer.response->has_failure());
                       });
}

}  // namespace drover::sim
