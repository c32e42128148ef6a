// Judges garbage collection: it removes only what has ended and is old enough. See commit.hpp.
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "sim/checkers/decisions/commit.hpp"

namespace drover::sim {

void check_collection(const Commit& commit) {
    using std::chrono::hours;
    if (!commit.entry.has_reap()) return;
    // An operator's `system gc` and `eval delete` ask for no age.
    const bool has_thresholds = commit.is_automatic() && !commit.follows_forced_collection;
    const auto require = [&](const std::string& subject, bool has_ended, std::int64_t since,
                             Duration age) {
        commit.require("collection", has_ended, subject, "is collected, although it is in use");
        if (has_thresholds)
            commit.require("collection", WallTime{since} + age <= commit.time(), subject,
                           "is collected too early");
    };
    commit.for_each_change<state::Allocations>([&](const auto& was, const auto& now) {
        if (!now)
            require(std::string{was->body.name()}, was->terminal(), was->body.create_time(),
                    hours{1});
    });
    commit.for_each_change<state::Evaluations>([&](const auto& was, const auto& now) {
        if (now || (!commit.is_automatic() && !commit.entry.reap().everything())) return;
        require("an evaluation of job " + was->job_id(),
                was->status() != "pending" && was->status() != "blocked", was->modify_time(),
                hours{1});
    });
    commit.for_each_change<state::Deployments>([&](const auto& was, const auto& now) {
        if (now || !commit.after.job({was->namespace_(), was->job_id()})) return;
        require("a deployment of job " + was->job_id(),
                was->status() != "running" && was->status() != "paused", was->modify_time(),
                hours{1});
    });
    commit.for_each_change<state::Jobs>([&](const auto& was, const auto& now) {
        if (now) return;
        const bool has_ended = (was->stop() || was->type().ends_with("batch")) &&
                               !was->has_version_tag() && was->status() == "dead";
        require("job " + was->id(), has_ended, was->submit_time(), hours{4});
    });
    commit.for_each_change<state::Nodes>([&](const auto& was, const auto& now) {
        if (!now)
            require(was->name(), was->status() == "down",
                    Duration{std::chrono::seconds{was->status_updated_at()}}.count(), hours{24});
    });
}

}  // namespace drover::sim
