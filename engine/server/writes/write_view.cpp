#include "engine/server/writes/write_view.hpp"

#include <utility>

#include "engine/base/match.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/control/leader/leader.hpp"

namespace drover::server {

const std::string* ordered_sender(const WriteView& view, const schema::Request& request) {
    const OrderedView* ordered = std::get_if<OrderedView>(&view);
    if (ordered == nullptr) ordered = std::get_if<CommittedView>(&view);
    return ordered != nullptr ? ordered->sender_of(request) : nullptr;
}

Result<LeaderDraft> draft_from_view(const WriteView& view, const schema::Request& request,
                                    const acl::CallerPtr& caller, const LeaderContext& context) {
    const Config& config = context.config;
    const state::StateView& applied = context.applied;
    const auto future = [&] { return context.leader.future(applied); };
    const auto draft_from = [&](const state::StateView& source) -> Result<LeaderDraft> {
        auto drafted =
            draft({source, request, context.mint, config.control.zones.get(), config.job_max_count,
                   caller, config.acl.token_lifetime, config.job_bounds});
        if (!drafted) return tl::unexpected{std::move(drafted.error())};
        return LeaderDraft{std::move(*drafted)};
    };
    const Match provide{
        [&](const NoView&) { return draft_from(applied); },
        [&](const AppliedView&) { return draft_from(applied); },
        // The predecessor is applied already: see Requests::has_unapplied_predecessor().
        [&](const OrderedView&) { return draft_from(applied); },
        [&](const CommittedView& committed) {
            auto result = draft_from(applied);
            if (!result || !result->draft.entry || !context.can_catch_up) return result;
            const auto unmatched = committed.count_unmatched(applied, request);
            result->must_catch_up =
                unmatched > 0 && committed.count_unmatched(future(), request) < unmatched;
            if (result->must_catch_up) SOMETIMES("server.report_ahead_of_leader");
            return result;
        },
        [&](const SettledView& settled) -> Result<LeaderDraft> {
            const auto version = settled.version_in(applied, request);
            if (version && version != settled.version_in(future(), request))
                return LeaderDraft{.hold_reason = settled.timeout_message};
            return draft_from(applied);
        },
        [&](const ScheduledView& scheduled) -> Result<LeaderDraft> {
            if (!scheduled.awaits_plan(applied, request)) return draft_from(applied);
            SOMETIMES("server.write_awaits_plan");
            return LeaderDraft{.hold_reason = scheduled.timeout_message};
        },
        [&](const RecheckedView& rechecked) {
            auto result = draft_from(applied);
            if (!result || !result->draft.entry) return result;
            control::EntryPtr& entry = result->draft.entry;
            if (rechecked.restates(applied, *entry) && !rechecked.restates(future(), *entry))
                entry = nullptr;
            return result;
        },
        [&](const FutureView&) {
            auto result = draft_from(future());
            return result ? std::move(result) : draft_from(applied);
        }};
    return std::visit(provide, view);
}

}  // namespace drover::server
