// The part of io/os/process.hpp that Linux does in its own way.
#include "io/os/process.hpp"

#include <sys/random.h>
#include <sys/resource.h>

#include <fstream>

#include "io/os/directory.hpp"

namespace drover::os {

const bool runs_tasks = true;

std::string own_program() { return read_link_at(working_directory, "/proc/self/exe").value_or(""); }

std::vector<std::string> own_arguments() {
    std::vector<std::string> arguments;
    std::ifstream all{"/proc/self/cmdline"};
    for (std::string one; std::getline(all, one, '\0');) arguments.push_back(one);
    return arguments;
}

char** environment_block() { return ::environ; }

std::uint64_t peak_memory_bytes() {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    return static_cast<std::uint64_t>(usage.ru_maxrss) * 1024;
}

// Requests of up to 256 bytes are never cut short once the system's pool is ready.
bool random_bytes(void* room, std::size_t size) {
    while (::getrandom(room, size, 0) != static_cast<ssize_t>(size)) {
        if (errno != EINTR) return false;
    }
    return true;
}

// Only root may read the board's ID. The second one belongs to the installation.
std::vector<std::string> machine_ids() {
    std::vector<std::string> ids;
    for (const char* file : {"/sys/class/dmi/id/product_uuid", "/etc/machine-id"}) {
        if (std::string id; std::ifstream{file} >> id) ids.push_back(id);
    }
    return ids;
}

}  // namespace drover::os
