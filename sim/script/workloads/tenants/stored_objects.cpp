#include "sim/script/workloads/tenants/stored_objects.hpp"

#include <map>

#include "engine/state/rows.hpp"

namespace drover::sim {
namespace {

// Most rows are the same in the next store, and unpacking them is its main cost.
std::shared_ptr<const schema::Allocation> unpacked_once(const state::AllocationPtr& row) {
    constexpr std::size_t cached_max = 1024;
    thread_local std::map<state::AllocationPtr, std::shared_ptr<const schema::Allocation>> cache;
    if (cache.size() > cached_max) cache.clear();
    auto& cached = cache[row];
    if (!cached) cached = std::make_shared<schema::Allocation>(row->body.unpack());
    return cached;
}

model::access::Store::Objects objects_of_table(const state::StateView& view,
                                               std::string_view table) {
    model::access::Store::Objects objects;
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if (Kind::name != table) return;
        for (const auto& one : view.tables().of<Kind>().all()) objects.push_back(one.row);
    });
    if (table == state::Allocations::name) {
        for (const auto& one : view.allocations()) objects.push_back(unpacked_once(one));
    } else if (table == state::AllocationJobs::name) {
        for (const auto& one : view.tables().of<state::AllocationJobs>().all())
            objects.push_back(one.job);
    } else if (table == "scaling_policies") {
        for (const auto& one : view.scaling_policies().all()) objects.push_back(one);
    } else if (table == "settings" && view.scheduler_configuration()) {
        objects.push_back(view.scheduler_configuration());
    }
    return objects;
}

}  // namespace

model::access::Store stored_objects(const state::StateView& view) {
    return {view.applied_index(),
            [view](std::string_view table) { return objects_of_table(view, table); }};
}

}  // namespace drover::sim
