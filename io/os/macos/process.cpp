// The part of io/os/process.hpp that macOS does in its own way.
#include "io/os/process.hpp"

#include <crt_externs.h>
#include <libproc.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <unistd.h>
#include <uuid/uuid.h>

#include <array>

namespace drover::os {

const bool runs_tasks = false;

std::string own_program() {
    std::array<char, PROC_PIDPATHINFO_MAXSIZE> path{};
    return ::proc_pidpath(::getpid(), path.data(), path.size()) > 0 ? path.data() : "";
}

std::vector<std::string> own_arguments() {
    return {*::_NSGetArgv(), *::_NSGetArgv() + *::_NSGetArgc()};
}

char** environment_block() { return *::_NSGetEnviron(); }

std::uint64_t peak_memory_bytes() {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    return static_cast<std::uint64_t>(usage.ru_maxrss);
}

bool random_bytes(void* room, std::size_t size) { return ::getentropy(room, size) == 0; }

std::vector<std::string> machine_ids() {
    uuid_t id{};
    const timespec timeout{5, 0};
    if (::gethostuuid(id, &timeout) != 0) return {};
    uuid_string_t text{};
    ::uuid_unparse_lower(id, text);
    return {text};
}

}  // namespace drover::os
