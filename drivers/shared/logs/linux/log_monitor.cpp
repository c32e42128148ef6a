#include "drivers/shared/logs/log_monitor.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

#include "drivers/shared/logs/log_rotator.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

// The monitor gets the FIFOs as its standard descriptors, because any other may be the one
// through which its program is run.
constexpr std::array monitor_fifos{"/stdout", "/stderr", "/stop"};
constexpr int monitor_stdout = 0, monitor_stderr = 1, monitor_stop = 2;
constexpr int monitor_wait_ms = 5000;

void copy_fifo(int fifo, LogRotator& files) {
    std::array<char, std::size_t{64} << 10> buffer{};  // the capacity of a FIFO
    const ssize_t size = ::read(fifo, buffer.data(), buffer.size());
    if (size > 0) (void)files.write({buffer.data(), static_cast<std::size_t>(size)});
}

}  // namespace

// The monitor also holds each FIFO open for writing, so a writer may leave and return.
Result<void> start_log_monitor(const std::string& program, const std::string& directory,
                               const TaskSpec& spec) {
    Spawn plan{.command = {program, "log-monitor", spec.log_dir, spec.task,
                           std::to_string(spec.logs.files_max),
                           std::to_string(spec.logs.file_size_bytes_max)},
               .descriptors = {}};
    // A start that an earlier agent has begun keeps its monitor.
    if (UniqueFd{
            ::open((directory + monitor_fifos.back()).c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC)}
            .valid())
        return {};
    std::vector<UniqueFd> fifos;
    for (const char* const name : monitor_fifos) {
        const std::string path = directory + name;
        if (::mkfifo(path.c_str(), private_file) != 0 && errno != EEXIST)
            return fail_errno("cannot create", path, errno);
        plan.descriptors.push_back(
            fifos.emplace_back(::open(path.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC)).get());
        if (!fifos.back().valid()) return fail_errno("cannot open", path, errno);
    }
    const auto pid = spawn_program(plan, "the log monitor");
    if (!pid) return tl::unexpected{pid.error()};
    if (wait_for_child(*pid) != 0)
        return fail(Errc::overloaded, "cannot open the task's log files in " + spec.log_dir);
    return {};
}

void stop_log_monitor(const std::string& directory) {
    const UniqueFd stop{
        ::open((directory + monitor_fifos.back()).c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC)};
    pollfd reader_gone{stop.get(), 0, 0};
    if (stop.valid() && ::write(stop.get(), "\n", 1) == 1) ::poll(&reader_gone, 1, monitor_wait_ms);
}

int log_monitor_main(int argc, char** argv) {
    if (argc != 5) return 2;
    ::close_range(monitor_stop + 1, ~0U, 0);
    const std::string task = argv[2];
    const LogLimits limits{std::strtoll(argv[3], nullptr, 10), std::strtoll(argv[4], nullptr, 10)};
    LogRotator output{argv[1], task + ".stdout", limits}, errors{argv[1], task + ".stderr", limits};
    if (!output.open() || !errors.open()) return 1;
    if (const pid_t child = ::fork(); child != 0) return child < 0 ? 1 : 0;
    ::setsid();
    while (true) {
        std::array<pollfd, 3> watched{
            {{monitor_stdout, POLLIN, 0}, {monitor_stderr, POLLIN, 0}, {monitor_stop, POLLIN, 0}}};
        ::poll(watched.data(), watched.size(), monitor_wait_ms);
        copy_fifo(monitor_stdout, output);
        copy_fifo(monitor_stderr, errors);
        struct stat stop{};
        if (watched.back().revents != 0 || ::fstat(monitor_stop, &stop) != 0 || stop.st_nlink == 0)
            return 0;
    }
}

}  // namespace drover::drivers
