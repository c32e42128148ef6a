// Decides when the leader saves a snapshot to the operator's folder or bucket, and which old ones
// it removes. The names in the store are its only memory, so a new leader keeps the rhythm.
//
// A host steps the schedule after each step of its server, and does one piece of work at a time.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/base/report.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::control {

struct SnapshotRules {
    Duration interval = std::chrono::hours{1};  // 0 saves one at the start of each leadership
    std::uint64_t retain = 30;                  // 0 keeps all
    std::string prefix{};  // of the names; other files in the store are never touched
};

struct SnapshotWork {
    enum class Kind : std::uint8_t {
        list,  // returns the names that start with `name`
        save,
        verify,  // reads the snapshot back from the store, and opens it; fails with Errc::corrupt
                 // if damaged
        remove,
    };
    Kind kind{};
    std::string name;
};
using SnapshotEffect = std::variant<SnapshotWork, Report>;

struct SnapshotStatus {
    std::string newest;  // the newest verified snapshot; empty if there is none
    WallTime since;      // when it was taken, or else when this server began to lead
    std::size_t kept{};
    std::string error{};  // of the last attempt
};

class SnapshotSchedule {
public:
    explicit SnapshotSchedule(SnapshotRules rules) : rules_{std::move(rules)} {}

    void step(Instant now, WallTime wall, bool leads, std::vector<SnapshotEffect>& effects);
    // Completes the work in flight. The next step continues.
    void finish(Instant now, WallTime wall, const Result<std::vector<std::string>>& outcome,
                std::vector<SnapshotEffect>& effects);
    [[nodiscard]] std::optional<Instant> next_deadline() const;
    // Only the leader has a status.
    [[nodiscard]] std::optional<SnapshotStatus> status() const;
    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    using Second = std::int64_t;  // the Unix time in a snapshot's name
    struct Term {
        WallTime began;
        Instant save_at{}, not_before{};
        bool needs_list{true};
        std::set<Second> stored{};
        std::optional<Second> verified{}, unverified{}, damaged{};
        std::string error{};
    };

    [[nodiscard]] std::string name_of(Second second) const;
    [[nodiscard]] std::optional<Second> second_of(const std::string& name) const;
    [[nodiscard]] std::optional<Second> surplus(const Term& term) const;
    [[nodiscard]] std::optional<SnapshotWork> next_work(const Term& term, Instant now,
                                                        WallTime wall) const;
    void take_list(Term& term, const std::vector<std::string>& names, WallTime wall) const;

    SnapshotRules rules_;
    std::optional<Term> term_;
    std::optional<SnapshotWork> in_flight_;
};

}  // namespace drover::control
