#include "sim/checks/data/exchange.hpp"

#include "sim/checks/decisions/committed_states.hpp"
#include "sim/model/access/effects.hpp"
#include "sim/model/access/permission.hpp"
#include "sim/model/access/reads.hpp"
#include "sim/model/access/refusals.hpp"
#include "sim/model/access/visibility.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

namespace promised = model::access;

constexpr std::uint32_t default_versions_kept = 6;

class ExchangeCheck : Exchange {
public:
    ExchangeCheck(World& world, const Exchange& exchange) : Exchange{exchange}, world_{world} {}

    void run() const {
        if (is_denied()) return report("access", denial_fault());
        if (has_acl) report("access", admission_fault());
        if (request.has_query()) return check_read();
        if (request.check_only() || !promised::refusals_of(request, last_, latest)) return;
        const schema::Entry entry = world_.part<CommittedStates>().entry_at(last_.index());
        report("conditional-write", is_refused() ? refusal_fault(entry) : commit_fault(entry));
    }

private:
    void report(CheckName check, const std::string& fault) const {
        world_.judge(check);
        if (fault.empty()) return;
        schema::Request shown = request;
        shown.clear_request_id();
        shown.clear_authentication();
        const std::string who = response.caller().empty() ? "a user" : response.caller();
        world_.fail(check, "at index " + std::to_string(last_.index()) + ", the request \"" +
                               promised::in_words(promised::kind_of(request)) + "\" of " + who +
                               " " + fault + "\n  it had " + promised::in_words(shown));
    }

    // A scenario's operators send no credential, and may do everything.
    [[nodiscard]] promised::Caller caller_in(const promised::Store& store, WallTime now) const {
        if (!has_acl || !request.has_authentication()) return {promised::Caller::Kind::server};
        return promised::identify(request.authentication(), store, now);
    }

    // ---- access

    // A wrong one-time token and reject_job_registration also give 403, but concern no rights.
    [[nodiscard]] bool is_denied() const {
        return static_cast<Errc>(response.failure().code()) == Errc::permission_denied &&
               !request.change_acl().has_exchange_one_time_token() &&
               !error_.starts_with("Job registration");
    }

    [[nodiscard]] bool is_too_old() const {
        return request.consistency() != schema::STALE && last_.index() < sent_at;
    }

    [[nodiscard]] std::string denial_fault() const {
        if (!has_acl) return {};
        if (is_too_old()) return "was denied by a server that had not caught up";
        for (const WallTime now : {latest, earliest}) {
            const promised::Caller caller = caller_in(last_, now);
            if (!promised::may_send(caller, request, last_) && error_.starts_with(caller.denial))
                return {};
        }
        return "was wrongly denied (" + error_ + ")";
    }

    [[nodiscard]] std::string admission_fault() const {
        std::string fault = "was allowed, although the caller lacks the permission";
        for (const promised::Store* const store : states) {
            const promised::Caller caller = caller_in(*store, earliest);
            if (!promised::may_send(caller, request, *store)) continue;
            const std::string leak = promised::leak_in(response, request, caller);
            if (leak.empty()) return {};
            fault = "showed " + leak;
        }
        return fault;
    }

    // ---- reads

    void check_read() const {
        if (is_too_old()) return report("readers", "was answered from an outdated state");
        if (error_ == "ACL support disabled" && !has_acl) return;
        const promised::Caller caller = caller_in(last_, earliest);
        const promised::AnsweredQuery read{request, response, caller, last_};
        if (request.query().has_events())
            return report("event-stream", promised::event_fault(read));
        if (const auto fault = promised::read_fault(read))
            return report("readers", fault->empty() ? wait_fault() : *fault);
        const bool can_block = !request.query().has_snapshot() && !response.has_failure();
        if (can_block && response.index() > request.query().min_index())
            report("readers", wait_fault());
    }

