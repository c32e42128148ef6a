// The first process of a host and the namespaces that it holds: processes, network, mounts, name.
// When it ends the kernel ends every other process of the host and takes the namespaces away, and
// it ends with the thread that made it: nothing is left behind, however the test program ends.
#pragma once

#include <sched.h>
#include <sys/types.h>

#include <filesystem>
#include <string>
#include <utility>

namespace drover::agent::hosts {

// A file descriptor that is closed with its owner, and in every program that is run.
class Descriptor {
public:
    explicit Descriptor(int number) : number_{number} {}
    ~Descriptor();
    Descriptor(Descriptor&& other) noexcept : number_{std::exchange(other.number_, -1)} {}
    Descriptor& operator=(Descriptor&& other) noexcept {
        std::swap(number_, other.number_);
        return *this;
    }

    [[nodiscard]] int get() const { return number_; }

private:
    int number_;
};

class FirstProcess {
public:
    // Throws std::runtime_error where the system does not allow it.
    explicit FirstProcess(const std::string& host_name);
    ~FirstProcess();
    FirstProcess(const FirstProcess&) = delete;
    FirstProcess& operator=(const FirstProcess&) = delete;

    [[nodiscard]] pid_t pid() const { return pid_; }
    // A file as the host sees it: its /proc, /sys, /run and /etc/hosts are its own.
    [[nodiscard]] std::filesystem::path see(const std::filesystem::path& file) const;
    // Moves the caller into its network, its files, or both. A forked child may call this before it
    // runs a program: it only calls the kernel. A thread beside others can enter the network alone.
    enum Part : int { network = CLONE_NEWNET, files = CLONE_NEWNS | CLONE_NEWUTS };
    [[nodiscard]] bool enter(int parts = network | files) const noexcept;

private:
    friend class Births;
    pid_t pid_{-1};
    Descriptor handle_;
};

// While it lives, what this thread forks is born among the processes of a host (null: nowhere else
// than it would be).
class Births {
public:
    explicit Births(const FirstProcess* host);
    ~Births();
    Births(const Births&) = delete;
    Births& operator=(const Births&) = delete;

private:
    Descriptor own_;
};

}  // namespace drover::agent::hosts
