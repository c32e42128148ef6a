#include "engine/control/evaluations/quota_waits.hpp"

#include <algorithm>
#include <limits>

#include "engine/base/sometimes.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/quotas/quota_jobs.hpp"

namespace drover::control {
namespace {

// What is left of each limit, read when it is first asked for.
class Headroom {
public:
    explicit Headroom(const state::Tables& tables) : tables_{tables} {}

    std::int64_t& of(const std::string& namespace_, const std::string& limit) {
        const schema::QuotaSpec* const quota = state::quota_of(tables_, namespace_);
        const auto [limits, is_new] = left_.try_emplace(quota != nullptr ? quota->name() : "");
        if (is_new) {
            const state::QuotaLedger ledger{tables_, quota};
            for (const auto& one : ledger.limits()) limits->second[one.name] = one.most - one.used;
        }
        return limits->second.try_emplace(limit, std::numeric_limits<std::int64_t>::max())
            .first->second;
    }

private:
    const state::Tables& tables_;
    std::map<std::string, std::map<std::string, std::int64_t>> left_;
};

}  // namespace

void QuotaWaits::add(const schema::Evaluation& evaluation, const Order& order) {
    for (const schema::IntPair& need : evaluation.quota_needs()) {
        queues_[{evaluation.namespace_(), need.key(), need.value()}].insert(order);
        may_have_room_ = true;
    }
}

void QuotaWaits::remove(const schema::Evaluation& evaluation, const Order& order) {
    for (const schema::IntPair& need : evaluation.quota_needs()) {
        const Need key{evaluation.namespace_(), need.key(), need.value()};
        queues_[key].erase(order);
        if (queues_[key].empty()) queues_.erase(key);
    }
}

void QuotaWaits::end_turn(const Uuid& evaluation) {
    if (reserved_.erase(evaluation) != 0) may_have_room_ = true;
}

void QuotaWaits::changed(const state::Changes& changes) {
    // Kept room ends with a job or a deployment, and a stopping allocation with its node.
    may_have_room_ = may_have_room_ || !changes.of<state::Quotas>().empty() ||
                     !changes.of<state::Namespaces>().empty() ||
                     !changes.of<state::Allocations>().empty() ||
                     !changes.of<state::Jobs>().empty() || !changes.of<state::Nodes>().empty() ||
                     !changes.of<state::Deployments>().empty();
    if (queues_.empty()) return;
    for (const auto& quota : changes.of<state::Quotas>()) changed_quotas_.insert(quota->name());
}

void QuotaWaits::configuration_changed(const state::StateView& view) {
    for (const auto& [need, queue] : queues_) {
        if (const schema::QuotaSpec* const quota = state::quota_of(view.tables(), need.namespace_))
            changed_quotas_.insert(quota->name());
        may_have_room_ = true;
    }
}

// A new plan writes the new limit into the evaluation. It places nothing, so no job loses room.
std::vector<Uuid> QuotaWaits::take_outdated(const state::StateView& view) {
    if (changed_quotas_.empty()) return {};
    std::set<Order> outdated;
    for (const auto& [need, queue] : queues_) {
        const schema::QuotaSpec* const quota = state::quota_of(view.tables(), need.namespace_);
        if (quota != nullptr && changed_quotas_.contains(quota->name()))
            outdated.insert(queue.begin(), queue.end());
    }
    changed_quotas_.clear();
    std::vector<Uuid> first;
    for (auto at = outdated.begin(); at != outdated.end() && first.size() < state::quota_jobs_max;)
        first.push_back(std::get<Uuid>(*at++));
    return first;
}

std::vector<Uuid> QuotaWaits::admit(const state::StateView& view) {
    if (!std::exchange(may_have_room_, false) || queues_.empty()) return {};
    Headroom headroom{view.tables()};
    for (const auto& [id, need] : reserved_)
        headroom.of(need.namespace_, need.limit) -= need.amount;
    std::set<std::pair<Order, Need>> heads;
    for (const auto& [need, queue] : queues_) heads.emplace(*queue.begin(), need);
    std::vector<Uuid> admitted;
    while (!heads.empty()) {
        const auto [order, need] = heads.extract(heads.begin()).value();
        std::int64_t& left = headroom.of(need.namespace_, need.limit);
        if (left < need.amount) continue;
        if (reserved_.emplace(std::get<Uuid>(order), need).second) {
            SOMETIMES("control.quota_unblocks");
            left -= need.amount;
            admitted.push_back(std::get<Uuid>(order));
        }
        const std::set<Order>& queue = queues_.at(need);
        if (const auto next = queue.upper_bound(order); next != queue.end())
            heads.emplace(*next, need);
    }
    return reserved_.empty() ? take_outdated(view) : admitted;
}

}  // namespace drover::control
