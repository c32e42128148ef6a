// A small virtual machine for tests that need kernel features the host may lack, mainly cgroups v2.
// It boots the kernel that DROVER_GUEST_KERNEL names, or else the newest one in /boot. It installs
// nothing on the host.
#pragma once

#include <string>

namespace drover::guest {

// Returns the reason why no VM can start on this machine, or an empty string if a VM can start.
[[nodiscard]] std::string why_not();

class Guest {
public:
    // `folder` is the working directory for the VM's files.
    explicit Guest(std::string folder);

    // Copies a program and its shared libraries into the VM. The busybox commands are always
    // present.
    void add(const std::string& program, const std::string& place);
    // Boots the VM, runs the shell script as its init process, and returns the console output.
    [[nodiscard]] std::string run(const std::string& script) const;

private:
    std::string folder_;
    std::string programs_;  // shell words of the form 'HOST_PATH=GUEST_PATH'
};

}  // namespace drover::guest
