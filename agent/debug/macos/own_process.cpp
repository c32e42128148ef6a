// See agent/debug/own_process.hpp. This file does not look at single threads, mappings and
// connections.
#include "agent/debug/own_process.hpp"

#include <libproc.h>
#include <unistd.h>

namespace drover::agent {

OwnMemory own_memory() {
    proc_taskinfo info{};
    ::proc_pidinfo(::getpid(), PROC_PIDTASKINFO, 0, &info, sizeof info);
    return {info.pti_resident_size, info.pti_resident_size,
            static_cast<std::uint64_t>(info.pti_threadnum)};
}

std::map<int, OwnThread> own_threads() { return {}; }

std::map<std::string, std::int64_t> own_mappings() { return {}; }

std::size_t own_connections_at(const std::vector<std::string>& /*addresses*/) { return 0; }

}  // namespace drover::agent
