// Copies a server's rows into the model's plain structures, and counts the work of that.
#pragma once

#include <functional>
#include <map>
#include <string_view>
#include <vector>

#include "engine/state/view.hpp"
#include "sim/model/jobs/job_records.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class ModelReader final : public Part {
public:
    // Runs `judge` if the sampler admits a case of this kind, and charges its work. `judge` returns
    // the work that it has done besides reading.
    bool sample(World& world, std::string_view kind, bool is_touched,
                const std::function<std::size_t()>& judge) const;

    [[nodiscard]] model::Instance instance(const state::AllocationPtr& row) const;
    [[nodiscard]] model::JobRecords records(const state::StateView& view,
                                            const state::JobKey& key) const;

    [[nodiscard]] model::Fleet fleet(const state::StateView& view) const;
    // The cluster is small enough for a check to read its whole fleet again and again.
    [[nodiscard]] static bool is_readable(const state::StateView& view);
    // Returns the whole fleet if that is readable. Otherwise it reads the allocations of some of
    // the `preferred` nodes, and of a random sample of all.
    [[nodiscard]] model::Fleet sampled_fleet(World& world, const state::StateView& view,
                                             std::vector<Uuid> preferred) const;
    // Has all nodes and quotas, but reads no node's allocations.
    [[nodiscard]] model::Fleet fleet_of_quotas(const state::StateView& view) const;
    // Has only this node, if it exists, with its allocations.
    [[nodiscard]] model::Fleet fleet_of_node(const state::StateView& view, const Uuid& node) const;

private:
    [[nodiscard]] model::Instance unpack(const state::AllocationPtr& row, bool must_keep) const;
    [[nodiscard]] std::vector<model::Host> unread_hosts(const state::StateView& view) const;
    void read_host(model::Host& host, const state::StateView& view) const;
    [[nodiscard]] model::Fleet fleet_with(std::vector<model::Host> hosts,
                                          const state::StateView& view) const;
    void add_allowances(model::Fleet& fleet, const state::StateView& view) const;

    // Unpacking a row costs more than most checks, so the result is cached while the row lives.
    mutable std::map<state::AllocationPtr, model::Instance> unpacked_;
    mutable std::size_t misses_ = 0;  // since the rows that are gone have left the cache
    mutable std::size_t work_ = 0;    // of the case in progress, in the sampler's units
};

}  // namespace drover::sim
