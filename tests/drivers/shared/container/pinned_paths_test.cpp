// Tests which allocation paths a container may mount, even if tasks have planted symlinks.
#include "drivers/shared/container/files/pinned_paths.hpp"

#include <sys/wait.h>

#include "tests/drivers/shared/container/container_task.hpp"

namespace drover::drivers {
namespace {

TEST(PinnedPaths, must_be_task_directories_of_the_allocation) {
    if (::geteuid() != 0) GTEST_SKIP() << "only root can hold a place by a mount";
    TemporaryDirectory root;
    const ContainerTask task{root.path()};
    const std::string allocation = task.spec.task_dir.substr(0, task.spec.task_dir.rfind('/'));
    for (const char* folder : {"/outside", "/alloc/inside"}) {
        const std::string place = folder[1] == 'o' ? root.path() + folder : allocation + folder;
        ASSERT_TRUE(make_directories(place).has_value());
    }
    for (const char* folder : {"/other/secrets", "/other/executor", "/other/local"}) {
        ASSERT_TRUE(make_directories(allocation + folder).has_value());
    }
    const std::string local = task.spec.task_dir + "/local";
    ASSERT_EQ(::symlink((root.path() + "/outside").c_str(), (local + "/out").c_str()), 0);
    ASSERT_EQ(::symlink("../../alloc/inside", (local + "/in").c_str()), 0);
    const std::pair<const char*, bool> rows[]{
        {"local", true},          {"local/new/deep", true},    {"local/in", true},
        {"../alloc/data", true},  {"../other/local", true},    {"local/out", false},
        {"local/out/new", false}, {"../../../outside", false}, {"..", false},
        {"../other", false},      {"../other/secrets", false}, {"../other/executor", false},
        {"container", false},
    };
    PinnedPaths places{task.spec.task_dir + "/container/1"};
    for (const auto& [path, allowed] : rows) {
        const auto held = places.hold(task.spec.task_dir, path, true);
        EXPECT_EQ(held.has_value(), allowed) << path;
    }
}

TEST(PinnedPaths, are_unaffected_by_a_symlink_swap) {
    if (::geteuid() != 0) GTEST_SKIP() << "only root can hold a place by a mount";
    TemporaryDirectory root;
    const ContainerTask task{root.path()};
    const std::string conf = task.spec.task_dir + "/local/conf";
    const std::string folder = task.spec.task_dir + "/container/1";
    ASSERT_TRUE(make_directories(conf).has_value());
    ASSERT_TRUE(replace_file(conf, "text", "own", Durability::process_crash));
    ASSERT_TRUE(replace_file(root.path(), "text", "foreign", Durability::process_crash));
    {
        PinnedPaths places{folder};
        const auto held = places.hold(task.spec.task_dir, "local/conf", true);
        ASSERT_TRUE(held.has_value()) << held.error().message;
        ASSERT_EQ(::rename(conf.c_str(), (conf + "2").c_str()), 0);
        ASSERT_EQ(::symlink(root.path().c_str(), conf.c_str()), 0);
        EXPECT_EQ(content_of(*held + "/text"), "own");
    }
    EXPECT_TRUE(remove_tree(folder).has_value()) << "nothing is left mounted there";
    EXPECT_EQ(content_of(conf + "2/text"), "own") << "and what was mounted is whole";
}

TEST(PinnedPaths, left_by_a_killed_agent_do_not_block_cleanup) {
    if (::geteuid() != 0) GTEST_SKIP() << "only root can hold a place by a mount";
    TemporaryDirectory root;
    const ContainerTask task{root.path()};
    const std::string folder = task.spec.task_dir + "/container/1";
    const std::string conf = task.spec.task_dir + "/local/conf";
    ASSERT_TRUE(make_directories(conf).has_value());
    ASSERT_TRUE(replace_file(conf, "text", "own", Durability::process_crash));
    const pid_t agent = ::fork();
    if (agent == 0) {
        PinnedPaths places{folder};
        const bool held = places.hold(task.spec.task_dir, "local/conf", true).has_value() &&
                          places.hold(task.spec.task_dir, "local/conf/text", true).has_value();
        ::_exit(held ? 0 : 1);
    }
    int status = 0;
    ::waitpid(agent, &status, 0);
    ASSERT_EQ(status, 0);
    ASSERT_EQ(content_of(folder + "/held-0/text"), "own");
    const auto removed = remove_tree(folder);
    EXPECT_TRUE(removed.has_value()) << removed.error().message;
    EXPECT_EQ(content_of(conf + "/text"), "own") << "what was mounted is whole";
}

}  // namespace
}  // namespace drover::drivers
