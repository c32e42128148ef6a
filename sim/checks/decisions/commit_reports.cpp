// Judges whether the stored allocations say what plans and nodes have said. See commit.hpp.
#include <algorithm>

#include "engine/state/features.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/plan_checker.hpp"
#include "sim/model/access/messages.hpp"

namespace drover::sim {
namespace {

using model::access::are_equal;

bool has_same_states(const schema::Allocation& one, const schema::Allocation& other) {
    return std::ranges::equal(one.task_states(), other.task_states(),
                              [](const auto& a, const auto& b) { return are_equal(a, b); });
}

bool has_its_times(const schema::TaskState& task) {
    return (task.state() == "dead") == (task.finished_at() != 0) &&
           (task.state() != "running" || task.started_at() != 0);
}

class AllocationWrite {
public:
    AllocationWrite(const Commit& commit, const schema::Allocation& written)
        : commit_{commit},
          written_{written},
          was_{stored_in(commit.before)},
          now_{stored_in(commit.after)} {}

    void check_report() const {
        if (!was_ || !now_ || was_ == now_) return;
        require(now_->client_status() == written_.client_status() &&
                    now_->client_description() == written_.client_description() &&
                    has_same_states(*now_, written_),
                "differs from its node's report");
        require(written_.report_sequence() == 0 ||
                    now_->report_sequence() == written_.report_sequence(),
                "lacks the sequence number of its report");
        const auto is_dead = [](const schema::TaskState& task) { return task.state() == "dead"; };
        require(now_->client_status() != "complete" ||
                    std::ranges::all_of(now_->task_states(), is_dead),
                "is complete, although a task has not ended");
        require(!written_.has_network_status() ||
                    now_->network_status().address() == written_.network_status().address(),
                "lacks the reported address");
        require(now_->desired_status() == was_->desired_status() &&
                    now_->deployment_status().canary() == was_->deployment_status().canary(),
                "takes the servers' fields from a report");
        require(std::ranges::all_of(written_.task_states(), has_its_times) || lacks_record(),
                "has a task whose state contradicts its times");
        const schema::CheckResults& results = written_.check_results();
        require(!written_.has_check_results() ||
                    (results.since() != 0 && results.pass() == results.failing().empty()),
                "does not say since when its checks pass, or which one fails");
        require(!has_begun_to_pass() || results.has_passed(),
                "forgets that its checks have passed");
        require(std::ranges::all_of(written_.task_states(),
                                    [&](const auto& task) { return has_true_holders(task); }),
                "waits for an allocation that it does not replace");
        require(has_reported_checks(), "lacks the reported results of its checks");
        require(now_->modify_time() == (written_.modify_time() != 0 ? written_.modify_time()
                                                                    : commit_.entry.wall_ns()),
                "has a wrong modify time");
    }

    void check_placement() const {
        if (!now_ || was_ == now_) return;
        require(now_->alloc_modify_index() == index(), "is not sent to its node");
        require(now_->name() == written_.name() && now_->node_id() == written_.node_id() &&
                    now_->job_version() == written_.job_version() &&
                    now_->deployment_id() == written_.deployment_id() &&
                    now_->previous_allocation() == written_.previous_allocation() &&
                    now_->followup_eval_id() == written_.followup_eval_id(),
                "differs from its plan");
        require(now_->allocated_resources().SerializeAsString() ==
                    written_.allocated_resources().SerializeAsString(),
                "has other resources than in its plan");
        require(now_->modify_time() == commit_.entry.wall_ns(), "has a wrong modify time");
        check_fields(commit_, was_.get(), *now_);
        if (was_) return check_kept();
        const state::NodePtr node = commit_.after.node(state::to_uuid(now_->node_id()));
        require(now_->create_index() == index() &&
                    now_->create_time() == (written_.create_time() != 0 ? written_.create_time()
                                                                        : commit_.entry.wall_ns()),
                "has a wrong create index or time");
        require(are_equal(now_->metrics(), written_.metrics()) &&
                    are_equal(now_->reschedule_tracker(), written_.reschedule_tracker()),
                "has other metrics or reschedule events than in its plan");
        require(now_->desired_status() == "run" && now_->client_status() == "pending",
                "does not begin as pending");
        require(node && node->name() == now_->node_name() &&
                    now_->eval_id() == commit_.entry.apply_plan().plan().evaluation_id(),
                "does not name its node and its evaluation");
    }

