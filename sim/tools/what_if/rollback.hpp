// What a new version that fails, or is assumed to, costs until its job has the old one again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/state/view.hpp"
#include "sim/tools/what_if/task_behaviour.hpp"

namespace drover::sim {

struct CaseRecord;
struct JobOutcome;

struct Rollback {
    state::JobKey job;
    FailureMode assumed{};     // `none` if the version fails without an assumption
    std::string deployment{};  // its status, or empty if the version has none
    std::optional<Duration> fails_after{};
    std::optional<std::uint64_t> reverts_to{};
    std::optional<Duration> whole_after{};  // from then on, the job has all its instances
    std::string command{};                  // ends the harm that stays
    std::vector<std::string> sentences{};
};

// Makes the groups fail whose tasks the new version replaces. Returns false if there is none.
bool break_new_groups(const state::StateView& view, const state::JobPtr& original, FailureMode mode,
                      schema::Job& copy);
[[nodiscard]] bool is_assumed_broken(const schema::Job& copy);

// It is false for a version that is assumed to be broken, but finds no place or waits for a
// variable. That version fails for its own reason.
[[nodiscard]] bool has_tried_broken_version(const state::StateView& view, const state::JobKey& job);

// Whether the deployment has failed that the change has begun for the job, or has found running.
[[nodiscard]] bool has_failed_deployment(const CaseRecord& record, const state::JobKey& job);

// `outcome` is null if the job has kept all its instances.
[[nodiscard]] Rollback rollback_of(const CaseRecord& record, const state::JobKey& job,
                                   const JobOutcome* outcome);

}  // namespace drover::sim
