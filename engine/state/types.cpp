// Small conversions between the schema and the state's own vocabulary.
#include "engine/state/types.hpp"

#include <algorithm>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disk_problem.hpp"
#include "engine/schema/objects/resource_amounts.hpp"
#include "engine/state/row_hash.hpp"

namespace drover::state {

namespace {

DesiredStatus desired_status_of(std::string_view text) {
    if (text == "stop") return DesiredStatus::stop;
    if (text == "evict") return DesiredStatus::evict;
    return DesiredStatus::run;
}

ClientStatus client_status_of(std::string_view text) {
    if (text == "running") return ClientStatus::running;
    if (text == "complete") return ClientStatus::complete;
    if (text == "failed") return ClientStatus::failed;
    if (text == "lost") return ClientStatus::lost;
    if (text == "unknown") return ClientStatus::unknown;
    return ClientStatus::pending;
}

}  // namespace

Capacity capacity_of(const schema::Node& node) {
    const schema::ResourceAmounts amounts = schema::allocatable_amounts(node);
    return {amounts.cpu_mhz, amounts.memory_mb, amounts.disk_mb, node.node_max_allocs()};
}

bool ready_for_placement(const schema::Node& node) {
    return node.status() == "ready" && !node.has_drain_strategy() &&
           node.scheduling_eligibility() != "ineligible" && schema::disk_problem(node).empty();
}

Usage usage_of(const schema::Allocation& allocation) {
    return usage_of(allocation.allocated_resources());
}

Usage usage_of(const schema::AllocatedResources& resources) {
    const schema::ResourceAmounts peak = schema::peak_amounts(resources);
    return {peak.cpu_mhz, peak.memory_mb, peak.memory_max_mb, peak.disk_mb, 1};
}

AllocationPtr make_allocation_row(PackedAllocation body, const Usage& usage, JobPtr job) {
    auto row = std::make_shared<AllocationRow>();
    row->id = to_uuid(body.id());
    row->node_id = to_uuid(body.node_id());
    row->desired_status = desired_status_of(body.desired_status());
    row->client_status = client_status_of(body.client_status());
    row->usage = usage;
    row->body = std::move(body);
    row->job = std::move(job);
    return row;
}

AllocationPtr make_allocation_row(const schema::Allocation& body, JobPtr job) {
    return make_allocation_row(PackedAllocation{body}, usage_of(body), std::move(job));
}

JobKey key_of(const schema::Job& job) { return JobKey{job.namespace_(), job.id()}; }

JobKey job_of(const AllocationRow& row) {
    return JobKey{std::string{row.body.namespace_()}, std::string{row.body.job_id()}};
}

AllocationJobKey job_key_of(const AllocationRow& row) {
    return AllocationJobKey{job_of(row), row.body.job_create_index(), row.body.job_version()};
}

AllocationJobKey job_key_of(const schema::Allocation& allocation) {
    return AllocationJobKey{JobKey{allocation.namespace_(), allocation.job_id()},
                            allocation.job_create_index(), allocation.job_version()};
}

Uuid to_uuid(std::string_view raw) { return Uuid::from_raw(raw).value_or(Uuid{}); }

}  // namespace drover::state
