#include "io/os/process.hpp"

#include <pthread.h>
#include <sys/resource.h>
#include <sys/utsname.h>

#include <cstdlib>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {

void prepare_process() {}

const char* const program_suffix = "";

unsigned own_user() { return ::geteuid(); }

unsigned own_group() { return ::getegid(); }

bool is_root() { return own_user() == 0; }

std::vector<std::string> own_environment() {
    std::vector<std::string> variables;
    for (char** one = environment_block(); one != nullptr && *one != nullptr; ++one)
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

void on_fork(void (*in_child)()) { ::pthread_atfork(nullptr, nullptr, in_child); }

SystemNames system_names() {
    utsname names{};
    (void)::uname(&names);
    const std::string machine = names.machine;
    return {kernel_name, names.release, names.version, machine == "arm64" ? "aarch64" : machine,
            names.nodename};
}

}  // namespace drover::os
