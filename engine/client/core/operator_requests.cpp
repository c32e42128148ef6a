// Passes an operator's request to its allocation, and answers it.
#include <optional>
#include <utility>

#include "engine/client/allocation/allocation_requests.hpp"
#include "engine/client/core/core.hpp"

namespace drover::client {
namespace {

tl::unexpected<Error> not_here(const Uuid& allocation) {
    return fail(Errc::not_found, "this node does not run allocation " + allocation.text());
}

}  // namespace

void Client::Core::on(const RestartAsked& request, Turn& turn) {
    auto* runner = touch(request.allocation);
    const Result<void> done =
        runner != nullptr ? restart_tasks(*runner, request, turn) : not_here(request.allocation);
    turn.ask(Answer{request.ask, done ? std::optional<Error>{} : done.error()});
}

void Client::Core::on(const SignalAsked& request, Turn& turn) {
    auto* runner = touch(request.allocation);
    auto effect = runner != nullptr ? signal_tasks(*runner, request, turn)
                                    : Result<SignalTasks>{not_here(request.allocation)};
    if (effect) {
        turn.ask(std::move(*effect));
    } else {
        turn.ask(Answer{request.ask, effect.error()});
    }
}

void Client::Core::on(const HoursAsked& request, Turn& turn) {
    auto* runner = touch(request.allocation);
    const Result<void> done = runner != nullptr ? override_schedule(*runner, request, turn)
                                                : not_here(request.allocation);
    turn.ask(Answer{request.ask, done ? std::optional<Error>{} : done.error()});
}

}  // namespace drover::client
