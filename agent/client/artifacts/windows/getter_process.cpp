// See agent/client/artifacts/getter_process.hpp. A strand cannot wait for a pipe here, so it polls.
#include "agent/client/artifacts/getter_process.hpp"

#include <cstdlib>

#include "io/os/process.hpp"
#include "io/os/processes/signals.hpp"
#include "io/os/processes/windows/child.hpp"

namespace drover::agent {
namespace {

constexpr Duration answer_interval = std::chrono::milliseconds{20};
constexpr std::size_t answer_bytes_max = 65536;

// Winsock does not load without SYSTEMROOT, and git is found in PATH.
std::vector<std::string> environment_of(std::vector<std::string> names, const std::string& folder) {
    std::vector<std::string> all{"HOME=" + folder, "TEMP=" + folder, "TMP=" + folder};
    names.insert(names.end(), {"SYSTEMROOT", "PATH"});
    for (const std::string& name : names) {
        if (const char* const value = std::getenv(name.c_str())) all.push_back(name + "=" + value);
    }
    return all;
}

}  // namespace

struct GetterProcess::Process {
    Process(os::Handle its_job, drivers::Child started)
        : job{std::move(its_job)}, child{std::move(started)} {}
    ~Process() { drivers::end_job(job, 128 + drivers::kill_signal); }
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;

    os::Handle job;
    drivers::Child child;
    io::Strand::Timer poll{};
};

GetterProcess::GetterProcess(io::Strand& strand, const fetch::FetchRequest& request,
                             const std::string& folder, const std::vector<std::string>& variables,
                             const drivers::UniqueFd& file,
                             std::function<void(fetch::Outcome)> on_done)
    : strand_{strand}, on_done_{std::move(on_done)} {
    drivers::Pipe in = drivers::make_pipe(), out = drivers::make_pipe();
    drivers::Spawn plan{
        .command = {os::own_program(), "fetch-artifact"},
        .descriptors = {in.reads.get(), out.writes.get(), drivers::Spawn::inherited},
        .environment = environment_of(variables, folder),
        .directory = folder};
    if (file.valid()) plan.descriptors.push_back(file.get());
    auto job = drivers::make_directories(folder).and_then([] { return drivers::create_job(); });
    auto child = job.and_then([&](const os::Handle& made) {
        return drivers::create_child(plan, {made.get()}, CREATE_NO_WINDOW);
    });
    if (!child) {
        finish_after({}, child.error().message);
        return;
    }
    process_ = std::make_unique<Process>(std::move(*job), std::move(*child));
    process_->child.resume();
    in.reads.reset();
    answers_ = std::move(out.reads);
    (void)drivers::write_fully(in.writes.get(), to_text(request), "the fetcher");
    process_->poll = strand_.after(answer_interval, [this] { read(); });
    finish_after(std::chrono::seconds{request.seconds + 10},
                 "it was not there after " + std::to_string(request.seconds) +
                     " s; raise the client's artifact.http_read_timeout or git_timeout");
}

GetterProcess::~GetterProcess() {
    strand_.cancel(timer_);
    if (process_) strand_.cancel(process_->poll);
}

void GetterProcess::finish_after(Duration delay, const std::string& error) {
    timer_ = strand_.after(delay, [this, error] { finish({error, true}); });
}

void GetterProcess::read() {
    const bool has_ended = process_->child.exit_code(0).has_value();
    DWORD waiting = 0;
    ::PeekNamedPipe(os::handle_of(answers_.get()), nullptr, 0, nullptr, &waiting, nullptr);
    std::string part(waiting, '\0');
    const ssize_t count = waiting > 0 ? os::read_some(answers_.get(), part.data(), waiting) : 0;
    if (count > 0) answer_.append(part.data(), static_cast<std::size_t>(count));
    if (!on_done_) return;  // the time is up
    if (has_ended || answer_.size() >= answer_bytes_max)
        return finish(fetch::parse_outcome(answer_));
    process_->poll = strand_.after(answer_interval, [this] { read(); });
}

}  // namespace drover::agent
