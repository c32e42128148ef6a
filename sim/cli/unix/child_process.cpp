#include "sim/cli/child_process.hpp"

#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>
#include <sstream>

#include "engine/base/text.hpp"
#include "sim/cli/shared.hpp"

namespace drover::sim {

Result<std::string> in_child_process(Duration limit, const std::function<std::string()>& compute) {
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
        dup2(ends[1], STDERR_FILENO);
        const std::string result = compute();
        std::cerr << '\0' << result;  // the zero ends whatever the computation has printed
        std::_Exit(EXIT_SUCCESS);
    }
    close(ends[1]);
    std::string output;
    std::array<char, 4096> buffer{};
    for (ssize_t count = 0; (count = read(ends[0], buffer.data(), buffer.size())) > 0;)
        output.append(buffer.data(), static_cast<std::size_t>(count));
    close(ends[0]);
    int status = 0;
    waitpid(child, &status, 0);
    if (status == 0) return output.substr(output.find('\0') + 1);
    return fail(
        WIFSIGNALED(status) && WTERMSIG(status) == SIGALRM ? Errc::timed_out : Errc::internal,
        output);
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
            return static_cast<char>(report.verdict) + std::to_string(report.failed_at.count()) +
                   " " + report.check + " " + report.message;
        } catch (const std::exception& error) {
            std::cerr << error.what();
            std::_Exit(EXIT_FAILURE);
        }
    });
    close(terminal);
    if (!output) return tl::unexpected{output.error()};
    std::istringstream fields{*output};
    RunReport report;
    report.verdict = static_cast<Class>(fields.get());
    Duration::rep failed_at = 0;
    std::getline(fields >> failed_at >> report.check >> std::ws, report.message, '\0');
    report.failed_at = Duration{failed_at};
    return report;
}

}  // namespace drover::sim
