// Tests the backoff for allocation reports that fail to reach a server.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

TEST(ReportRetry, RetriesBackOffWhileServersAreUnreachable) {
    JobSpec spec;
    spec.attempts = 0;
    ScriptedHost host;
    host.place_and_run(1, spec);
    const auto reports = [&] {
        return std::ranges::count_if(host.log, [](const auto& effect) {
            const auto* sent = std::get_if<SendRequest>(&effect);
            return sent != nullptr && sent->request->has_update_allocations();
        });
    };
    const auto before = reports();
    host.reachable = false;
    host.exit(1, "web", {.exit_code = 1});
    host.advance(seconds{2});
    EXPECT_GE(reports() - before, 2);
    EXPECT_LE(reports() - before, 5) << "each waits about twice as long as the one before";
}

}  // namespace
}  // namespace drover::client
