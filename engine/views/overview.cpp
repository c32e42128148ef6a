// The overview: what needs attention, what is changing, and how full the cluster is.
#include "engine/schema/json.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/jobs.hpp"
#include "engine/views/kinds.hpp"
#include "engine/views/nodes.hpp"
#include "engine/views/timeline.hpp"

namespace drover::views {
namespace {

constexpr int shown_problems_max = 30, shown_rows_max = 8;

using StateCounts = std::map<std::string_view, std::int64_t>;

void write_counts(const StateCounts& counts,
                  google::protobuf::RepeatedPtrField<schema::IntPair>& out) {
    for (const auto& [state, count] : counts) {
        schema::IntPair& pair = *out.Add();
        pair.set_key(std::string{state});
        pair.set_value(count);
    }
}

// Keeps the jobs that have been down longest.
void add_down(schema::JobRow row, schema::Overview& out) {
    out.set_down_count(out.down_count() + 1);
    auto& rows = *out.mutable_down();
    *rows.Add() = std::move(row);
    for (int at = rows.size() - 1; at > 0 && rows[at].down_since() < rows[at - 1].down_since();
         --at)
        rows.SwapElements(at, at - 1);
    if (rows.size() > shown_problems_max) rows.RemoveLast();
}

void summarise_jobs(Context& context, CauseSet& problems, schema::Overview& out) {
    JobReader reader{context};
    StateCounts counts;
    int troubled = 0;
    const std::vector<state::JobPtr> jobs = reader.top_level_jobs();
    for (const state::JobPtr& job : jobs) {
        Diagnosis diagnosis = troubled < shown_problems_max ? reader.full_diagnosis(job)
                                                            : reader.quick_diagnosis(job);
        ++counts[diagnosis.state];
        if (!runs_to_completion(*job)) {
            out.set_serving(out.serving() + std::min(diagnosis.serving, diagnosis.desired));
            out.set_desired(out.desired() + diagnosis.desired);
        }
        if (diagnosis.down_since != 0) {
            add_down(reader.row(*job, diagnosis), out);
        } else if (diagnosis.state == "updating" && out.updates_size() < shown_rows_max) {
            *out.add_updates() = reader.row(*job, diagnosis);
        }
        if (diagnosis.causes.problem_count() == 0) continue;
        ++troubled;
        problems.merge(std::move(diagnosis.causes));
    }
    write_counts(counts, *out.mutable_jobs());
    for (const auto* job :
         latest<schema::Job>(jobs, shown_rows_max, &schema::Job::job_modify_index))
        *out.add_changes() = version_event(*job);
}

void summarise_nodes(Context& context, CauseSet& problems, schema::Overview& out) {
    StateCounts counts;
    std::map<std::string_view, schema::PoolCapacity> pools;
    std::map<std::string_view, std::string> unreachable;  // one name for each state
    for (const NodeLoad& load : node_loads(context)) {
        const std::string_view state = load.state();
        ++counts[state];
        if (schema::is_away(*load)) {
            unreachable.try_emplace(state, (*load).name());
            continue;
        }
        if (state == "draining" && out.drains_size() < shown_rows_max)
            *out.add_drains() = load.row();
        schema::PoolCapacity& pool = pools[(*load).node_pool()];
        pool.set_nodes(pool.nodes() + 1);
        load.add_to(*pool.mutable_reserved());
    }
    for (const auto& [state, name] : unreachable) {
        const std::int64_t others = counts.at(state) - 1;
        problems.add(make_cause(
            Cause::FAILING, Cause::NODE_DOWN,
            name + (others == 0 ? " is " : " and " + counted(others, "other node") + " are ") +
                std::string{state}));
    }
    for (auto& [name, pool] : pools)
        (*out.add_pools() = std::move(pool)).set_name(std::string{name});
    write_counts(counts, *out.mutable_nodes());
}

}  // namespace

Result<Json> overview(Context& context) {
    schema::Overview out;
    CauseSet problems;
    summarise_jobs(context, problems, out);
    if (context.may_read_nodes()) summarise_nodes(context, problems, out);
    out.set_problem_count(problems.problem_count());
    for (Cause& cause : problems.sorted(shown_problems_max)) {
        if (cause.severity() != Cause::UPDATING)
            (*out.add_problems() = std::move(cause)).clear_metrics();
    }
    return schema::to_json_value(out);
}

}  // namespace drover::views
