#include "agent/api/http/prediction_process.hpp"

#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>

#include "engine/base/text.hpp"
#include "io/os/process.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::agent {
namespace {

constexpr rlim_t prediction_cpu_seconds_max = 300, prediction_bytes_max = rlim_t{2} << 30;
constexpr std::size_t report_bytes_max = std::size_t{32} << 20, message_bytes_max = 1000;
// A prediction gets a tenth of a busy task's CPU time. At 19, a busy machine starves it.
constexpr int niceness = 10;

drivers::UniqueFd file_in_memory(const std::string& bytes = {}) {
    drivers::UniqueFd file{::memfd_create("prediction", MFD_CLOEXEC)};
    if (file.valid() && !drivers::write_fully(file.get(), bytes, "memory")) file.reset();
    return file;
}

std::string content_of(const drivers::UniqueFd& file) {
    return drivers::read_file("/proc/self/fd/" + std::to_string(file.get()), report_bytes_max)
        .value_or("");
}

// Under memory pressure, the kernel ends the prediction before any agent or task.
bool restrain(pid_t pid) {
    std::ofstream{"/proc/" + std::to_string(pid) + "/oom_score_adj"} << 1000;
    const auto limit = [pid](auto resource, rlim_t most) {
        rlimit own{};
        ::getrlimit(resource, &own);
        own.rlim_cur = own.rlim_max = std::min(most, own.rlim_max);
        return ::prlimit(pid, resource, &own, nullptr) == 0;
    };
    return ::setpriority(PRIO_PROCESS, static_cast<id_t>(pid), niceness) == 0 &&
           limit(RLIMIT_CORE, 0) && limit(RLIMIT_CPU, prediction_cpu_seconds_max) &&
           limit(RLIMIT_DATA, prediction_bytes_max) && limit(RLIMIT_FSIZE, report_bytes_max);
}

}  // namespace

Result<void> PredictionProcess::start(const std::vector<std::string>& options,
                                      const std::string& snapshot, const std::string& health) {
    stop();
    const drivers::UniqueFd state = file_in_memory(snapshot), facts = file_in_memory(health);
    output_ = file_in_memory();
    errors_ = file_in_memory();
    if (!state.valid() || !facts.valid() || !output_.valid() || !errors_.valid())
        return fail(Errc::overloaded, "the agent lacks the memory for a prediction");
    const std::string program = std::filesystem::path{os::own_program()}.replace_filename("sim");
    drivers::Spawn plan{
        .command = {program, "what-if", "/proc/self/fd/3", "--health=/proc/self/fd/4", "--json"},
        .descriptors = {drivers::Spawn::null_device, output_.get(), errors_.get(), state.get(),
                        facts.get()},
        .closes_other_descriptors = true};
    plan.command.insert(plan.command.end(), options.begin(), options.end());
    const auto child = drivers::spawn_program(plan);
    if (!child)
        return fail(Errc::unsupported,
                    child.error().message + "; install the package's `sim` beside `drover`");
    pid_ = *child;
    if (restrain(pid_)) return {};
    stop();
    return fail(Errc::internal, "the agent may not set the limits of a prediction");
}

std::optional<Result<std::string>> PredictionProcess::take_report() {
    int status = 0;
    if (pid_ == 0 || ::waitpid(pid_, &status, WNOHANG) == 0) return std::nullopt;
    pid_ = 0;
    if (std::string report = content_of(output_); WIFEXITED(status) && report.starts_with('{'))
        return report;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 2)
        return fail(Errc::invalid_argument, progress());
    return fail(Errc::overloaded,
                "the prediction has ended early; an agent gives it 2 GiB and 5 minutes, and "
                "`drover operator what-if` has no limits");
}

std::string PredictionProcess::progress() const {
    std::string text = content_of(errors_);
    if (text.ends_with('\n')) text.pop_back();
    return clean_text(text.substr(text.rfind('\n') + 1), message_bytes_max);
}

void PredictionProcess::stop() {
    if (pid_ != 0) {
        ::kill(pid_, SIGKILL);
        drivers::wait_for_child(std::exchange(pid_, 0));
    }
    output_.reset();
    errors_.reset();
}

}  // namespace drover::agent
