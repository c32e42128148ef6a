// See getter_process.hpp.
#include "agent/client/artifacts/getter_process.hpp"
#include "drivers/shared/os/spawn.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

namespace drover::agent {
namespace {

using drivers::UniqueFd;

constexpr std::size_t answer_bytes_max = 65536;

struct Pipe {
    UniqueFd reads, writes;
};

Pipe make_pipe() {
    std::array<int, 2> ends{-1, -1};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return {};
    return {UniqueFd{ends[0]}, UniqueFd{ends[1]}};
}

std::vector<std::string> environment_of(const std::vector<std::string>& variables,
                                        const std::string& folder) {
    std::vector<std::string> all{"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=" + folder,
                                 "LANG=C.UTF-8"};
    for (const std::string& name : variables) {
        // getenv() is safe here, because the agent never modifies its environment.
        const char* const value = std::getenv(name.c_str());  // NOLINT(concurrency-mt-unsafe)
        if (value != nullptr) all.push_back(name + "=" + value);
    }
    return all;
}

// Returns the child's pid, or -1 on failure.
pid_t spawn(const std::string& folder, std::vector<std::string> environment, const Pipe& in,
            const Pipe& out, const UniqueFd& file) {
    drivers::Spawn plan{
        .command = {"/proc/self/exe", "fetch-artifact"},
        .descriptors = {in.reads.get(), out.writes.get(), drivers::Spawn::inherited},
        .environment = std::move(environment),
        .directory = folder,
        .has_own_group = true,
        .closes_other_descriptors = true};
    if (file.valid()) plan.descriptors.push_back(file.get());
    return drivers::spawn_program(plan).value_or(-1);
}

}  // namespace

GetterProcess::GetterProcess(const fetch::FetchRequest& request, const std::string& folder,
                             const std::vector<std::string>& variables, const UniqueFd& file)
    : seconds_{request.seconds},
      deadline_{Clock::now() + std::chrono::seconds{request.seconds + 10}} {
    Pipe in = make_pipe(), out = make_pipe();
    if (!in.reads.valid() || !out.reads.valid()) return;
    process_ = spawn(folder, environment_of(variables, folder), in, out, file);
    in.reads.reset();
    answers_ = std::move(out.reads);
    if (process_ > 0) (void)drivers::write_fully(in.writes.get(), to_text(request), "the fetcher");
}

GetterProcess::~GetterProcess() {
    if (process_ <= 0) return;
    (void)::kill(-process_, SIGKILL);
    while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
    }
}

std::optional<fetch::Outcome> GetterProcess::wait(std::chrono::milliseconds moment) {
    if (process_ <= 0) return fetch::Outcome{"the fetcher could not be started", true};
    pollfd waited{answers_.get(), POLLIN, 0};
    if (::poll(&waited, 1, static_cast<int>(moment.count())) <= 0) {
        if (Clock::now() < deadline_) return std::nullopt;
        return fetch::Outcome{
            "it was not there after " + std::to_string(seconds_) +
                " s; raise the client's artifact.http_read_timeout or git_timeout",
            true};
    }
    std::array<char, 4096> part{};
    const ssize_t got = ::read(answers_.get(), part.data(), part.size());
    if (got < 0 && errno == EINTR) return std::nullopt;
    if (got > 0) answer_.append(part.data(), static_cast<std::size_t>(got));
    if (got > 0 && answer_.size() < answer_bytes_max) return std::nullopt;
    return fetch::parse_outcome(answer_);
}

}  // namespace drover::agent
