// One committed log entry with the states around it, and the rules that judge it. Each of the files
// commit_*.cpp has the rules for one kind of object.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/schema/entry.pb.h"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

// Returns how far the clocks can have been off.
[[nodiscard]] inline Duration clock_error_of(const World& world) {
    Duration error{};
    for (Endpoint machine = 0; machine < world.hardware.size(); ++machine)
        error += world.hardware[machine].clock.stepped_back() +
                 std::chrono::abs(world.wall(machine) - world.wall());
    return error;
}

[[nodiscard]] inline bool lacks_namespace(const state::StateView& view, const std::string& name) {
    return name != "default" && !view.find<state::Namespaces>(name);
}

// A reason for which the servers may refuse an entry.
struct Objection {
    std::string_view words;  // that the refusal then contains
    bool holds{};
    bool is_binding{true};  // otherwise the entry may also take effect
};

struct Commit {
    World& world;
    const schema::Entry& entry;
    const state::StateView& before;
    const state::StateView& after;
    // The leader has decided on one of these states. The last one is `before`.
    std::span<const state::StateView> bases;
    std::uint32_t leader{};
    Instant proposed_at{};                        // by the leader's monotonic clock
    std::optional<Instant> forced_collection_at;  // the latest `system gc`
    Instant storage_changed_at{};     // the latest earlier entry about CSI or the status of a node
    std::string_view refusal;         // empty if the entry has taken effect
    const state::Changes& changes;    // from which a server wakes its blocking queries
    bool is_touched{};                // see Sampler
    mutable std::size_t rows_read{};  // by rules that pass over a job or a table

    // No user and no node has asked for the entry.
    [[nodiscard]] bool is_automatic() const {
        return entry.actor().kind() == schema::Actor::SERVER;
    }
    [[nodiscard]] WallTime time() const { return WallTime{entry.wall_ns()}; }
    [[nodiscard]] Duration clock_error() const { return clock_error_of(world); }
    // The time has come. A date that lies over a minute ahead may be from a wrong clock, and a
    // leader then counts elapsed time instead. It cannot be further ahead than the clocks were off.
    [[nodiscard]] bool has_reached(std::int64_t date) const {
        const Duration left = WallTime{date} - time();
        return date != 0 &&
               (left <= Duration{} || (left > std::chrono::minutes{1} && left <= clock_error()));
    }

    void require(CheckName check, bool holds, std::string_view subject,
                 std::string_view violation) const {
        world.judge(check);
        if (!holds)
            world.fail(check, std::string{subject} + " " + std::string{violation} + ", at index " +
                                  std::to_string(after.applied_index()));
    }
    // Returns require() for several rules of one check about one subject.
    [[nodiscard]] auto rules_for(CheckName check, std::string subject) const {
        return [this, check, subject = std::move(subject)](bool holds, std::string_view violation) {
            require(check, holds, subject, violation);
        };
    }
    // The entry must be refused if a binding objection holds, and a refusal must name a true one.
    void require_refusal(CheckName check, std::string_view subject,
                         const std::vector<Objection>& objections) const {
        bool is_explained = refusal.empty();
        for (const auto& [words, holds, is_binding] : objections) {
            is_explained = is_explained || (holds && refusal.contains(words));
            require(check, !holds || !is_binding || !refusal.empty(), subject,
                    "is not refused with \"" + std::string{words} + "\"");
        }
        require(check, is_explained, subject,
                "is refused for a false reason: " + std::string{refusal});
    }
    // Calls `visit` with the row before and after the entry. One of them may be null.
    template <class Kind, class Visit>
    void for_each_change(Visit visit) const {
        using Pointer = typename Kind::Pointer;
        state::TableOf<Kind>::visit_changes(
            before.tables().of<Kind>(), after.tables().of<Kind>(),
            [&](const auto&, const auto* old_row, const auto* new_row) {
                const Pointer was = old_row != nullptr ? Pointer{*old_row} : nullptr;
                const Pointer now = new_row != nullptr ? Pointer{*new_row} : nullptr;
                if (was != now) visit(was, now);
            });
    }
};

void check_allocation_changes(const Commit& commit);
void check_deployment_changes(const Commit& commit);
void check_job_changes(const Commit& commit);
void check_node_changes(const Commit& commit);
void check_allocation_writes(const Commit& commit);
void check_evaluation_changes(const Commit& commit);
void check_fields(const Commit& commit, const google::protobuf::Message* was,
                  const google::protobuf::Message& now);
void check_effects(const Commit& commit);
void check_root_keys(const Commit& commit);
void check_host_volumes(const Commit& commit);
void check_csi_requests(const Commit& commit);
void check_csi_claims(const Commit& commit);
void check_records(const Commit& commit);
void check_watches(const Commit& commit);
void check_collection(const Commit& commit);
void check_moves(const Commit& commit);
void check_quota_records(const Commit& commit);

}  // namespace drover::sim
