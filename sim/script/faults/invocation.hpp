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

    // The action sets these, the first three through the functions below. A step that never has an
    // effect makes the run vacuous.
    bool has_effect{true};
    bool is_skipped{};     // a step on the cluster has found nothing to act on, and is not done
    std::string reason{};  // for either of them, as in "the server was down"
    bool lacks_target{};   // a selector has matched nothing
    bool is_pending{};     // the action will call Faults::finish_target() for its round later

    void note_effect(bool is_there, const char* reason_if_not) {
        has_effect = is_there;
        if (!is_there) reason = reason_if_not;
    }
    // Returns the request of a step that sends none.
    std::nullptr_t skip(std::string why) {
        is_skipped = true;
        reason = std::move(why);
        return nullptr;
    }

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
        if (view == nullptr) return skip("no server was running");
        state::JobPtr job = view->job(world.key_of(step[job_key]));
        if (!job) skip("the job " + step[job_key] + " was not registered");
        return job;
    }
    [[nodiscard]] std::optional<Uuid> find_deployment() {
        if (!find_job()) return std::nullopt;
        const auto latest = view->latest_deployment(world.key_of(step[job_key]));
        if (!latest) skip("the job " + step[job_key] + " had no deployment");
        return latest ? std::optional{state::to_uuid(latest->id())} : std::nullopt;
    }
};

}  // namespace drover::sim
