#include "tests/agent/client/network/own_machine.hpp"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <thread>

namespace drover::network {

std::optional<std::string> no_own_machine() {
    if (::geteuid() != 0) return "needs root, for network namespaces";
    if (::access("/usr/lib/cni/bridge", X_OK) != 0)
        return "needs the package containernetworking-plugins";
    if (std::system("command -v iptables ip >/dev/null") != 0)
        return "needs the packages iptables and iproute2";
    return std::nullopt;
}

void on_own_machine(const std::function<void()>& body) {
    std::thread{[&] {
        ASSERT_EQ(::unshare(CLONE_NEWNET | CLONE_NEWNS), 0);
        ASSERT_EQ(::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr), 0);
        for (const char* const folder : {"/run", "/var/lib"})
            ASSERT_EQ(::mount("own", folder, "tmpfs", 0, nullptr), 0) << folder;
        ASSERT_EQ(std::system("ip link set lo up"), 0);
        body();
    }}.join();
}

std::string printed(const std::string& command) {
    std::FILE* const pipe = ::popen((command + " 2>&1").c_str(), "r");
    std::string text;
    std::array<char, 4096> part{};
    while (const std::size_t size = std::fread(part.data(), 1, part.size(), pipe))
        text.append(part.data(), size);
    ::pclose(pipe);
    return text;
}

}  // namespace drover::network
