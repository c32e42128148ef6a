// This program links newer_glibc.cpp. Its functions are compared with those of the machine's glibc.
#include <dlfcn.h>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mount.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <vector>

namespace drover {
namespace {

template <class Function>
Function* glibc_version_of(Function* own, const char* name) {
    auto* const found = reinterpret_cast<Function*>(::dlsym(RTLD_DEFAULT, name));
    EXPECT_NE(found, own) << name << " replaces glibc's function for the whole process";
    return found;
}

TEST(NewerGlibc, finds_the_same_unwind_tables_as_glibc) {
    const auto original = glibc_version_of(::_dl_find_object, "_dl_find_object");
    int on_stack = 0;
    for (void* const address :
         {reinterpret_cast<void*>(::arc4random), ::dlsym(RTLD_DEFAULT, "puts"),
          ::dlsym(RTLD_DEFAULT, "__cxa_throw"), static_cast<void*>(&on_stack)}) {
        dl_find_object found{}, expected{};
        EXPECT_EQ(::_dl_find_object(address, &found), original(address, &expected));
        EXPECT_EQ(found.dlfo_eh_frame, expected.dlfo_eh_frame);
    }
}

TEST(NewerGlibc, fills_a_whole_buffer_with_random_bytes) {
    std::vector<std::uint64_t> words(100'000);
    ::arc4random_buf(words.data(), words.size() * sizeof words[0]);
    EXPECT_EQ(std::ranges::count(words, 0U), 0);
}

TEST(NewerGlibc, fails_as_glibc_does) {
    const auto compare = [](auto* own, const char* name, auto... arguments) {
        EXPECT_EQ(glibc_version_of(own, name)(arguments...), -1) << name;
        const int expected = errno;
        errno = 0;
        EXPECT_EQ(own(arguments...), -1) << name;
        EXPECT_EQ(errno, expected) << name;
    };
    compare(::fsopen, "fsopen", "no-such-type", 0U);
    compare(::fsconfig, "fsconfig", -1, 0U, "key", nullptr, 0);
    compare(::fsmount, "fsmount", -1, 0U, 0U);
    compare(::open_tree, "open_tree", AT_FDCWD, "/no/such/path", 0U);
    compare(::move_mount, "move_mount", -1, "from", -1, "to", 0U);
    compare(::mount_setattr, "mount_setattr", -1, "path", 0U, nullptr, sizeof(mount_attr));
}

}  // namespace
}  // namespace drover
