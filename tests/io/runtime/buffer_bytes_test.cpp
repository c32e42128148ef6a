// The totals behind the metric runtime.buffer_bytes.
#include "io/runtime/buffer_bytes.hpp"

#include <gtest/gtest.h>

namespace drover::io {
namespace {

TEST(BufferBytes, the_total_follows_changes_moves_and_destruction) {
    const auto& total = buffer_totals[static_cast<std::size_t>(Buffer::provider_cache)];
    {
        BufferBytes<Buffer::provider_cache> one, other;
        one += 10;
        one -= 3;
        other = 100;
        EXPECT_EQ(total, 107U);
        other = std::move(one);
        EXPECT_EQ(total, 7U);
    }
    EXPECT_EQ(total, 0U);
}

}  // namespace
}  // namespace drover::io
