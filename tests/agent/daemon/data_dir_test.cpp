// Tests the warning that a server logs when it finds Nomad's state in its data directory.
#include "agent/daemon/data_dir.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

TEST(DataDir, nomad_state_causes_a_warning_on_the_first_start_only) {
    const io::TemporaryDirectory directory;
    const auto raft = directory.path() / "raft";
    EXPECT_EQ(warn_of_nomad_state(directory.path()), "");
    std::filesystem::create_directories(raft);
    std::ofstream{raft / "raft.db"} << "bolt";
    EXPECT_TRUE(warn_of_nomad_state(directory.path()).starts_with((raft / "raft.db").string()));
    std::filesystem::create_directories(raft / "store");
    EXPECT_EQ(warn_of_nomad_state(directory.path()), "") << "Drover has its own state by now";
}

}  // namespace
}  // namespace drover::agent
