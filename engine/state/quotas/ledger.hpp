// Compares what a quota's namespaces use with its limits in this region. A change may never raise
// the use above a limit. One that does not raise it is always allowed, so a lowered quota stops
// neither an update nor a drain.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/quota.pb.h"
#include "engine/state/tables.hpp"

namespace drover::state {

// Returns null if the namespace has no quota.
[[nodiscard]] const schema::QuotaSpec* quota_of(const Tables& tables,
                                                const std::string& namespace_);
// Returns null if the quota has no limit for the region of these servers.
[[nodiscard]] const schema::QuotaLimit* local_limit(const Tables& tables,
                                                    const schema::QuotaSpec& quota);
[[nodiscard]] std::vector<std::string> namespaces_with(const Tables& tables,
                                                       const std::string& quota);
// Returns the use in the shape of the limit. A memory_max without a limit shows as -1.
[[nodiscard]] schema::QuotaUsage quota_usage(const Tables& tables, const schema::QuotaSpec& quota);

struct QuotaExcess {
    std::string limit;    // a Limit's name
    std::int64_t need{};  // what the change would have added
    std::string text;     // as in "memory exhausted (1024 needed > 1000 limit)"
};

// One amount for each limit of a ledger.
using Shares = std::vector<std::int64_t>;
void add_shares(Shares& sum, const Shares& more, std::int64_t times = 1);

class QuotaLedger {
public:
    struct Limit {
        std::string name;    // as in "memory" or "device gpu in node pool render"
        std::string pool;    // empty for the whole region
        std::string device;  // if it is set, `resource` does not count
        Consumption::Resource resource{};
        std::int64_t most{};
        std::int64_t stored{}, used{};  // without and with the changes that were added

        [[nodiscard]] std::int64_t share_of(std::string_view job_pool,
                                            const Consumption& sum) const;
        [[nodiscard]] const char* unit() const;
        [[nodiscard]] bool is_unlimited(std::int64_t amount) const;
        // Returns -1 for an amount without a limit.
        [[nodiscard]] std::int64_t shown(std::int64_t amount) const {
            return is_unlimited(amount) ? -1 : amount;
        }
    };
    enum class Scope : std::uint8_t {
        limits,
        storage,     // it is fast, but its use is right only for variables and host volumes
        everything,  // it also counts the resources without a limit, and cannot refuse
    };

    // A null quota limits nothing.
    QuotaLedger(const Tables& tables, const schema::QuotaSpec* quota, Scope scope = Scope::limits);

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] std::span<const Limit> limits() const { return limits_; }
    [[nodiscard]] bool is_limited() const { return !limits_.empty(); }

    [[nodiscard]] Shares shares_of(std::string_view pool, const Consumption& size) const;
    // A terminal allocation has the shares that it had while it ran.
    [[nodiscard]] Shares shares_of(const AllocationRow& row) const;

    void add(const Shares& each, std::int64_t count = 1);
    // What was added so far counts as stored, and so exceeds nothing.
    void tolerate_use();
    // Returns the first limit that is exceeded if `more` is added, which may be empty.
    [[nodiscard]] std::optional<QuotaExcess> excess(const Shares& more = {}) const;

private:
    void add_limits(const schema::QuotaResources& resources, Scope scope);
    void settle_jobs(const Tables& tables, const std::string& namespace_);

    std::string name_;
    std::vector<Limit> limits_;
};

// Fails if a variable or host volume would grow beyond its quota. `before` is null for a new one.
template <class Row>
[[nodiscard]] Result<void> check_storage_quota(const Tables& tables, const Row* before,
                                               const Row& after) {
    QuotaLedger ledger{tables, quota_of(tables, after.namespace_()), QuotaLedger::Scope::storage};
    const auto shares_of = [&](const Row& row) {
        return ledger.shares_of(consumer_of(row).second, consumption_of(row));
    };
    if (before != nullptr) ledger.add(shares_of(*before), -1);
    const auto excess = ledger.excess(shares_of(after));
    if (!excess) return {};
    return fail(Errc::invalid_argument, "quota \"" + ledger.name() +
                                            "\" exceeded: " + excess->text +
                                            " in bytes; delete some, or raise the quota");
}

}  // namespace drover::state
