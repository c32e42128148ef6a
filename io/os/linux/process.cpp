// See io/os/process.hpp.
#include "io/os/process.hpp"

#include <pthread.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/utsname.h>

#include <cstdlib>
#include <fstream>

#include "io/os/directory.hpp"

namespace drover::os {

void prepare_process() {}

const char* const program_suffix = "";

std::string own_program() { return read_link_at(working_directory, "/proc/self/exe").value_or(""); }

std::vector<std::string> own_arguments() {
    std::vector<std::string> arguments;
    std::ifstream all{"/proc/self/cmdline"};
    for (std::string one; std::getline(all, one, '\0');) arguments.push_back(one);
    return arguments;
}

unsigned own_user() { return ::geteuid(); }

unsigned own_group() { return ::getegid(); }

bool is_root() { return own_user() == 0; }

std::vector<std::string> own_environment() {
    std::vector<std::string> variables;
    for (char** one = ::environ; one != nullptr && *one != nullptr; ++one)
        variables.emplace_back(*one);
    return variables;
}

void set_variable(const std::string& name, const std::string& value) {
    (void)::setenv(name.c_str(), value.c_str(), 1);
}

std::optional<std::uint64_t> open_files_max() {
    rlimit files{};
    if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return std::nullopt;
    return files.rlim_cur;
}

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

void on_fork(void (*in_child)()) { ::pthread_atfork(nullptr, nullptr, in_child); }

SystemNames system_names() {
    utsname names{};
    (void)::uname(&names);
    return {"linux", names.release, names.version, names.machine, names.nodename};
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
