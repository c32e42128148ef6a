#include "engine/views/waits/wait.hpp"

#include "engine/base/text.hpp"
#include "engine/schema/canonical.hpp"

namespace drover::views {
namespace {

void fill_wait(Wait& wait, WaitSpec spec) {
    constexpr std::size_t reason_bytes_max = 400;
    // The numbers in these commands follow the cluster while the wait stays the same.
    const bool has_numbers = spec.kind == WaitKind::quota || spec.kind == WaitKind::capacity;
    wait.set_kind(std::string{name_of(spec.kind)});
    const std::string identity =
        wait.SerializeAsString() +
        (has_numbers ? spec.remedy.effect : spec.subject + spec.remedy.command);
    wait.set_id(wait.kind() + "-" + std::to_string(schema::hash128(identity, 0).low));
    wait.set_subject(std::move(spec.subject));
    wait.set_reason(clean_text(spec.reason, reason_bytes_max));
    wait.set_since(spec.since.value());
    wait.set_until(spec.until.value());
    wait.set_command(std::move(spec.remedy.command));
    wait.set_effect(std::move(spec.remedy.effect));
    if (spec.holder_node != Uuid{}) wait.set_holder_node_id(spec.holder_node.raw());
}

}  // namespace

Wait allocation_wait(const state::AllocationRow& row, WaitSpec spec) {
    Wait wait;
    wait.set_namespace_(std::string{row.body.namespace_()});
    wait.set_job_id(std::string{row.body.job_id()});
    wait.set_group(std::string{row.body.task_group()});
    wait.set_allocation_id(row.id.raw());
    wait.set_node_id(row.node_id.raw());
    if (spec.subject.empty()) spec.subject = row.body.name();
    if (spec.since == WallTime{}) spec.since = WallTime{row.body.create_time()};
    fill_wait(wait, std::move(spec));
    wait.set_allocations(1);
    return wait;
}

Wait job_wait(const schema::Job& job, std::string_view group, std::int64_t allocations,
              WaitSpec spec) {
    Wait wait;
    wait.set_namespace_(job.namespace_());
    wait.set_job_id(job.id());
    wait.set_group(std::string{group});
    if (spec.subject.empty()) spec.subject = job.id() + (group.empty() ? "" : "." + wait.group());
    if (spec.since == WallTime{}) spec.since = WallTime{job.submit_time()};
    fill_wait(wait, std::move(spec));
    wait.set_allocations(allocations);
    return wait;
}

}  // namespace drover::views
