// Switches on the flight recorder of every agent in a cluster, and replays what they have recorded.
#pragma once

#include <gtest/gtest.h>

#include "sim/tools/replay/replay.hpp"
#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::cluster {

class Recordings {
public:
    // The cluster must not have started yet.
    explicit Recordings(Cluster& cluster) : machines_{cluster.machines()} {
        for (Machine* const machine : machines_) machine->record_flights(keys_.public_pem);
    }

    void expect_equal_replays() const {
        for (const Machine* const machine : machines_) {
            std::uint64_t files = 0, steps = 0;
            for (const auto& file :
                 std::filesystem::directory_iterator{machine->directory() / "recordings"}) {
                SCOPED_TRACE(file.path());
                auto reader = io::recording::Reader::open(file.path(), keys_.private_pem);
                const auto report = reader.and_then([](auto& one) { return sim::replay(one); });
                // An agent may be killed while it writes its start.
                if (!report &&
                    (file.file_size() == 0 || report.error().message.starts_with("the file ends")))
                    continue;
                ASSERT_TRUE(report) << report.error().message;
                EXPECT_FALSE(report->last_step_differs) << "step " << report->steps;
                EXPECT_EQ(report->damage, "");
                EXPECT_NE(report->ending, io::recording::Ending::limit);
                ++files;
                steps += report->equal_steps;
            }
            std::cout << machine->name() << ": " << steps << " equal steps in " << files
                      << " recordings\n";
            EXPECT_GT(steps, 0U);
        }
    }

private:
    std::vector<Machine*> machines_;
    io::recording::KeyPair keys_ = io::recording::generate_key_pair();
};

}  // namespace drover::agent::cluster
