#include "agent/client/artifacts/getter_process.hpp"
#include "io/os/processes/spawn.hpp"

#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

namespace drover::agent {
namespace {

using drivers::Pipe;
using drivers::UniqueFd;

constexpr std::size_t answer_bytes_max = 65536;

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

struct GetterProcess::Process {
    explicit Process(pid_t started) : pid{started} {}
    ~Process() {
        if (pid <= 0) return;
        (void)::kill(-pid, SIGKILL);
        drivers::wait_for_child(pid);
    }
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;

    pid_t pid;
};

GetterProcess::GetterProcess(io::Strand& strand, const fetch::FetchRequest& request,
                             const std::string& folder, const std::vector<std::string>& variables,
                             const UniqueFd& file, std::function<void(fetch::Outcome)> on_done)
    : strand_{strand}, on_done_{std::move(on_done)} {
    const auto made = drivers::make_directories(folder);
    Pipe in = drivers::make_pipe(), out = drivers::make_pipe();
    if (made && in.reads.valid() && out.reads.valid())
        process_ = std::make_unique<Process>(
            spawn(folder, environment_of(variables, folder), in, out, file));
    in.reads.reset();
    answers_ = std::move(out.reads);
    if (!process_ || process_->pid <= 0 ||
        !strand_.watch(answers_.get(), io::Strand::readable, [this](auto) { read(); })) {
        finish_after({}, made ? "the fetcher could not be started" : made.error().message);
        return;
    }
    (void)drivers::write_fully(in.writes.get(), to_text(request), "the fetcher");
    finish_after(std::chrono::seconds{request.seconds + 10},
                 "it was not there after " + std::to_string(request.seconds) +
                     " s; raise the client's artifact.http_read_timeout or git_timeout");
}

GetterProcess::~GetterProcess() {
    strand_.cancel(timer_);
    strand_.forget(answers_.get());
}

void GetterProcess::finish_after(Duration delay, const std::string& error) {
    timer_ = strand_.after(delay, [this, error] { finish({error, true}); });
}

void GetterProcess::read() {
    std::array<char, 4096> part{};
    const ssize_t got = ::read(answers_.get(), part.data(), part.size());
    if (got < 0 && (errno == EINTR || errno == EAGAIN)) return;
    if (got > 0) answer_.append(part.data(), static_cast<std::size_t>(got));
    if (got <= 0 || answer_.size() >= answer_bytes_max) finish(fetch::parse_outcome(answer_));
}

}  // namespace drover::agent