    // A consistent read may also have waited for the leader.
    [[nodiscard]] std::string wait_fault() const {
        const schema::Query& query = request.query();
        if (query.min_index() == 0) return {};
        if (response.index() <= query.min_index()) {
            if (waited >= Duration{query.wait_ns()}) return {};
            if (replaced_at && world_.excuses("state-replaced", *replaced_at)) return {};
            return "returned early without a change";
        }
        const bool is_late = request.consistency() == schema::STALE &&
                             response.index() <= parked_at && parked_at == last_.index();
        return is_late ? "was not woken by the change at index " + std::to_string(response.index())
                       : "";
    }

    // ---- writes

    [[nodiscard]] bool is_refused() const {
        return response.has_failure() || response.variable_written().conflict() ||
               (request.has_set_scheduler_configuration() &&
                !response.scheduler_configuration_set().updated());
    }

    // A revert or a scaling is derived from the current version, and fails if another comes first.
    // An update of an auth method is merged with the stored one, and fails if a deletion comes
    // first.
    [[nodiscard]] bool has_lost_race() const {
        if (request.change_acl().has_put_auth_method()) {
            const auto has_it = [&](const promised::Store* store) {
                return !store->lacks("auth_methods", request.change_acl().put_auth_method().name());
            };
            return !has_it(&last_) && std::ranges::any_of(states, has_it);
        }
        if (!request.has_revert_job() && !request.has_scale_job()) return false;
        std::set<std::uint64_t> indexes;
        for (const promised::Store* const store : states) {
            const auto* const job = store->find<schema::Job>("jobs", promised::written_job(request),
                                                             promised::target_space(request));
            indexes.insert(job != nullptr ? job->job_modify_index() : 0);
        }
        return indexes.size() > 1;
    }

    [[nodiscard]] bool is_own(const schema::Entry& entry) const {
        return states.size() > 1 && entry.request_id() == response.request_id();
    }
    [[nodiscard]] const promised::Store& before_entry() const { return *states[states.size() - 2]; }

    [[nodiscard]] std::string refusal_fault(const schema::Entry& entry) const {
        const std::string change =
            is_own(entry) ? promised::other_change(before_entry(), last_) : "";
        if (!change.empty()) return "was refused, but " + change;
        const auto has_reason = [&](const promised::Store* store) {
            const auto reasons = *promised::refusals_of(request, *store, latest);
            return !reasons.at_commit.empty() || !reasons.on_arrival.empty();
        };
        if (std::ranges::any_of(states, has_reason) || has_lost_race() ||
            (error_ == "ACL support disabled" && !has_acl))
            return {};
        return "was refused without a reason (" + error_ + ")";
    }

    [[nodiscard]] std::string commit_fault(const schema::Entry& entry) const {
        if (!is_own(entry)) return "was acknowledged without a log entry";
        const auto reasons = *promised::refusals_of(request, before_entry(), earliest);
        if (!reasons.at_commit.empty()) return "succeeded, although " + reasons.at_commit;
        const auto admits = [&](const promised::Store* store) {
            return promised::refusals_of(request, *store, earliest)->on_arrival.empty();
        };
        if (std::none_of(states.begin(), states.end() - 1, admits))
            return "succeeded, although " + reasons.on_arrival;
        const std::uint32_t kept = entry.tracked_job_versions();
        return promised::effect_fault({request, response, before_entry(), last_,
                                       WallTime{entry.wall_ns()},
                                       kept != 0 ? kept : default_versions_kept});
    }

    World& world_;
    const promised::Store& last_ = *states.back();
    const std::string& error_ = response.failure().message();
};

}  // namespace

bool is_decision(const schema::Response& response) {
    const auto code = static_cast<Errc>(response.failure().code());
    return !response.has_failure() || code == Errc::invalid_argument || code == Errc::not_found ||
           code == Errc::conflict || code == Errc::permission_denied;
}

void check_exchange(World& world, const Exchange& exchange) {
    ExchangeCheck{world, exchange}.run();
}

}  // namespace drover::sim
