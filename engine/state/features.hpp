// The feature levels that this release knows: which release introduced each of them, what a cluster
// gains with it, and the entry types that stand behind it.
//
// A cluster works at one level, which its log raises and never lowers (FeatureLevelChange). While
// it stands at a level, nothing is proposed that a server of that level cannot apply; so every
// server can go back to the release that introduced the level, with nothing lost.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::schema {
class Entry;
class Namespace;
class ServerInfo;
}  // namespace drover::schema

namespace drover::state {

struct FeatureLevel {
    std::uint32_t level{};
    std::string_view release;  // the first that supports it
    std::string_view gained;   // one sentence, for `operator upgrade status`
    // Numbers of Entry.body. Whatever no level names is of the first.
    std::span<const std::uint32_t> entry_types;
};

// In rising order, without gaps. The last is the rehearsal: the level after this release's own,
// which a server supports only where its configuration says so.
[[nodiscard]] std::span<const FeatureLevel> feature_levels();

inline constexpr std::uint32_t oldest_level = 1;     // below it, this release cannot work
inline constexpr std::uint32_t newest_level = 6;     // this release's own
inline constexpr std::uint32_t batches_level = 2;    // plans hold placements in batches
inline constexpr std::uint32_t reports_level = 2;    // entries say of a report what is new
inline constexpr std::uint32_t names_level = 2;      // node pools and namespaces are objects
inline constexpr std::uint32_t workers_level = 2;    // followers plan for their leader
inline constexpr std::uint32_t scheduler_level = 2;  // its configuration, preemption and cores
inline constexpr std::uint32_t job_gc_level = 2;     // unused jobs are collected
inline constexpr std::uint32_t launches_level = 2;   // periodic and dispatched jobs
inline constexpr std::uint32_t versions_level = 2;   // entries say how many job versions stay
inline constexpr std::uint32_t scaling_level = 2;    // scaling events are stored
inline constexpr std::uint32_t reindexing_level = 2;  // a restore raises the indexes
inline constexpr std::uint32_t system_jobs_level = 2;  // system jobs and their deployments
inline constexpr std::uint32_t returns_level = 3;    // who left, or was dead, may come back
inline constexpr std::uint32_t reaping_level = 3;    // garbage leaves the counts of summaries
inline constexpr std::uint32_t access_level = 3;     // tokens, variables and root keys
inline constexpr std::uint32_t catalog_level = 3;    // services, and turns of rolling restarts
inline constexpr std::uint32_t submissions_level = 3;  // the source text of jobs is kept
inline constexpr std::uint32_t jobs_apart_level = 3;  // nodes store jobs apart from allocations
inline constexpr std::uint32_t saturating_level = 4;  // progress deadlines do not wrap around
inline constexpr std::uint32_t repairing_level = 4;   // a restore may hold records to repair
inline constexpr std::uint32_t annotations_level = 4;  // evaluations keep plan annotations
inline constexpr std::uint32_t rewinding_level = 4;  // a launch time in the future is reset
inline constexpr std::uint32_t pending_level = 4;    // a service without allocations is pending
inline constexpr std::uint32_t regions_level = 4;    // replication and multiregion jobs
// `apply` ignores out-of-order reports, and never changes a final status.
inline constexpr std::uint32_t report_order_level = 4;
// Auth method secrets are encrypted, and root keys can be rewrapped.
inline constexpr std::uint32_t sealed_secrets_level = 4;
// The host reports the completion of a node agent's effects.
inline constexpr std::uint32_t completions_level = 4;
inline constexpr std::uint32_t holders_level = 5;     // claims and restores follow holding.hpp
inline constexpr std::uint32_t elapsed_run_limit_level = 5;  // max_run_duration counts elapsed time
inline constexpr std::uint32_t sealed_volumes_level = 5;     // CSI secrets are encrypted
inline constexpr std::uint32_t hold_level = 5;               // a cluster can be held
inline constexpr std::uint32_t connect_level = 5;            // connect blocks get their proxies
inline constexpr std::uint32_t compact_ports_level = 5;      // batches hold ports as numbers
inline constexpr std::uint32_t serving_level = 6;  // checks are stored; restarts ask serving.hpp
inline constexpr std::uint32_t overlap_level = 6;  // a group can decline the wait for its name
inline constexpr std::uint32_t cluster_rules_level = 6;  // namespaces limit Vault and Consul
inline constexpr std::uint32_t late_launch_level = 6;    // a purged job keeps no launch time
inline constexpr std::uint32_t hold_deadlines_level = 6;  // deadlines stand still during a hold
inline constexpr std::uint32_t index_order_level = 6;     // a restore keeps the order of versions
inline constexpr std::uint32_t rehearsal_level = 7;      // always newest_level + 1

// The level that each release introduced.
inline constexpr std::uint32_t release_0_2_level = 2;
inline constexpr std::uint32_t release_0_3_level = 3;
inline constexpr std::uint32_t release_0_4_level = 4;
inline constexpr std::uint32_t release_0_5_level = 5;
inline constexpr std::uint32_t release_0_6_level = 6;

// The level that a configuration asks for: 0 stands for this release's own.
[[nodiscard]] Result<std::uint32_t> supported_level(std::uint32_t configured);

// Null where this release does not know the level.
[[nodiscard]] const FeatureLevel* find_feature_level(std::uint32_t level);
[[nodiscard]] std::uint32_t level_of_entry_type(std::uint32_t type);
// Of this very entry: an old type may have parts that a later level brought.
[[nodiscard]] std::uint32_t level_of_contents(const schema::Entry& entry);
[[nodiscard]] bool has_cluster_rules(const schema::Namespace& space);
// What a server must support to apply the entry: what its proposer wrote, the first where it wrote
// nothing.
[[nodiscard]] std::uint32_t needed_level(const schema::Entry& entry);
// Of a server, as it registered; one that says nothing supports the first level.
[[nodiscard]] std::uint32_t newest_level_of(const schema::ServerInfo& server);
[[nodiscard]] bool supports(const schema::ServerInfo& server, std::uint32_t level);

// A cluster whose log never named a level is at the first.
[[nodiscard]] constexpr std::uint32_t effective_level(std::uint32_t stored) {
    return stored == 0 ? oldest_level : stored;
}

// "level 2 (release 0.2.0)": the release is named where it is known.
[[nodiscard]] std::string level_text(std::uint32_t level);
// Why a server that supports `supported` cannot work where `needed` is needed, and what to do.
[[nodiscard]] Error level_not_supported(const std::string& what, std::uint32_t needed,
                                        std::uint32_t supported);

}  // namespace drover::state
