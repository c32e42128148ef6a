// What a verb's action is given, and how it reports the result.
#pragma once

#include <optional>

#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

// One execution of a step, on one of its targets or on the whole cluster. An event that the action
// schedules must not capture it or its step: a swarm's step ends with the call.
struct Invocation {
    World& world;
    const Step& step;
    Endpoint machine{};  // the target, if the step acts on each
    StepProgress::RoundId round{};
    // The newest state, for a request and on a real cluster. It is null if no server runs.
    const state::StateView* view{};

    // The action sets these. A step that never has an effect makes the run vacuous.
    bool has_effect{true};
    bool lacks_target{};  // a selector has matched nothing
    bool is_skipped{};    // a step on the cluster has found nothing to act on, and is not done
    bool is_pending{};    // the action will call Faults::finish_target() for its round later

    [[nodiscard]] bool is_on_node() const { return machine >= world.servers.size(); }
    // The target's number among the servers, or among the nodes.
    [[nodiscard]] std::uint32_t number() const {
        return is_on_node() ? machine - world.endpoint_of_node(0) : machine;
    }
    [[nodiscard]] ServerProcess& server() const { return world.servers[machine]; }
    [[nodiscard]] NodeProcess& node() const { return world.nodes[number()]; }
    [[nodiscard]] Faults& faults() const { return world.part<Faults>(); }

    // These return the keys `for` and `restart` with their usual defaults.
    [[nodiscard]] Duration lasting() const {
        return step.lasting.value_or(std::chrono::seconds{5});
    }
    [[nodiscard]] Duration downtime() const {
        return step.restart.value_or(std::chrono::seconds{1});
    }

    // Schedules the end of the step's effect, if the step has the key `for`.
    void undo_later(Action undo) const {
        if (step.lasting) world.after(*step.lasting, std::move(undo));
    }
    // These look up the step's job and its latest deployment. They skip the step if there is none.
    [[nodiscard]] state::JobPtr find_job() {
        state::JobPtr job = view != nullptr ? view->job(world.key_of(step[job_key])) : nullptr;
        is_skipped = !job;
        return job;
    }
    [[nodiscard]] std::optional<Uuid> find_deployment() {
        const auto latest =
            find_job() ? view->latest_deployment(world.key_of(step[job_key])) : nullptr;
        is_skipped = !latest;
        return latest ? std::optional{state::to_uuid(latest->id())} : std::nullopt;
    }
};

}  // namespace drover::sim
