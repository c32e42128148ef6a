// A small virtual machine for tests of what this machine's kernel lacks, above all control groups
// of version 2. Its kernel is the newest in /boot, or what DROVER_GUEST_KERNEL names; nothing of it
// is installed.
#pragma once

#include <string>

namespace drover::guest {

// Why none can be started here; empty where one can.
[[nodiscard]] std::string why_not();

class Guest {
public:
    // A folder to work in.
    explicit Guest(std::string folder);

    // Puts a program there, with the libraries that it needs. Those of busybox are there already.
    void add(const std::string& program, const std::string& place);
    // What its console has shown once this shell script, its first process, has ended.
    [[nodiscard]] std::string run(const std::string& script) const;

private:
    std::string folder_;
    std::string programs_;  // words of a shell: 'PROGRAM=PLACE'
};

}  // namespace drover::guest
