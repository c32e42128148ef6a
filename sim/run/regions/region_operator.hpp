// Performs the steps of a federation's timeline with the bootstrap token, and records their
// outcomes for the checkers.
#pragma once

#include <map>
#include <set>

#include "engine/schema/request.pb.h"
#include "sim/run/regions/wan.hpp"

namespace drover::sim {

struct RegionHistory {
    struct Token {
        Uuid accessor;
        bool is_global{};
        bool may_be_deleted{};
        std::optional<Instant> revoked_at{};  // when its deletion was acknowledged
    };
    std::map<std::string, Token> tokens;  // those whose creation was acknowledged, by name
    std::map<std::string, int> token_requests;
    std::set<std::string> deleted_policies, unblocked_rollouts;
    bool was_forced{};  // a forced move of the authority may undo acknowledged writes
};

class RegionOperator {
public:
    RegionOperator(const RegionsScenario& scenario, Wan& wan, Prng prng)
        : scenario_{scenario}, wan_{wan}, prng_{prng} {}

    // Bootstraps the ACL system of each authority, and schedules the steps.
    void start(const std::vector<RegionStep>& steps);
    [[nodiscard]] bool is_waiting() const { return open_requests_ != 0; }
    [[nodiscard]] const RegionHistory& history() const { return history_; }

private:
    void bootstrap(const SimulatedRegion& region);
    void perform(const RegionStep& step);
    void fill_acl_request(const RegionStep& step, schema::AclChange& change);
    void fill_job_request(const RegionStep& step, schema::Request& request);
    [[nodiscard]] std::shared_ptr<schema::Request> request_for(const RegionStep& step);
    void record(const RegionStep& step, const schema::Response& response);
    void judge(const RegionStep& step, const std::string& error) const;

    const RegionsScenario& scenario_;
    Wan& wan_;
    Prng prng_;
    RegionHistory history_;
    // A request that is open or has failed may undo the effect of a later one for the same name.
    std::set<std::string> unsettled_names_, contested_names_;
    bool has_moved_authority_{};
    std::size_t open_requests_{};
};

}  // namespace drover::sim
