// Schedules the fetches of all template lookups on a node. Each key has at most one fetch in
// flight, however many templates need it, and is dropped when no template needs it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/base/invariant.hpp"
#include "engine/templates/boundary.hpp"

namespace drover::templates {

class Lookups {
public:
    explicit Lookups(LookupLimits limits = {}) : limits_{limits} {}

    // Returns the lookup's cached state.
    [[nodiscard]] LookupState subscribe(Instant now, const Holder& holder, Lookup lookup,
                                        Effects& effects);
    // Unsubscribes the holder from all lookups except `keys`.
    void keep_only(const Holder& holder, const std::set<std::string>& keys, Effects& effects);
    void fetched(Instant now, FetchId id, Result<Fetched> outcome, Effects& effects);
    // Begins the fetches that are due, and returns the holders whose lookups have changed.
    [[nodiscard]] std::set<Holder> step(Instant now, Effects& effects);

    [[nodiscard]] std::optional<Instant> next_deadline() const;
    [[nodiscard]] std::size_t size() const { return by_key_.size(); }
    [[nodiscard]] std::size_t cached_bytes() const { return cached_bytes_; }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Flight {
        FetchId id{};
        Holder fetcher;
    };
    struct Shared {
        std::string name;
        Retry retry;
        std::map<Holder, std::shared_ptr<const void>> sources;
        LookupState cached;
        std::size_t cached_bytes{};
        std::optional<Flight> flight;
        std::optional<Instant> due;
        Instant begun;
        std::uint64_t after{};
        bool is_timed{};  // the source has no blocking queries
        std::uint32_t failures{};
    };
    using Entry = std::pair<const std::string, Shared>;

    void plan(Entry& entry, Instant at);
    void release(const Holder& holder, const std::string& key, Effects& effects);
    void begin_fetch(Instant now, Entry& entry, Effects& effects);
    // Counts the value in place of the cached one, unless that would exceed the limit.
    [[nodiscard]] Result<Fetched> admit(Shared& shared, Fetched fetched);
    // Both return true if the holders must be notified.
    [[nodiscard]] bool record_success(Instant now, Entry& entry, Fetched fetched);
    [[nodiscard]] bool record_failure(Instant now, Entry& entry, Error error, Effects& effects);

    LookupLimits limits_;
    std::map<std::string, Shared> by_key_;
    std::map<Holder, std::set<std::string>> by_holder_;
    std::map<FetchId, std::string> in_flight_;
    std::set<std::pair<Instant, std::string>> timers_;
    std::set<Holder> changed_;
    std::set<Holder> refused_;
    Instant refused_until_;
    FetchId last_fetch_{};
    std::size_t cached_bytes_{};
};

}  // namespace drover::templates
