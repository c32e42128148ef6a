// Draws the sections of a scenario as YAML. Each section fits those that were drawn before it.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/scenario/step.hpp"
#include "sim/script/draw/pattern.hpp"

namespace drover::sim {

// Properties that a step may require, such as "periodic" of a job or "upgrade" of a cluster.
using Traits = std::set<std::string, std::less<>>;

// `needs` lists traits with commas. A trait with a leading ! must be absent.
[[nodiscard]] bool meets(const Traits& traits, std::string_view needs);

struct DrawnCluster {
    std::uint64_t servers{}, nodes{};
    std::uint32_t level{};  // the feature level at the start
    std::string release;    // at the start; empty for this build
    Traits traits;
    std::string yaml;  // the sections `cluster` and `world`
};

struct DrawnJob {
    std::string id;
    Traits traits;
    std::string yaml;  // one item of `load`
};

// `traits` are those that the caller has already drawn.
[[nodiscard]] DrawnCluster draw_cluster(Drawer draw, const std::vector<std::string>& releases,
                                        Traits traits);
[[nodiscard]] std::vector<DrawnJob> draw_jobs(Drawer draw, const DrawnCluster& cluster);
// Returns items of `load`: a CSI plugin, and mostly a volume's only writer. No step changes them.
[[nodiscard]] std::string draw_csi_jobs(Drawer draw);
// Returns an item of `load`: a job that must never run twice. Only a handover changes it.
[[nodiscard]] std::string draw_singleton(Drawer draw);
// The job "trio" has three small instances, of which one may be down at a time.
[[nodiscard]] std::string draw_trio(Drawer draw);
// The job "roamer" outlasts a partition, and then meets its replacement.
[[nodiscard]] std::string draw_roamer(Drawer draw);
// The jobs "major" and "minor" differ in priority, and have a namespace to themselves.
[[nodiscard]] std::string draw_quota_rivals(Drawer draw);
// The jobs "left" and "right" want the same port, devices or cores, and each has its own namespace.
[[nodiscard]] std::string draw_racers(Drawer draw);
// Returns items of `load`: more batch work than fits, so that each end must wake a blocked job.
[[nodiscard]] std::string draw_queue(Drawer draw);
// Returns all sections of a scenario with regions.
[[nodiscard]] std::string draw_federation(Drawer draw);
// Returns all sections of a small scenario in which hooks, templates, checks and stops never end.
[[nodiscard]] std::string draw_waits(Drawer draw);
// Returns the sections `timeline` and `phases`.
[[nodiscard]] std::string draw_timeline(Drawer draw, VerbTable verbs, const DrawnCluster& cluster,
                                        const std::vector<DrawnJob>& jobs);

}  // namespace drover::sim
