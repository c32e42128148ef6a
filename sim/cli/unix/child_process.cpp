#include "sim/cli/child_process.hpp"

#include <poll.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <sstream>

#include "engine/base/text.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/coverage/check_coverage.hpp"

namespace drover::sim {
namespace {

Duration cpu_time_in(const rusage& usage) {
    return std::chrono::seconds{usage.ru_utime.tv_sec + usage.ru_stime.tv_sec} +
           std::chrono::microseconds{usage.ru_utime.tv_usec + usage.ru_stime.tv_usec};
}

// `ended.output` holds all that the child has printed.
void collect_exit(pid_t process, ChildProcesses::Ended& ended) {
    int status = 0;
    rusage usage{};
    while (wait4(process, &status, 0, &usage) < 0 && errno == EINTR) continue;
    ended.cpu = cpu_time_in(usage);
    std::string printed = std::move(*ended.output);
    if (status == 0) {
        ended.output = printed.substr(printed.find('\0') + 1);
        return;
    }
    const int signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    if (signal != 0 && signal != SIGALRM)
        printed += std::string{"the process was ended by a signal: "} + strsignal(signal);
    ended.output = fail(signal == SIGALRM ? Errc::timed_out : Errc::internal, printed);
}

}  // namespace

ChildProcesses::~ChildProcesses() {
    for (Child& child : children_) {
        kill(child.process, SIGKILL);
        close(child.pipe);
        collect_exit(child.process, child.so_far);
    }
}

void ChildProcesses::start(std::uint64_t tag, Duration limit,
                           const std::function<std::string()>& compute) {
    std::array<int, 2> ends{};
    std::cout.flush();
    const pid_t child = pipe(ends.data()) == 0 ? fork() : -1;
    if (child < 0) {
        std::cerr << "sim: cannot start a process: " << std::strerror(errno) << "\n";
        std::exit(EXIT_FAILURE);
    }
    if (child == 0) {
        std::signal(SIGABRT, [](int) { std::_Exit(EXIT_FAILURE); });
        alarm(static_cast<unsigned>(std::chrono::ceil<std::chrono::seconds>(limit).count()));
        close(ends[0]);
        for (const Child& other : children_) close(other.pipe);
        dup2(ends[1], STDERR_FILENO);
        const std::string result = compute();
        alarm(0);                     // the parent may be busy before it reads
        std::cerr << '\0' << result;  // the zero ends whatever the computation has printed
        std::_Exit(EXIT_SUCCESS);
    }
    close(ends[1]);
    children_.push_back({{tag, std::string{}, {}}, child, ends[0]});
}

std::optional<ChildProcesses::Ended> ChildProcesses::wait(Duration timeout) {
    const auto end = std::chrono::steady_clock::now() + timeout;
    std::vector<pollfd> pipes;
    for (const Child& child : children_) pipes.push_back({child.pipe, POLLIN, 0});
    std::array<char, 16384> buffer{};
    while (true) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(
            std::max(end - std::chrono::steady_clock::now(), Duration{}));
        if (poll(pipes.data(), static_cast<nfds_t>(pipes.size()), static_cast<int>(left.count())) <=
            0)
            return std::nullopt;
        for (std::size_t i = 0; i < pipes.size(); ++i) {
            if (pipes[i].revents == 0) continue;
            const ssize_t count = read(pipes[i].fd, buffer.data(), buffer.size());
            if (count > 0) {
                children_[i].so_far.output->append(buffer.data(), static_cast<std::size_t>(count));
                continue;
            }
            Child child = std::move(children_[i]);
            children_.erase(children_.begin() + static_cast<std::ptrdiff_t>(i));
            close(child.pipe);
            collect_exit(child.process, child.so_far);
            return std::move(child.so_far);
        }
    }
}

Result<RunReport> run_in_child(const std::string& name, Duration limit,
                               const std::function<RunReport(const RunProgress&)>& run) {
    const int terminal = dup(STDERR_FILENO);
    Pace pace;
    const auto progress = [&](Duration time, std::uint64_t /*events*/) {
        if (pace.is_due())
            dprintf(terminal, "%s: at %s\n", escaped_for_terminal(name).c_str(),
                    seconds(time).c_str());
    };
    const auto output = in_child_process(limit, [&] {
        try {
            const RunReport report = run(progress);
            return omissions_line(report.coverage.checks) + static_cast<char>(report.verdict) +
                   std::to_string(report.failed_at.count()) + " " + report.check + " " +
                   report.message;
        } catch (const std::exception& error) {
            std::cerr << error.what();
            std::_Exit(EXIT_FAILURE);
        }
    });
    close(terminal);
    if (!output) return tl::unexpected{output.error()};
    std::istringstream fields{*output};
    RunReport report;
    std::string omissions;
    std::getline(fields, omissions);
    add_omissions(report.coverage.checks, omissions);
    report.verdict = static_cast<Class>(fields.get());
    Duration::rep failed_at = 0;
    std::getline(fields >> failed_at >> report.check >> std::ws, report.message, '\0');
    report.failed_at = Duration{failed_at};
    return report;
}

}  // namespace drover::sim
