// How a node takes a list that leaves out its unchanged host volumes.
#include <gtest/gtest.h>

#include "engine/client/volumes/host_volumes.hpp"

namespace drover::client {
namespace {

// Rebuilt servers take the node's index for one of their own log.
TEST(VolumeList, an_allocation_awaits_an_unchanged_volume_that_the_node_does_not_know) {
    const std::string volume_id(sizeof(Uuid), 'v');
    const Uuid user = Uuid::from_raw(std::string(sizeof(Uuid), 'a')).value();
    schema::Allocation allocation;
    allocation.mutable_allocated_resources()->mutable_shared()->add_volumes()->set_volume_id(
        volume_id);
    HostVolumes volumes;
    volumes.add_user(user, allocation);

    schema::AllocationList list;
    list.set_unchanged_volumes(volume_id);
    EXPECT_FALSE(volumes.take_list(list));
    const Result<bool> available = volumes.is_available(user);
    ASSERT_TRUE(available.has_value()) << available.error().message;
    EXPECT_FALSE(*available);

    EXPECT_TRUE(volumes.take_list({}));
    EXPECT_FALSE(volumes.is_available(user).has_value()) << "a complete list lacks the volume";
}

}  // namespace
}  // namespace drover::client
