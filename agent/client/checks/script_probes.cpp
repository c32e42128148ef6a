// See script_probes.hpp.
#include "agent/client/checks/script_probes.hpp"

#include <algorithm>
#include <mutex>

namespace drover::agent {
namespace {

constexpr unsigned script_helper_threads = 8;

}  // namespace

// The state of one script, shared by the loop's thread, a helper thread and the driver's thread.
struct ScriptProbes::Run {
    using Outcome = client::ProbeResult::Outcome;

    explicit Run(ProbeRequest received) : request{std::move(received)} {}

    void take_output(std::string_view more) {
        const std::lock_guard lock{mutex};
        output += more.substr(0, probe_output_bytes_max - output.size());
    }
    [[nodiscard]] std::string output_so_far() {
        const std::lock_guard lock{mutex};
        return output;
    }
    void end(const Result<int>& code) {
        if (!code) return request.done({Outcome::critical, 0, code.error().message});
        std::string received = output_so_far();
        if (received.empty() && *code != 0)
            received = "the script exited with " + std::to_string(*code);
        const Outcome failure = *code == 1 ? Outcome::warning : Outcome::critical;
        request.done({*code == 0 ? Outcome::passing : failure, 0, std::move(received)});
    }

    const ProbeRequest request;
    io::Strand::Timer timer{};  // used only on the loop's thread
    std::mutex mutex;           // guards the three members below
    std::string output;
    std::shared_ptr<drivers::ExecSession> session;
    bool is_over{};
};

class ScriptProbes::Script : public Probe {
public:
    Script(ScriptProbes& all, ProbeRequest request)
        : all_{all}, run_{std::make_shared<Run>(std::move(request))} {
        all_.helpers_.deliver([&all, run = run_] { all.begin(run); });
    }

    // The session is destroyed on a helper thread, because its destructor kills the command and
    // waits for it.
    ~Script() override {
        all_.loop_.cancel(run_->timer);
        std::shared_ptr<drivers::ExecSession> session;
        {
            const std::lock_guard lock{run_->mutex};
            run_->is_over = true;
            session.swap(run_->session);
        }
        if (session) all_.helpers_.deliver([last_owner = std::move(session)] {});
    }

private:
    ScriptProbes& all_;
    const std::shared_ptr<Run> run_;
};

ScriptProbes::ScriptProbes(io::Strand& loop, Prober::Exec exec)
    : loop_{loop}, exec_{std::move(exec)}, helpers_{{.threads = script_helper_threads}} {}

std::unique_ptr<Probe> ScriptProbes::start(ProbeRequest request) {
    return std::make_unique<Script>(*this, std::move(request));
}

// This runs on a helper thread.
void ScriptProbes::begin(const std::shared_ptr<Run>& run) {
    loop_.post([this, run] {
        run->timer = loop_.after(run->request.timeout(), [run] {
            run->end(fail(Errc::timed_out, "the script timed out\n" + run->output_so_far()));
        });
    });
    const auto on_end = [this, run](const Result<int>& code) {
        loop_.post([run, code] { run->end(code); });
    };
    const client::CheckTarget& target = *run->request.target;
    drivers::ExecCommand command{{target.check.command()}};
    command.arguments.insert(command.arguments.end(), target.check.args().begin(),
                             target.check.args().end());
    auto session =
        exec_(target.allocation, target.task, command,
              {[run](std::string_view output, bool) { run->take_output(output); }, on_end});
    if (!session) return on_end(tl::unexpected{session.error()});
    (*session)->close_input();
    const std::lock_guard lock{run->mutex};
    if (!run->is_over) run->session = std::move(*session);
}

}  // namespace drover::agent
