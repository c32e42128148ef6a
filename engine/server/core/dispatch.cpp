// Hands each request to the part that acts on it next: on arrival, on a retry, after its read
// index, and when its timer fires. members/routing.hpp decides where a request goes.
#include <utility>

#include "engine/jobspec/bounds.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/core/forwarding.hpp"
#include "engine/server/core/hand_over.hpp"
#include "engine/server/members/routing.hpp"

namespace drover::server {

void Server::Core::accept(StepContext& step, Origin origin, RequestPtr request) {
    if (const auto key = requests_.accept(step, origin, std::move(request))) route(step, *key);
}

void Server::Core::route(StepContext& step, RequestKey key) {
    Route route = route_of(requests_.at(key), group(), leadership_.has_value());
    const bool acts = route.way != Route::Way::refuse && route.way != Route::Way::hold;
    if (acts && is_write(*requests_.at(key).request) && !access_.admit_write(step, requests_, key))
        return;
    switch (route.way) {
        case Route::Way::refuse:
            return requests_.refuse(step, key, std::move(*route.why));
        case Route::Way::stale_read:
            return finish_read(step, key);
        case Route::Way::read:
            return requests_.ask_read_index(step, key);
        case Route::Way::write:
            return execute_write(step, requests_, *leadership_, key);
        case Route::Way::hand_over:
            return hand_over(step, requests_, key);
        case Route::Way::name_leader:
            return tell_leader(step, requests_, key);
        case Route::Way::pass_on:
            return forward(step, requests_.table(), key, route.to);
        case Route::Way::forward_to_member:
            return forward_from_outside(step, requests_.table(), key, route.to);
        case Route::Way::hold:
            return requests_.hold(step, key, std::move(route.why));
    }
}

void Server::Core::retry_held(StepContext& step) {
    for (const RequestKey key : requests_.table().in_phase(Phase::held)) route(step, key);
}

void Server::Core::expire(StepContext& step, RequestKey key) {
    if (requests_.table().is(key, Phase::parked)) {
        if (access_.admit_read(step, requests_, key)) reads_.answer_query(step, requests_, key);
    } else if (requests_.expire(step, key)) {
        route(step, key);
    }
}

// Finishes the reads whose index is applied, and those that a change has woken.
void Server::Core::finish_reads(StepContext& step) {
    while (const auto key = requests_.take_caught_up(step)) finish_read(step, *key);
    for (const RequestKey key : requests_.parked().take_woken()) {
        if (requests_.table().is(key, Phase::parked)) finish_read(step, key);
    }
}

void Server::Core::finish_read(StepContext& step, RequestKey key) {
    Pending& pending = requests_.at(key);
    if (is_write(*pending.request)) {  // it has waited to be authorised or drafted again
        pending.has_caught_up = true;
        requests_.table().move(key, Phase::held);
        return route(step, key);
    }
    if (!access_.admit_read(step, requests_, key)) return;
    if (auto within = jobspec::check_bounds(*pending.request); !within)
        return requests_.refuse(step, key, std::move(within.error()));
    if (pending.request->has_plan_job()) return planning_.plan_job(step, requests_, key);
    if (pending.request->query().has_gauges()) return answer_gauges(step, key);
    reads_.serve(step, requests_, key);
}

}  // namespace drover::server
