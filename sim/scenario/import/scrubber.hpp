// Copies jobs and nodes without their secrets, so that the scheduler treats the copies as it treats
// the originals.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/state/types.hpp"
#include "sim/scenario/import/dependencies.hpp"

namespace drover::sim {

class Scrubber {
public:
    // May add to each copy. It must treat groups alike that can be updated in place.
    using Finish = std::function<void(const state::JobPtr& original, schema::Job& copy)>;
    Scrubber() = default;
    explicit Scrubber(Finish finish) : finish_{std::move(finish)} {}

    // Two copies need a destructive update exactly if their originals do. The job is canonical.
    [[nodiscard]] state::JobPtr job(const state::JobPtr& original);
    // The node keeps only the metadata that the jobs so far refer to, and that keep_meta() names.
    [[nodiscard]] state::NodePtr node(const schema::Node& original) const;
    void keep_meta(std::string key) { meta_keys_.insert(std::move(key)); }

    Dependencies dependencies;

private:
    [[nodiscard]] std::int64_t variant_of(const state::JobPtr& job, const std::string& group);
    void keep_meta_used_by(const schema::Job& job);

    Finish finish_;
    // For each group, one job from each set of versions that can be updated in place.
    std::map<std::pair<state::JobKey, std::string>, std::vector<state::JobPtr>> variants_;
    std::set<std::string> meta_keys_{"rack"};  // scenarios select nodes by their rack
};

}  // namespace drover::sim
