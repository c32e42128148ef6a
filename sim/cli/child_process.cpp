// See child_process.hpp.
#include "sim/cli/child_process.hpp"

#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <iostream>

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

}  // namespace drover::sim
