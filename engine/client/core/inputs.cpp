// Routes each input to the part that it is for, and passes on what other parts must learn from it.
#include <concepts>
#include <optional>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/client/allocation/allocation_requests.hpp"
#include "engine/client/core/core.hpp"
#include "engine/client/records/quarantine.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::client {
namespace {

template <class Event, class... Events>
concept OneOf = (std::same_as<Event, Events> || ...);

// Returns the allocation to which a crash in the handling of this input is attributed.
template <class Event>
std::optional<Uuid> allocation_in(const Event& input) {
    if constexpr (requires { input.key.allocation; }) {
        return input.key.allocation;
    } else if constexpr (requires { input.allocation; }) {
        return input.allocation;
    } else {
        return std::nullopt;
    }
}

}  // namespace

template <class Event>
void Client::Core::on_task(const Event& input, Turn& turn) {
    if constexpr (OneOf<Event, TaskStarted, TaskRecovered>) {
        volumes_.note_running_task(input.key.allocation);
        csi_.note_running(input.key, std::same_as<Event, TaskRecovered>, turn.now);
    }
    if (auto* runner = runners_.edit(input.key.allocation)) runner->on_task(input, turn);
    // Only the servers know whether a lost task is still wanted, and they may have said so before
    // its driver answered.
    if constexpr (std::same_as<Event, TaskRecoveryFailed>) watch_.ask_anew(turn.now);
}

// Every arm names its inputs, so a new input does not compile until it has a route.
void Client::Core::dispatch(const Input& any, Turn& turn) {
    const Match route{
        [](const TimePassed&) {},
        [&](const OneOf<ResponseReceived, RequestFailed, AbandonClusterAsked> auto& input) {
            on(input, turn);
        },
        [&](const NodeChanged&) {
            registration_.renew(turn.now);
            runners_.touch_with_services();
        },
        [&](const OneOf<GroundPrepared, GroundFailed> auto& input) {
            if (auto* runner = runners_.edit(input.allocation)) runner->on(input, turn);
        },
        [&](const OneOf<SetupStepEnded, TaskStarted, TaskStartFailed, TaskRecovered,
                        TaskRecoveryFailed, TaskProgress, TaskFilesChanged, ScriptEnded, TaskExited,
                        TaskDestroyed> auto& input) { on_task(input, turn); },
        [&](const OneOf<IdentityFetched, IdentityFetchFailed> auto& input) {
            input.key.task.empty() ? identity_.on(input, turn) : on_task(input, turn);
        },
        [&](const OneOf<RestartAsked, SignalAsked, HoursAsked> auto& input) {
            serve_request(input, runners_.edit(input.allocation), turn);
        },
        [&](const OneOf<StateWritten, StateWriteFailed, DiskSpaceMeasured> auto& input) {
            disk_.on(input, runners_, turn);
            if (disk_.take_change()) registration_.renew(turn.now);
        },
        [&](const NetworkEnded& input) {
            cleanups_.on(input);
            runners_.touch(input.allocation);
            runners_.touch_awaiting_disk();
        },
        [&](const GroundDestroyed& input) {
            cleanups_.on(input);
            runners_.touch_awaiting_disk();
        },
        [&](const DisksMeasured& input) { check_disk_use(input, runners_, retention(), turn); },
        [&](const GarbageAsked& input) { garbage_.on(input, runners_, retention(), turn); },
        [&](const ProbeEnded& input) { runners_.on(input, turn); },
        [&](const NodeIdentityAsked& input) { identity_.on(input, turn); },
        [&](const VolumePluginEnded& input) { volumes_.on(input, turn); },
        [&](const CsiCallEnded& input) { csi_.on(input, turn); },
        [&](const PluginObserved& input) { plugins_.on(input, turn); },
        [&](const OneOf<DataFetched, DataFetchFailed, DataProgress> auto& input) {
            data_moves_.on(input, turn);
        },
    };
    const auto take = [&](const auto& input) {
        const CrashScope scope{turn.config, allocation_in(input)};
        route(input);
    };
    std::visit(take, any);
}

// Each part recognizes the tickets of its own requests.
void Client::Core::on(const ResponseReceived& input, Turn& turn) {
    if (on_registration(input, turn)) return;
    if (levels_.on(input, turn)) {
        if (levels_.jobs_apart() && !turn.jobs_apart) store_jobs_apart(turn);
        return;
    }
    if (data_moves_.on(input, turn) || volumes_.on(input, turn)) return;
    if (handovers_.on(input, turn) || csi_.on(input, turn)) return;
    switch (watch_.on(input, turn)) {
        case AllocationWatch::Outcome::list:
            return take_list(input.response->allocations(), turn);
        case AllocationWatch::Outcome::node_unknown:
            return node_unknown(turn);
        case AllocationWatch::Outcome::nothing_new:
            return;
        case AllocationWatch::Outcome::not_ours:
            break;
    }
    switch (reports_.on(input, turn)) {
        case ReportBatch::Outcome::taken:
            registration_.reports_taken(turn.now);
            runners_.end_registration_waits(reports_);
            return limit_ended(runners_, retention(), turn);
        case ReportBatch::Outcome::node_unknown:
            return node_unknown(turn);
        case ReportBatch::Outcome::outdated:
            return watch_.ask_anew(turn.now);
        case ReportBatch::Outcome::refused:
        case ReportBatch::Outcome::not_ours:
            return;
    }
}

void Client::Core::on(const RequestFailed& input, Turn& turn) {
    if (registration_.on(input, turn) || reports_.on(input, turn)) return;
    // The other parts retry a request without a response as they retry one that has timed out.
    on(ResponseReceived{input.ticket, schema::failed_response({Errc::timed_out, input.reason})},
       turn);
}

bool Client::Core::on_registration(const ResponseReceived& input, Turn& turn) {
    const bool was_registered = registration_.registered();
    const bool was_rejected = !registration_.rejection().empty();
    const bool was_failing = registration_.is_failing();
    if (!registration_.on(input, post_, turn)) return false;
    if (was_failing && !registration_.is_failing()) watch_.end_backoff(turn.now);
    if (was_registered && !registration_.registered()) watch_.forget_index();
    if (!was_registered && registration_.registered())
        reports_.registered_at(input.response->index());
    if (registration_.take_wish_for_reports()) reports_.repeat(turn.now);
    const std::uint64_t epoch = registration_.catalog_epoch();
    if (std::exchange(turn.catalog_epoch, epoch) != epoch) {
        runners_.touch_with_services();
        reports_.repeat_contradicted(turn.now);
    }
    if (was_rejected && registration_.rejection().empty()) ownership_.note_state_replaced();
    ownership_.learn(input.response->node_written());
    if (ownership_.state_replaced()) watch_.ask_anew(turn.now);
    return true;
}

void Client::Core::node_unknown(Turn& turn) {
    registration_.forgotten(turn);
    watch_.forget_index();
}

void Client::Core::on(const AbandonClusterAsked& input, Turn& turn) {
    if (registration_.rejection().empty()) {
        return turn.ask(
            Answer{input.ask, Error{Errc::conflict,
                                    "no servers have refused this node, so it has no cluster to "
                                    "give up; to empty the node, use `drover node drain`"}});
    }
    ownership_.abandon();
    registration_.renew(turn.now);
    turn.report(Severity::warning,
                "an operator gave up the node's cluster: the node joins the servers that it "
                "reaches, and stops the allocations that they do not have");
    turn.ask(Answer{input.ask, std::nullopt});
}

}  // namespace drover::client
