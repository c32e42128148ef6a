// The sections `regions` and `federation` of a scenario, as plain data.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/schema/job.pb.h"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

enum class ReplicationToken : std::uint8_t { valid, none, wrong };

// One cluster. Its region is scenario.cluster.region, which two clusters may share.
struct RegionSpec {
    std::string name;
    std::string authority;  // its authoritative_region
    ReplicationToken token{};
    Duration joins_at{};
    Scenario scenario;
};

struct SharedJob {
    JobLoad load;
    schema::Multiregion multiregion;
    std::map<std::string, std::string> meta{};  // the job's own
};

enum class RegionVerb : std::uint8_t {
    cut,
    force_leave,
    start_in_region,
    read,
    watch,
    put_policy,
    delete_policy,
    put_role,
    put_auth_method,
    delete_auth_method,
    put_binding_rule,
    create_token,
    delete_token,
    put_namespace,
    delete_namespace,
    put_pool,
    put_quota,
    delete_quota,
    delete_pool,
    set_authority,
    run_job,
    plan_job,
    stop_job,
    revert_job,
    unblock,
};

struct RegionStep {
    Duration at{};
    RegionVerb verb{};
    std::size_t in{};                       // the cluster in which the step acts
    std::optional<std::size_t> to{};        // cut: absent means all other clusters
    std::optional<std::uint32_t> server{};  // counts from 0; absent means any, or for a cut all
    std::string region{};                   // that the request names
    std::string name{};                     // of the object, job, server or region
    Duration lasting{};
    std::uint64_t number{};  // a job's revision, or the version to revert to
    bool one_way{}, force{}, global{}, purge{}, broken{};
    // Absent: any outcome will do. Empty: it must succeed. Otherwise its error must have this text.
    std::optional<std::string> expected_error{};
    std::optional<Duration> within{};
    std::string text{};  // for people
};

struct RegionsScenario {
    std::vector<RegionSpec> regions;
    Distribution delay{Distribution::Kind::uniform,
                       std::chrono::milliseconds{70},
                       std::chrono::milliseconds{80},
                       {}};
    std::vector<SharedJob> jobs;
    std::vector<RegionStep> timeline;
    bool has_swarm{};
};

}  // namespace drover::sim
