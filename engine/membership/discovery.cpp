#include "engine/membership/discovery.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/saturating.hpp"
#include "engine/base/strings.hpp"

namespace drover::membership {

Discovery::Discovery(const std::vector<Source>& sources) {
    for (const Source& source : sources) all_.push_back({source});
}

void Discovery::poll(Instant now, bool has_servers, Effects& effects) {
    has_had_servers_ |= has_servers;
    alone_since_ = has_servers ? std::nullopt : std::optional{alone_since_.value_or(now)};
    const bool needs_fallback = alone_since_ && now - *alone_since_ >= fallback_delay;
    for (std::size_t i = 0; i < all_.size(); ++i) {
        Progress& one = all_[i];
        if (one.source.is_fallback ? !needs_fallback : has_servers && !one.found.empty()) {
            one.attempts = 0;
        } else if (one.due_at && *one.due_at <= now) {
            one.due_at.reset();
            effects.emplace_back(Call{i});
        }
    }
}

bool Discovery::is_hopeless() const {
    return !has_had_servers_ && std::ranges::all_of(all_, [](const Progress& one) {
        return one.found.empty() && one.attempts >= one.source.attempts_max;
    });
}

void Discovery::ended(Instant now, std::size_t source, Result<std::vector<std::string>> found,
                      Effects& effects) {
    constexpr std::uint32_t pause_seconds_max = 30;
    Progress& one = all_.at(source);
    const std::string& name = one.source.name;
    if (found && found->empty() && !one.source.is_renewal)
        found = fail(Errc::not_found, "it names no server");
    if (found && found->size() > addresses_max)
        found = fail(Errc::invalid_argument, "it names more than 256 servers");
    one.attempts = found && one.source.is_renewal ? pause_seconds_max : one.attempts + 1;
    const Duration pause = std::chrono::seconds{std::min(one.attempts, pause_seconds_max)};
    one.due_at = saturating_add(now, std::max(one.source.interval, pause));
    if (!found) {
        const std::string error = name + ": " + found.error().message;
        if (one.source.attempts_max != 0 && is_hopeless()) {
            effects.emplace_back(GiveUp{error + "; retry_max allows no further attempt"});
        } else if (std::exchange(one.last_error, error) != error) {
            effects.emplace_back(Report{one.source.is_quiet ? Severity::debug : Severity::warning,
                                        error + "; retrying"});
        }
        return;
    }
    one.last_error.clear();
    if (one.source.is_once) one.due_at.reset();
    if (found->empty()) return;
    if (std::exchange(one.found, *found) != *found)
        effects.emplace_back(Report{Severity::info, name + " names " + joined(*found, ", ")});
    std::set<std::string> addresses;
    for (const Progress& each : all_) addresses.insert(each.found.begin(), each.found.end());
    effects.emplace_back(UseServers{{addresses.begin(), addresses.end()}});
}

}  // namespace drover::membership
