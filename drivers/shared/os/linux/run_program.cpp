#include "drivers/shared/os/run_program.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

#include "io/os/files/posix.hpp"
#include "io/os/processes/spawn.hpp"
#include "io/runtime/cancel_scope.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t program_output_max = 1U << 20U;

struct OutputPipe {
    [[nodiscard]] bool open() {
        ends = make_pipe();
        return ends.reads.valid() && ::fcntl(ends.reads.get(), F_SETFL, O_NONBLOCK) == 0;
    }

    // Reads what is there. Bytes beyond the limit are dropped, so that the program can go on.
    void collect() {
        std::array<char, 65536> bytes{};
        for (std::size_t total = 0; ends.reads.valid() && total < program_output_max;) {
            const ssize_t count = ::read(ends.reads.get(), bytes.data(), bytes.size());
            if (count == 0) ends.reads.reset();
            if (count <= 0) return;
            const auto size = static_cast<std::size_t>(count);
            text.append(bytes.data(), std::min(size, program_output_max - text.size()));
            total += size;
        }
    }

    Pipe ends;
    std::string text;
};

// Returns false if the time is up. The end of the pipes does not count, because a process that the
// program leaves behind may hold them.
bool collect_until_exit(pid_t child, OutputPipe& output, OutputPipe& errors, Duration time) {
    using Clock = std::chrono::steady_clock;
    const UniqueFd process{static_cast<int>(::syscall(SYS_pidfd_open, child, 0))};
    const auto deadline = Clock::now() + time;
    constexpr std::int64_t stop_check_ms = 200;
    while (Clock::now() < deadline && !io::CancelScope::is_canceled()) {
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
        std::array<pollfd, 3> all{pollfd{process.get(), POLLIN, 0},
                                  pollfd{output.ends.reads.get(), POLLIN, 0},
                                  pollfd{errors.ends.reads.get(), POLLIN, 0}};
        (void)::poll(all.data(), all.size(),
                     static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, stop_check_ms)));
        output.collect();
        errors.collect();
        if (all[0].revents != 0) return true;
        if (!process.valid() && !output.ends.reads.valid() && !errors.ends.reads.valid())
            return true;
    }
    return false;
}

}  // namespace

Result<ProgramOutput> run_to_end(std::vector<std::string> command, std::string_view input,
                                 std::optional<std::vector<std::string>> environment,
                                 Duration time) {
    const std::string file = command.front();
    // The input is an in-memory file, so writing it cannot block if the program never reads it.
    const UniqueFd given{::memfd_create("input", MFD_CLOEXEC)};
    OutputPipe output;
    OutputPipe errors;
    if (!given.valid() || !output.open() || !errors.open())
        return fail_errno("cannot run", file, errno);
    if (auto written = write_fully(given.get(), input, file); !written)
        return tl::unexpected{written.error()};
    ::lseek(given.get(), 0, SEEK_SET);
    const auto child = spawn_program(
        {.command = std::move(command),
         .descriptors = {given.get(), output.ends.writes.get(), errors.ends.writes.get()},
         .environment = std::move(environment),
         .has_own_group = true});
    if (!child) return tl::unexpected{child.error()};
    output.ends.writes.reset();
    errors.ends.writes.reset();
    const bool has_ended = collect_until_exit(*child, output, errors, time);
    if (!has_ended) ::kill(-*child, SIGKILL);
    const int status = wait_for_child(*child);
    if (has_ended) return ProgramOutput{status, std::move(output.text), std::move(errors.text)};
    if (io::CancelScope::is_canceled())
        return fail(Errc::timed_out, file + " was killed, because its work was canceled");
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(time).count();
    return fail(Errc::timed_out,
                file + " has not ended within " + std::to_string(seconds) + " s and was killed");
}

}  // namespace drover::drivers
