#include "tests/engine/growth/pipeline.hpp"

#include "engine/jobspec/multiregion.hpp"
#include "engine/regions/gateway.hpp"
#include "engine/scheduler/plan.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/writes/draft.hpp"

namespace drover::growth {
namespace {

constexpr WallTime request_time{1'800'000'000'000'000'000};

// No other region is reachable, so the gateway ends with an error after it has made its copies.
std::string refusal_of_gateway(const state::StateView& view, const schema::Request& request) {
    regions::Gateway gateway{{"global", "other", "", false}, {}, 1};
    const regions::Input input = regions::RequestReceived{
        1, std::make_shared<schema::Request>(request), regions::Origin::user};
    std::vector<regions::Effect> effects;
    gateway.step({}, request_time, view, true, {&input, 1}, effects);
    for (const regions::Effect& effect : effects) {
        const auto* const answer = std::get_if<regions::Respond>(&effect);
        if (answer != nullptr &&
            static_cast<Errc>(answer->response->failure().code()) == Errc::invalid_argument)
            return answer->response->failure().message();
    }
    return {};
}

state::Changes apply_entry(state::State& state, const schema::Entry& entry, Outcome& outcome) {
    state::ApplyResult result = state.apply(state.applied_index() + 1, entry);
    if (result.outcome != state::Applied::done) outcome.refusal = result.error.message;
    state::for_each_kind(
        [&]<class Kind>(Kind) { outcome.rows += std::ssize(result.changes.of<Kind>()); });
    for (const auto& row : result.changes.of<state::Allocations>()) {
        if (row->body.create_index() == state.applied_index()) outcome.placed = row;
    }
    return std::move(result.changes);
}

schema::Entry plan_entry(const state::StateView& view, const schema::Evaluation& evaluation) {
    scheduler::PlanInputs inputs;
    inputs.wall = request_time;
    inputs.seed = view.applied_index();
    scheduler::take_configuration(inputs, view, evaluation);
    schema::SchedulerOutput output = scheduler::plan(view, evaluation, inputs);
    schema::Entry entry;
    entry.set_wall_ns(request_time.value());
    entry.mutable_apply_plan()->mutable_plan()->Swap(output.mutable_plan());
    entry.mutable_apply_plan()->add_evaluations()->Swap(output.mutable_evaluation());
    return entry;
}

}  // namespace

Outcome carry_out(state::State& state, const schema::Request& request, Depth depth) {
    if (const auto valid = schema::check_request_text(request); !valid)
        return {valid.error().message};
    if (regions::needs_gateway(request, "global")) {
        if (std::string why = refusal_of_gateway(state.view(), request); !why.empty()) return {why};
        // The gateway copies a job before any region has validated it.
        const schema::Job& job = request.register_job().job();
        if (job.has_multiregion() && jobspec::find_region(job, "global") == nullptr) return {};
    }
    Prng ids{state.applied_index()};
    const auto drafted = server::draft({state.view(), request, {request_time, ids}});
    if (!drafted) return {drafted.error().message};
    Outcome outcome;
    if (!drafted->entry || depth == Depth::draft) return outcome;
    const state::Changes changes = apply_entry(state, *drafted->entry, outcome);
    for (const auto& evaluation : changes.of<state::Evaluations>()) {
        if (evaluation->status() == "pending")
            apply_entry(state, plan_entry(state.view(), *evaluation), outcome);
    }
    return outcome;
}

}  // namespace drover::growth
