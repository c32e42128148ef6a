// Tests that a command in the task directory becomes executable, and that other files do not.
#include "drivers/shared/executor/local_command.hpp"

#include <sys/stat.h>

#include <fstream>

#include "tests/drivers/support.hpp"

namespace drover::drivers {
namespace {

class LocalCommandTest : public testing::Test {
protected:
    LocalCommandTest() {
        for (const char* folder : {"/task", "/task/local"}) {
            ::mkdir((root_.path() + folder).c_str(), 0755);
        }
        order_.task_dir = root_.path() + "/task";
    }

    std::string make_file(const std::string& name) {
        const std::string path = root_.path() + "/" + name;
        std::ofstream{path} << "#!/bin/sh\n";
        ::chmod(path.c_str(), 0640);
        return path;
    }

    mode_t mode_after(const std::string& command, const std::string& path) {
        order_.command = command;
        make_local_command_executable(order_);
        struct stat info{};
        EXPECT_EQ(::stat(path.c_str(), &info), 0) << path;
        ::chmod(path.c_str(), 0640);
        return info.st_mode & 07777U;
    }

    TemporaryDirectory root_;
    TaskOrder order_;
};

TEST_F(LocalCommandTest, is_found_by_every_way_to_name_it) {
    const std::string fetched = make_file("task/local/tool");
    const std::string rendered = make_file("task/run.sh");
    EXPECT_EQ(mode_after("tool", fetched), 0755U);
    EXPECT_EQ(mode_after("local/tool", fetched), 0755U);
    EXPECT_EQ(mode_after(fetched, fetched), 0755U);
    EXPECT_EQ(mode_after("run.sh", rendered), 0755U);
    EXPECT_EQ(mode_after("/local/tool", fetched), 0640U) << "the host's /local";
    order_.isolation.emplace();
    EXPECT_EQ(mode_after("/local/tool", fetched), 0755U);
}

TEST_F(LocalCommandTest, leaves_files_outside_as_they_are) {
    const std::string outside = make_file("outside");
    ASSERT_EQ(::symlink(outside.c_str(), (order_.task_dir + "/link").c_str()), 0);
    ASSERT_EQ(::link(outside.c_str(), (order_.task_dir + "/name").c_str()), 0);
    for (const std::string command : {"link", "name", "../outside", "local/../../outside"}) {
        EXPECT_EQ(mode_after(command, outside), 0640U) << command;
    }
    EXPECT_EQ(mode_after(outside, outside), 0640U);
}

}  // namespace
}  // namespace drover::drivers
