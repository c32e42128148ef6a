#include "sim/tools/what_if/wait_log.hpp"

#include "engine/schema/wait.pb.h"
#include "engine/views/diagnosis.hpp"
#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {
namespace {

// Most reasons begin with a verb, but some have a subject of their own.
std::string clause_of(const schema::Wait& wait) {
    const std::string& reason = wait.reason();
    const char* const link = reason.starts_with("task ") ? ", "
                             : reason.starts_with("no ") ? " waits, because "
                                                         : " ";
    return wait.subject() + link + reason;
}

}  // namespace

std::string NamedWait::sentence() const {
    return (has_ended ? "For " : "For more than ") + whole_seconds(length) + ", " + text + ".";
}

void WaitLog::keep(Longest& all, const Open& one, Instant now, bool has_ended) {
    constexpr Duration length_min = std::chrono::seconds{10};
    if (now - one.since < length_min) return;
    NamedWait& longest = all[{one.wait.job, one.wait.kind}];
    if (longest.length >= now - one.since) return;
    longest = one.wait;
    longest.length = now - one.since;
    longest.has_ended = has_ended;
}

void WaitLog::sample(const state::StateView& view, const std::set<state::JobKey>& jobs,
                     Instant now) {
    std::map<std::string, Open> before = std::exchange(open_, {});
    views::QuotaShortages quotas{view};
    for (const state::JobKey& job : jobs) {
        for (const schema::Wait& wait : views::waits_of(view, job, views::Amounts::none, &quotas)) {
            // The ID of a wait for room changes with each evaluation.
            const std::string key = job.namespace_ + "/" + wait.kind() + "/" + wait.subject();
            const auto known = before.extract(key);
            open_.try_emplace(
                key, Open{{job, wait.kind(), clause_of(wait)}, known ? known.mapped().since : now});
        }
    }
    for (const auto& [id, one] : before) keep(ended_, one, now, true);
}

std::vector<NamedWait> WaitLog::longest(Instant now) const {
    Longest all = ended_;
    for (const auto& [id, one] : open_) keep(all, one, now, false);
    std::vector<NamedWait> waits;
    for (auto& [key, wait] : all) waits.push_back(std::move(wait));
    std::ranges::stable_sort(waits, std::greater{}, &NamedWait::length);
    return waits;
}

}  // namespace drover::sim