    void check_stop() const {
        if (!was_ || !now_ || was_ == now_) return;
        require(now_->desired_status() != "run" && !now_->desired_description().empty(),
                "is not stopped with a reason");
        require(now_->alloc_modify_index() == index(), "is not sent to its node");
        require(now_->modify_time() == commit_.entry.wall_ns(), "has a wrong modify time");
        require(now_->desired_status() != "evict" || !now_->preempted_by_allocation().empty(),
                "does not name its preemptor");
        require(now_->client_status() != "lost" || was_->client_status() == "lost" ||
                    now_->alloc_states_size() > was_->alloc_states_size(),
                "is lost without a record of the time");
        check_fields(commit_, was_.get(), *now_);
        check_kept();
    }

private:
    // The node cannot know when a task has ended if its record is gone or damaged.
    [[nodiscard]] bool lacks_record() const {
        return written_.client_status() == "lost" ||
               commit_.world.node_with_id(state::to_uuid(now_->node_id()))
                   .disk.has_damaged(state::to_uuid(now_->id()));
    }

    // A task without a process has no checks, so they also stop failing when it ends.
    [[nodiscard]] bool has_begun_to_pass() const {
        const auto runs = [](const schema::TaskState& task) {
            return task.state() == "running" && task.events().rbegin()->type() == "Started";
        };
        return written_.check_results().pass() && !was_->check_results().failing().empty() &&
               now_->desired_status() == "run" && std::ranges::all_of(written_.task_states(), runs);
    }

    // A start also waits for a port, a name or a volume, but the event then says so.
    [[nodiscard]] bool has_true_holders(const schema::TaskState& task) const {
        return std::ranges::all_of(task.events(), [&](const schema::TaskEvent& event) {
            if (event.type() != "Waiting" || !event.message().ends_with(" to end")) return true;
            const NodeProcess& node = commit_.world.node_with_id(state::to_uuid(now_->node_id()));
            const Uuid holder =
                Uuid::from_text(model::access::as_map(event.details())["holder"]).value_or(Uuid{});
            return holder.raw() == now_->previous_allocation() ||
                   std::ranges::count(now_->preempted_allocations(), holder.raw()) != 0 ||
                   node.disk.has_damaged(holder) || std::ranges::count(node.crashes(), holder) > 1;
        });
    }

    // A restarted agent does not know since when the checks have passed, or whether they ever did.
    [[nodiscard]] bool has_reported_checks() const {
        if (!written_.has_check_results() || commit_.after.feature_level() < state::serving_level)
            return true;
        schema::CheckResults expected = written_.check_results();
        const schema::CheckResults& earlier = was_->check_results();
        if (earlier.has_passed()) expected.set_has_passed(true);
        if (was_->has_check_results() && earlier.pass() == expected.pass())
            expected.set_since(earlier.since());
        return now_->has_check_results() && are_equal(now_->check_results(), expected);
    }

    void check_kept() const {
        require(now_->create_index() == was_->create_index() &&
                    now_->create_time() == was_->create_time() && now_->name() == was_->name(),
                "loses its name or its age");
        require(has_same_states(*now_, *was_) &&
                    now_->report_sequence() == was_->report_sequence() &&
                    now_->service_sequence() == was_->service_sequence() &&
                    now_->restart_wish() == was_->restart_wish() &&
                    now_->has_check_results() == was_->has_check_results() &&
                    are_equal(now_->check_results(), was_->check_results()) &&
                    are_equal(now_->network_status(), was_->network_status()),
                "loses its node's report to a plan");
        require(now_->client_description() == was_->client_description() ||
                    now_->client_status() == "unknown" || now_->client_status() == "lost",
                "gets another description of its status from a plan");
        require(now_->client_status() == was_->client_status() || now_->desired_status() != "run" ||
                    now_->client_status() == "unknown" || now_->client_status() == "lost",
                "gets another client status from a plan");
    }

    [[nodiscard]] model::Shared<schema::Allocation> stored_in(const state::StateView& view) const {
        const state::AllocationPtr row = view.allocation(state::to_uuid(written_.id()));
        return row ? commit_.world.part<ModelReader>().instance(row).row : nullptr;
    }
    [[nodiscard]] std::uint64_t index() const { return commit_.after.applied_index(); }
    void require(bool holds, const char* violation) const {
        commit_.require("records", holds, now_->name(), violation);
    }

    const Commit& commit_;
    const schema::Allocation& written_;
    model::Shared<schema::Allocation> was_, now_;  // the same if the entry has left it alone
};

}  // namespace

void check_allocation_writes(const Commit& commit) {
    for (const schema::Allocation& report : commit.entry.update_allocations().allocations()) {
        // A turn to restart may change an allocation whose report is outdated.
        const state::AllocationPtr row = commit.after.allocation(state::to_uuid(report.id()));
        if (row && row->body.alloc_modify_index() != commit.after.applied_index())
            AllocationWrite{commit, report}.check_report();
    }
    const schema::Plan& plan = commit.entry.apply_plan().plan();
    for (const schema::Allocation& one : placements_in(plan))
        AllocationWrite{commit, one}.check_placement();
    for (const auto* const nodes : {&plan.stops(), &plan.preemptions()}) {
        for (const schema::NodeAllocations& node : *nodes) {
            for (const schema::Allocation& one : node.allocations())
                AllocationWrite{commit, one}.check_stop();
        }
    }
}

}  // namespace drover::sim
