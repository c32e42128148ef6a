// The limits that the simulator's model of quotas does not count.
#include <gtest/gtest.h>

#include "engine/schema/quota.pb.h"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/state.hpp"

namespace drover::state {
namespace {

class QuotaLimits : public ::testing::Test {
protected:
    QuotaLimits() { quota_.mutable_limits(0)->set_region("global"); }

    [[nodiscard]] std::string exceeded_by(const Consumption& use,
                                          std::string_view pool = "default") const {
        const QuotaLedger ledger{State{}.view().tables(), &quota_};
        const auto excess = ledger.excess(ledger.shares_of(pool, use));
        return excess ? excess->limit : "";
    }
    [[nodiscard]] std::string exceeded_by(Consumption::Resource resource, std::int64_t amount,
                                          std::string_view pool = "default") const {
        Consumption use;
        use.amounts[resource] = amount;
        return exceeded_by(use, pool);
    }

    schema::QuotaSpec quota_;
    schema::QuotaResources& limit_ = *quota_.add_limits()->mutable_region_limit();
};

TEST_F(QuotaLimits, zero_is_unlimited_and_a_negative_limit_forbids) {
    limit_.set_cores(-1);
    limit_.set_memory_max_mb(100);
    limit_.mutable_storage()->set_variables_mb(1);
    limit_.mutable_storage()->set_host_volumes_mb(INT64_MAX);
    EXPECT_EQ(exceeded_by(Consumption::cpu, INT64_MAX), "");
    EXPECT_EQ(exceeded_by(Consumption::host_volumes, INT64_MAX), "");
    EXPECT_EQ(exceeded_by(Consumption::cores, 1), "cores");
    EXPECT_EQ(exceeded_by(Consumption::memory_max, 100), "");
    EXPECT_EQ(exceeded_by(Consumption::memory_max, 101), "memory_max");
    EXPECT_EQ(exceeded_by(Consumption::variables, 1 << 20), "");
    EXPECT_EQ(exceeded_by(Consumption::variables, (1 << 20) + 1), "variables");
}

TEST_F(QuotaLimits, a_device_is_named_by_its_type_vendor_or_model) {
    Consumption use;
    use.devices["acme/gpu/a1"] = use.devices["acme/gpu/a10"] = use.devices["other/gpu/b"] = 1;
    schema::QuotaDevice& device = *limit_.add_devices();
    for (const auto& [name, count] :
         {std::pair{"gpu", 3U}, {"acme/gpu", 2U}, {"acme/gpu/a1", 1U}}) {
        device.set_name(name);
        device.set_count(count);
        EXPECT_EQ(exceeded_by(use), "");
        device.set_count(count - 1);
        EXPECT_EQ(exceeded_by(use), "device " + device.name());
    }
}

TEST_F(QuotaLimits, a_limit_holds_only_in_its_pool_and_region) {
    limit_.add_node_pools()->set_node_pool("gpu");
    limit_.mutable_node_pools(0)->set_cpu(1);
    EXPECT_EQ(exceeded_by(Consumption::cpu, 2), "");
    EXPECT_EQ(exceeded_by(Consumption::cpu, 2, "gpu"), "cpu in node pool gpu");
    EXPECT_EQ(exceeded_by(Consumption::cpu, 2, "all"), "cpu in node pool gpu");
    quota_.mutable_limits(0)->set_region("elsewhere");
    EXPECT_EQ(exceeded_by(Consumption::cpu, 2, "gpu"), "");
}

}  // namespace
}  // namespace drover::state
