// The init process of a simulated host, which holds its PID, network, mount and UTS namespaces.
// When it exits, the kernel kills the host's other processes and removes the namespaces. It dies
// with the thread that created it, so even a crashed test leaves nothing behind.
#pragma once

#include <sched.h>
#include <sys/types.h>

#include <filesystem>
#include <string>

#include "io/os/files/posix.hpp"

namespace drover::agent::hosts {

using drivers::UniqueFd;

class InitProcess {
public:
    // Throws std::runtime_error if the system does not allow creating the namespaces.
    explicit InitProcess(const std::string& host_name);
    ~InitProcess();
    InitProcess(const InitProcess&) = delete;
    InitProcess& operator=(const InitProcess&) = delete;

    [[nodiscard]] pid_t pid() const { return pid_; }
    // Returns a path to the file as the host sees it. Each host has its own /proc, /sys, /run and
    // /etc/hosts.
    [[nodiscard]] std::filesystem::path host_path(const std::filesystem::path& file) const;
    // enter() moves the caller into the host's network namespace, its mount and UTS namespaces, or
    // all of them. It is a single system call, so it is safe between fork and exec. A thread of a
    // multithreaded process can enter only the network namespace.
    enum Part : int { network = CLONE_NEWNET, files = CLONE_NEWNS | CLONE_NEWUTS };
    [[nodiscard]] bool enter(int parts = network | files) const noexcept;

private:
    friend class PidNamespaceScope;
    pid_t pid_{-1};
    UniqueFd handle_;
};

// While this object exists, processes that this thread forks start in the host's PID namespace. A
// null host changes nothing.
class PidNamespaceScope {
public:
    explicit PidNamespaceScope(const InitProcess* host);
    ~PidNamespaceScope();
    PidNamespaceScope(const PidNamespaceScope&) = delete;
    PidNamespaceScope& operator=(const PidNamespaceScope&) = delete;

private:
    UniqueFd own_;
};

}  // namespace drover::agent::hosts
