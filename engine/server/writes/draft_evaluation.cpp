// Requests about evaluations. See draft.hpp.
#include "engine/control/watchers/garbage.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/server/writes/writes.hpp"

namespace drover::server {
namespace {

// Whoever works on an evaluation must not have it taken away.
Result<void> check_paused(const state::StateView& view) {
    const auto& set = view.scheduler_configuration();
    if (set != nullptr && set->pause_eval_broker()) return {};
    return fail(Errc::conflict,
                "eval broker is enabled; eval broker must be paused to delete evals");
}

Result<Draft> draft_delete_evaluations(const DraftContext& context) {
    const auto& request = context.request.delete_evaluations();
    if (auto paused = check_paused(context.view); !paused) return tl::unexpected{paused.error()};
    if (request.evaluation_ids_size() > control::garbage_ids_max) {
        return fail(Errc::invalid_argument,
                    "EvalIDs has " + std::to_string(request.evaluation_ids_size()) +
                        " ids; name at most " + std::to_string(control::garbage_ids_max) +
                        " at a time");
    }
    auto entry = entry_for(context);
    auto& ids = *entry->mutable_reap()->mutable_evaluation_ids();
    for (const std::string& raw : request.evaluation_ids()) {
        const Uuid id = state::to_uuid(raw);
        const state::EvaluationPtr stored = context.view.evaluation(id);
        const bool goes =
            stored && control::is_dispensable(context.view, *stored, context.mint.wall);
        if (goes) *ids.Add() = raw;
        if (goes || request.skip_needed()) continue;
        if (!stored) return fail(Errc::not_found, "eval not found: " + id.text());
        return fail(Errc::conflict,
                    "eval " + id.text() + " is not safe to delete: job \"" + stored->job_id() +
                        "\" has allocations by it that run, or that may be placed anew");
    }
    if (ids.empty()) return Draft{nullptr};
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> evaluation_writes() {
    static constexpr std::array table{
        Write{schema::Request::kUpdateDeployment, AppliedView{}, draft_update_deployment,
              fill_deployment_response},
        Write{schema::Request::kDeleteEvaluations, AppliedView{}, draft_delete_evaluations,
              [](const AppliedWrite& written) {
                  written.response.mutable_evaluations_deleted()->set_count(
                      static_cast<std::uint64_t>(written.entry.reap().evaluation_ids_size()));
              }},
    };
    return table;
}

}  // namespace drover::server
