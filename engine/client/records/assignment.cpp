#include "engine/client/records/assignment.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::client {

Result<Assignment> Assignment::check(AllocationPtr allocation, SharedJobPtr job) {
    const auto id = Uuid::from_raw(allocation->id());
    if (!id) {
        return fail(Errc::invalid_argument,
                    "allocation \"" + allocation->name() + "\": its id has " +
                        std::to_string(allocation->id().size()) + " bytes and must have 16");
    }
    const std::string place = "allocation " + id->text() + ": ";
    if (allocation->has_job()) {
        if (!job) job = std::make_shared<const SharedJob>(allocation->job());
        auto alone = std::make_shared<schema::Allocation>(*allocation);
        alone->clear_job();
        allocation = std::move(alone);
    }
    if (!job) {
        return fail(Errc::invalid_argument,
                    place + "its job \"" + allocation->job_id() + "\" was not sent with it");
    }
    Assignment made;
    made.job_ = std::move(job);
    made.id_ = *id;
    made.modify_index_ = allocation->alloc_modify_index();
    made.wants_run_ = allocation->desired_status() == "run";
    made.allocation_ = std::move(allocation);
    if (!made.find_group()) {
        return fail(Errc::invalid_argument,
                    place + "its job has no group \"" + made.allocation_->task_group() + "\"");
    }
    const auto names = made.task_names();
    if (names.empty()) return fail(Errc::invalid_argument, place + "its group has no task");
    const auto twice = std::adjacent_find(names.begin(), names.end());
    if (twice != names.end()) {
        return fail(Errc::invalid_argument, place + "two tasks are named \"" + *twice + "\"");
    }
    return made;
}

bool Assignment::find_group() const {
    auto group = job_->group(allocation_->task_group());
    if (!group) return false;
    group_ = std::make_shared<const schema::TaskGroup>(std::move(*group));
    return true;
}

void Assignment::rest() {
    if (!allocation_) return;
    if (!owner_) {
        owner_ = std::make_shared<const std::string>(allocation_->SerializeAsString());
        bytes_ = *owner_;
    }
    group_.reset();
    allocation_.reset();
}

void Assignment::wake() const {
    if (allocation_) return;
    auto allocation = std::make_shared<schema::Allocation>();
    ENSURE(allocation->ParseFromArray(bytes_.data(), static_cast<int>(bytes_.size())));
    allocation_ = std::move(allocation);
    ENSURE(find_group());
}

std::string Assignment::name() const {
    if (allocation_) return allocation_->name();
    const auto field = schema::find_field(bytes_, schema::Allocation::kNameFieldNumber);
    return std::string{field ? field->bytes : ""};
}

std::vector<std::string> Assignment::task_names() const {
    std::vector<std::string> names;
    for (const auto& task : group().tasks()) names.push_back(task.name());
    std::sort(names.begin(), names.end());
    return names;
}

TaskPtr Assignment::task(const std::string& name) const {
    for (const auto& task : group().tasks()) {
        if (task.name() == name) return {group_, &task};
    }
    ENSURE(false && "the names of tasks were checked");
    return nullptr;
}

bool Assignment::has_network(const schema::AllocNetworkStatus& status) const {
    return allocation()->has_network_status() &&
           allocation()->network_status().SerializeAsString() == status.SerializeAsString();
}

void Assignment::set_network(const schema::AllocNetworkStatus& status) {
    auto changed = std::make_shared<schema::Allocation>(*allocation());
    *changed->mutable_network_status() = status;
    allocation_ = std::move(changed);
    owner_.reset();  // its bytes are others now
    bytes_ = {};
}

bool Assignment::is_stop_forced() const { return allocation()->desired_transition().force(); }

// A migration waits for the scheduler, whose plan also places the replacement.
bool Assignment::must_stop() const {
    if (!wants_run()) return true;
    const schema::DesiredTransition& transition = allocation()->desired_transition();
    return transition.force() &&
           (!transition.migrate() || allocation()->client_status() == "failed");
}

bool Assignment::skips_shutdown_delay() const {
    const schema::DesiredTransition& transition = allocation()->desired_transition();
    return transition.no_shutdown_delay() || transition.fenced();
}

bool Assignment::runs_to_completion() const {
    return job_->type() == "batch" || job_->type() == "sysbatch";
}

schema::Allocation report_on(const schema::Allocation& allocation,
                             const std::string& client_status) {
    schema::Allocation report;
    report.set_id(allocation.id());
    report.set_namespace_(allocation.namespace_());
    report.set_node_id(allocation.node_id());
    report.set_job_id(allocation.job_id());
    report.set_task_group(allocation.task_group());
    report.set_client_status(client_status);
    return report;
}

}  // namespace drover::client
